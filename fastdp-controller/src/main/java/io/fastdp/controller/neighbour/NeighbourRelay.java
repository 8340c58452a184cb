package io.fastdp.controller.neighbour;

import io.fastdp.base.concurrent.MonotonicTime;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.retry.ReceiveLoop;
import io.fastdp.controller.device.BestEffort;
import io.fastdp.mesh.connection.RateLimit;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkClosedException;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.packet.NeighbourSocket;
import io.fastdp.netlink.packet.PacketPoll;
import io.fastdp.netlink.route.FdbEntry;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.Neighbour;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Relays gratuitous ARP, unsolicited neighbour advertisements and duplicate address probes to other nodes, since a
 * Linux bridge with neighbour suppression does not forward them. Hosts need them to move an IP address to another
 * container or MAC address, and to detect conflicts. Newer kernels do forward a probe for an unknown address, which
 * then arrives twice. A thread reads the broadcasts and multicasts that the bridge passes to this host.
 */
public final class NeighbourRelay implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(NeighbourRelay.class);

    /** Notices in a burst; containers do not normally send more. */
    private static final int BURST = 200;

    private static final Duration REFILL = Duration.ofMillis(10);

    private final RouteNetlink route;
    private final List<NeighbourSocket> sockets;
    private final PacketPoll poll;
    private final LinkIndex bridge;
    private final PeerPorts peers;
    private final Listener listener;
    private final RateLimit limit = new RateLimit(BURST, REFILL, MonotonicTime.now());

    private NeighbourRelay(
            RouteNetlink route,
            List<NeighbourSocket> sockets,
            PacketPoll poll,
            LinkIndex bridge,
            PeerPorts peers,
            Listener listener) {
        this.route = route;
        this.sockets = List.copyOf(sockets);
        this.poll = poll;
        this.bridge = bridge;
        this.peers = peers;
        this.listener = listener;
    }

    /** Receives each announced address. Called on the thread; must not block. */
    public interface Listener {
        /**
         * An address belongs to a MAC address.
         *
         * @param local whether the sender is on this node
         */
        void announced(InetAddress address, MacAddress mac, boolean local);
    }

    /**
     * Starts the thread.
     *
     * @param bridgeName for errors
     * @param hasIpv6 whether the network gives containers IPv6 addresses
     * @throws NetlinkException the kernel refused a socket
     */
    public static NeighbourRelay start(
            NetlinkKernel kernel,
            LinkIndex bridge,
            String bridgeName,
            boolean hasIpv6,
            PeerPorts peers,
            Listener listener)
            throws NetlinkException {
        RouteNetlink route = RouteNetlink.open(kernel);
        List<NeighbourSocket> sockets = new ArrayList<>();
        NeighbourRelay relay;
        try {
            sockets.add(NeighbourSocket.ofArp(bridge, bridgeName));
            sockets.add(
                    hasIpv6
                            ? NeighbourSocket.tapDiscovery(bridge, bridgeName)
                            : NeighbourSocket.ofDiscovery(bridge, bridgeName));
            PacketPoll poll = PacketPoll.open(sockets.toArray(NeighbourSocket[]::new));
            relay = new NeighbourRelay(route, sockets, poll, bridge, peers, listener);
        } catch (NetlinkException e) {
            sockets.forEach(NeighbourSocket::close);
            route.close();
            throw e;
        }
        Threads.start("fastdp-arp", relay::run);
        return relay;
    }

    private void run() {
        ReceiveLoop.run("Reading address announcements", NetlinkClosedException.class, () -> {
            int ready = poll.await(-1);
            for (int i = 0; i < sockets.size(); i++) {
                if ((ready & 1 << i) != 0) {
                    NeighbourSocket socket = sockets.get(i);
                    socket.receive().ifPresent(frame -> handleOrDrop(socket, frame));
                }
            }
        });
    }

    /** The failure of one frame must not delay the following ones. */
    private void handleOrDrop(NeighbourSocket socket, byte[] frame) {
        try {
            handle(socket, frame);
        } catch (IOException e) {
            LOG.debug("Unable to relay an address announcement: {}", e.getMessage());
        }
    }

    private void handle(NeighbourSocket socket, byte[] frame) throws IOException {
        Optional<AddressAnnouncement> read = AddressAnnouncement.of(frame);
        if (read.isEmpty() || !limit.acquire(MonotonicTime.now()).isZero()) {
            return;
        }
        AddressAnnouncement notice = read.get();
        if (notice.announces()) {
            forget(notice.address(), notice.sender());
        }
        boolean local = isLocal(notice.sender());
        if (local) {
            BestEffort.run(peers.ofBroadcasts(), port -> socket.send(Arrays.copyOf(frame, notice.length()), port));
        }
        if (notice.announces()) {
            listener.announced(notice.address(), notice.sender(), local);
        }
    }

    /**
     * Deletes the bridge's neighbour for the address if it has another MAC, so that the bridge does not answer ARP with
     * it.
     */
    private void forget(InetAddress address, MacAddress owner) throws NetlinkException {
        Optional<Neighbour> stale = route.neighbours()
                .get(bridge, address)
                .filter(known -> known.isPermanent() && !known.mac().equals(Optional.of(owner)));
        if (stale.isPresent()) {
            route.neighbours().deleteAll(List.of(stale.get()));
        }
    }

    /** Whether the sender is on a local port. The bridge has learnt this from the same frame. */
    private boolean isLocal(MacAddress source) throws NetlinkException {
        return route.fdb()
                .get(bridge, source)
                .map(FdbEntry::port)
                .filter(port -> !peers.contains(port))
                .isPresent();
    }

    /** Ends the thread. */
    @Override
    public void close() {
        sockets.forEach(NeighbourSocket::close);
        poll.close();
        route.close();
    }
}
