package io.fastdp.direct.kernel;

import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.DirectRoutingResources;
import io.fastdp.controller.device.LinkSettings;
import io.fastdp.controller.device.UndoLog;
import io.fastdp.controller.device.VethPair;
import io.fastdp.direct.path.Probe;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NativeMemory;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.packet.FrameBatch;
import io.fastdp.netlink.packet.FrameQueue;
import io.fastdp.netlink.packet.FrameSocket;
import io.fastdp.netlink.packet.PacketPoll;
import io.fastdp.netlink.route.BridgePortOption;
import io.fastdp.netlink.route.FdbEntry;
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
 * The bridge port through which the agent sends and receives probes, so that they take the same way through the host as
 * the packets of containers. It is a veth pair with a packet socket on its free end. Not thread-safe.
 */
public final class ProbePort implements Closeable {
    private static final MacAddress MAC = DirectRoutingResources.PROBE_MAC;

    private static final VethPair PAIR = new VethPair(DirectRoutingResources.PORT, DeviceNames.PREFIX + "-prober");

    private static final Map<BridgePortOption, Boolean> QUIET = Map.of(
            BridgePortOption.LEARNING, false,
            BridgePortOption.UNICAST_FLOOD, false,
            BridgePortOption.MULTICAST_FLOOD, false,
            BridgePortOption.BROADCAST_FLOOD, false);

    private static final int ETHERNET_HEADER = 14;
    /** Room for one full-size probe and one reply from each of 500 peers. */
    private static final int RECEIVE_BYTES = 2 << 20;

    private static final int BATCH = 4;

    private final LinkIndex port;
    private final FrameSocket socket;
    private final PacketPoll poll;
    private final FrameBatch batch = new FrameBatch(BATCH);
    private final FrameQueue queue = new FrameQueue(1);
    private final NativeMemory frame = NativeMemory.ofNetworkOrder(ETHERNET_HEADER + VethPair.LARGEST_MTU);

    private ProbePort(LinkIndex port, FrameSocket socket, PacketPoll poll) {
        this.port = port;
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
        route.fdb().putAll(List.of(FdbEntry.stat(outer.index(), MAC)));
        FrameSocket socket = FrameSocket.openForHost(inner.index(), inner.name(), RECEIVE_BYTES);
        try {
            return new ProbePort(outer.index(), socket, PacketPoll.open(socket));
        } catch (NetlinkException e) {
            socket.close();
            throw e;
        }
    }

    static void remove(RouteNetlink route) throws IOException {
        PAIR.remove(route);
    }

    LinkIndex index() {
        return port;
    }

    /** Whether the bridge still delivers probes to this port. A container that sends from its address takes them away. */
    boolean isIntact(RouteNetlink route, LinkIndex bridge) throws NetlinkException {
        return route.links().get(port).filter(Link::isRunning).isPresent()
                && route.fdb().get(bridge, MAC).map(FdbEntry::port).equals(Optional.of(port));
    }

    /** Sends an IP packet to the host. If the kernel refuses it, it is lost like any other probe. */
    void send(MacAddress bridge, boolean ipv6, byte[] packet) throws NetlinkException {
        ByteBuffer out = frame.bytes().duplicate().clear();
        bridge.writeTo(out);
        MAC.writeTo(out);
        out.put(FieldValue.be16(IpVersion.of(ipv6).etherType()).octets()).put(packet);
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
