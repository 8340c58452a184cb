package io.fastdp.direct.kernel;

import static io.fastdp.netlink.HeaderLengths.ETHERNET_HEADER;

import io.fastdp.controller.device.DirectRoutingResources;
import io.fastdp.controller.device.LinkSettings;
import io.fastdp.controller.device.UndoLog;
import io.fastdp.controller.device.VethPair;
import io.fastdp.direct.path.Probe;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NativeMemory;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.packet.FrameBatch;
import io.fastdp.netlink.packet.FrameQueue;
import io.fastdp.netlink.packet.FrameSocket;
import io.fastdp.netlink.packet.PacketPoll;
import io.fastdp.netlink.route.BridgePortOption;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The veth pair through which direct packets enter the bridge. The agent sends and receives probes with a packet socket
 * on its free end. The pair outlasts the agent, because peers may still be sending. Not thread-safe.
 */
public final class ProbePort implements Closeable {
    private static final VethPair PAIR = new VethPair(DirectRoutingResources.PORT, DirectRoutingResources.INLET);

    /** Like the ports of tunnels, it is isolated, so that no frame goes on to a third node. */
    private static final Map<BridgePortOption, Boolean> QUIET = Map.of(
            BridgePortOption.ISOLATED, true,
            BridgePortOption.LEARNING, false,
            BridgePortOption.UNICAST_FLOOD, false,
            BridgePortOption.MULTICAST_FLOOD, false,
            BridgePortOption.BROADCAST_FLOOD, false);

    /** Room for one full-size probe and one reply from each of 500 peers. */
    private static final int RECEIVE_BYTES = 2 << 20;

    private static final int BATCH = 4;

    private final Link outer;
    private final Link inner;
    private final FrameSocket socket;
    private final PacketPoll poll;
    private final FrameBatch batch = new FrameBatch(BATCH);
    private final FrameQueue queue = new FrameQueue(1);
    private final NativeMemory frame = NativeMemory.ofNetworkOrder(ETHERNET_HEADER + VethPair.LARGEST_MTU);

    private ProbePort(Link outer, Link inner, FrameSocket socket, PacketPoll poll) {
        this.outer = outer;
        this.inner = inner;
        this.socket = socket;
        this.poll = poll;
    }

    /** Creates the pair unless it exists, attaches it to the bridge, and opens the socket. */
    static ProbePort open(RouteNetlink route, LinkIndex bridge) throws IOException {
        PAIR.ensure(route, new UndoLog());
        Link outer = LinkSettings.present(route, PAIR.outer());
        Link inner = LinkSettings.present(route, PAIR.inner());
        LinkSettings.disableIpv6(outer.name());
        LinkSettings.disableIpv6(inner.name());
        route.links().setMaster(outer.index(), bridge);
        route.links().setPortOptions(outer.index(), QUIET);
        route.links().setUp(outer.index());
        route.links().setUp(inner.index());
        FrameSocket socket = FrameSocket.openForHost(inner.index(), inner.name(), RECEIVE_BYTES);
        return NetlinkCalls.closingOnFailure(
                socket::close, () -> new ProbePort(outer, inner, socket, PacketPoll.open(socket)));
    }

    static void remove(RouteNetlink route) throws IOException {
        PAIR.remove(route);
    }

    /** The end that is a port of the bridge. */
    Link outer() {
        return outer;
    }

    Link inner() {
        return inner;
    }

    /** Whether the pair still leads to the bridge. */
    boolean isIntact(RouteNetlink route, LinkIndex bridge) throws NetlinkException {
        return route.links()
                .get(outer.index())
                .filter(Link::isRunning)
                .flatMap(Link::master)
                .equals(Optional.of(bridge));
    }

    /** Sends an IP packet through a card, by way of {@link ProbeRules}. If the kernel refuses it, it is lost. */
    void send(MacAddress to, LinkIndex card, IpVersion version, byte[] packet) throws NetlinkException {
        ByteBuffer out = frame.bytes().duplicate().clear();
        to.writeTo(out);
        ProbeRules.source(card).writeTo(out);
        out.put(FieldValue.be16(version.etherType()).octets()).put(packet);
        queue.add(frame, 0, out.position());
        socket.send(queue);
    }

    /**
     * Waits up to the timeout for frames.
     *
     * @return one element for each frame, which is empty if the frame is no probe
     */
    public List<Optional<Probe>> receive(Duration timeout) throws NetlinkException {
        List<Optional<Probe>> probes = new ArrayList<>();
        if (poll.await((int) timeout.toMillis()) != 0 && socket.receive(batch)) {
            for (int i = 0; i < batch.count(); i++) {
                int length = Math.max(0, batch.length(i) - ETHERNET_HEADER);
                probes.add(Probe.decode(batch.memory().bytes().slice(batch.offset(i) + ETHERNET_HEADER, length)));
            }
        }
        return probes;
    }

    @Override
    public void close() {
        poll.close();
        socket.close();
    }
}
