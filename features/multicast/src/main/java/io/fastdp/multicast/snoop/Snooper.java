package io.fastdp.multicast.snoop;

import com.google.common.collect.ImmutableSetMultimap;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.retry.SupervisedLoop;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.LocalMembers;
import io.fastdp.multicast.membership.MembershipTable;
import io.fastdp.multicast.membership.Message;
import io.fastdp.multicast.membership.MessageDecoder;
import io.fastdp.multicast.membership.Query;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.packet.MembershipSocket;
import io.fastdp.netlink.packet.PacketPoll;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteEvents;
import io.fastdp.netlink.route.RouteGroup;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Learns which multicast groups this node's containers and the host have joined on the bridge. A thread reads the IGMP
 * and MLD messages that the bridge passes to the host, and feeds a {@link MembershipTable}. It sends that table's
 * queries straight out of the containers' ports, so they never enter the bridge and never leave the node.
 *
 * <p>While the bridge is missing, down or not a Linux bridge, the result is {@link FloodReason#CANNOT_SNOOP}, and the
 * thread keeps trying.
 */
public final class Snooper implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(Snooper.class);

    private static final LocalMembers CANNOT_SNOOP =
            new LocalMembers(ImmutableSetMultimap.of(), Optional.of(FloodReason.CANNOT_SNOOP));

    /** Holds the answers of all containers to a general query, even with one report for each group. */
    private static final int RECEIVE_BYTES = 4 << 20;

    /** The longest wait for a frame, and so the time in which a change of the bridge's ports is noticed. */
    private static final Duration TICK = Duration.ofSeconds(1);

    /** A round of the loop that takes longer means that the process was stopped or starved. */
    private static final Duration STALL = Duration.ofSeconds(5);

    private static final Duration RETRY = Duration.ofSeconds(2);

    /** A socket that has not run empty after so many frames counts as overrun. */
    private static final int MAX_FRAMES = 16_384;

    /** The rest after an overrun, which keeps a flood of reports from occupying a processor. */
    private static final Duration REST = Duration.ofMillis(500);

    private final NetlinkKernel kernel;
    private final String bridgeName;
    private final int receiveBytes;
    private final Consumer<LocalMembers> listener;
    private final MembershipTable table = new MembershipTable();
    private final long start = System.nanoTime();
    private final SupervisedLoop loop;
    private volatile @Nullable PacketPoll waiting;
    private LocalMembers published = LocalMembers.UNKNOWN;

    private boolean listingFails;

    private Snooper(
            NetlinkKernel kernel,
            String bridgeName,
            int receiveBytes,
            OpenProblems problems,
            Consumer<LocalMembers> listener) {
        this.kernel = kernel;
        this.bridgeName = bridgeName;
        this.receiveBytes = receiveBytes;
        this.listener = listener;
        this.loop = new SupervisedLoop(
                "snoop", "Unable to learn multicast memberships, so this node is sent all groups", problems);
    }

    /**
     * Starts the thread, in the caller's network namespace. The memberships are {@link LocalMembers#UNKNOWN} until the
     * listener is first called.
     *
     * @param listener is called on that thread after each change, and must not block
     */
    public static Snooper start(
            NetlinkKernel kernel, String bridgeName, OpenProblems problems, Consumer<LocalMembers> listener) {
        return start(kernel, bridgeName, RECEIVE_BYTES, problems, listener);
    }

    static Snooper start(
            NetlinkKernel kernel,
            String bridgeName,
            int receiveBytes,
            OpenProblems problems,
            Consumer<LocalMembers> listener) {
        Snooper snooper = new Snooper(kernel, bridgeName, receiveBytes, problems, listener);
        snooper.loop.start(snooper::listen, error -> snooper.publish(CANNOT_SNOOP), () -> RETRY);
        return snooper;
    }

    /** Returns when the snooper is closed. If the bridge goes down or is removed, the socket throws. */
    private void listen() throws IOException {
        try (RouteEvents events = RouteEvents.open(kernel, Set.of(RouteGroup.LINK, RouteGroup.NEIGHBOUR));
                RouteNetlink route = RouteNetlink.open(kernel)) {
            Link bridge = route.links()
                    .get(bridgeName)
                    .filter(link -> link.isOfKind("bridge") && link.isUp())
                    .orElseThrow(() -> new IOException(bridgeName + " is down, or is not a Linux bridge"));
            try (MembershipSocket socket = MembershipSocket.open(bridge.index(), bridgeName, receiveBytes);
                    PacketPoll poll = PacketPoll.open(socket)) {
                waiting = poll;
                BridgeView view = new BridgeView(route, events, bridge, table);
                view.load();
                table.onLoss(now());
                serve(socket, poll, view, route);
            }
        }
    }

    private void serve(MembershipSocket socket, PacketPoll poll, BridgeView view, RouteNetlink route)
            throws IOException {
        Duration previous = now();
        while (loop.nextRound()) {
            // The timers get a time at which all earlier frames are certain to have been read.
            Duration now = now();
            view.update();
            boolean complete = receive(socket, view, now);
            if (!complete || now.minus(previous).compareTo(STALL) > 0) {
                LOG.debug("Multicast membership reports may have been lost; querying all containers");
                table.onLoss(now);
            }
            previous = now;
            publish(table.members());
            query(socket, view.bridge(), now);
            Set<LinkIndex> toList = table.takeListingRequests(now);
            if (!toList.isEmpty()) {
                listContainers(route, view.bridge(), toList);
                previous = now();
            }
            publish(table.members());
            if (!complete && !loop.pause(REST)) {
                return;
            }
            long untilTimer = table.nextTimer().minus(now()).toMillis() + 1;
            poll.await(Math.clamp(untilTimer, 0, (int) TICK.toMillis()));
        }
    }

    /** Passes the frames that have arrived to the table; returns false if some were lost or are still waiting. */
    private boolean receive(MembershipSocket socket, BridgeView view, Duration now) throws IOException {
        for (int count = 0; count < MAX_FRAMES; count++) {
            Optional<MembershipSocket.Frame> frame = socket.receive();
            if (frame.isEmpty()) {
                return count == 0 || !socket.hasOverrun();
            }
            byte[] octets = frame.get().octets();
            Optional<Message> message = MessageDecoder.decode(octets);
            if (message.isEmpty()) {
                continue;
            }
            MacAddress sender = MacAddress.read(ByteBuffer.wrap(octets).position(MacAddress.BYTES));
            Optional<LinkIndex> port = frame.get().outgoing() ? Optional.of(MembershipTable.HOST) : view.portOf(sender);
            if (port.isPresent()) {
                table.onLocal(port.get(), sender, message.get(), now);
            } else {
                table.onForeign(message.get(), now);
            }
        }
        return false;
    }

    private void query(MembershipSocket socket, Link bridge, Duration now) throws IOException {
        Set<Boolean> hostVersions = new HashSet<>();
        List<Query> queries = table.advance(now);
        for (Query query : queries) {
            if (!query.port().equals(MembershipTable.HOST)) {
                if (!socket.send(query.frame(bridge.mac()), query.port())) {
                    table.onUnsent(query);
                }
            } else if (hostVersions.add(query.ipv4())) {
                // A query on the bridge would reach all nodes, and the host's firewall might drop it.
                Message answer = Message.Report.ofCurrent(ProcNet.CURRENT.groups(bridge.index(), query.ipv4()));
                table.onLocal(MembershipTable.HOST, bridge.mac(), answer, now);
            }
        }
        if (!queries.isEmpty()) {
            table.onSent(now());
        }
    }

    private void listContainers(RouteNetlink route, Link bridge, Set<LinkIndex> ports) {
        try {
            KernelMemberships.listContainers(route, bridge, ports, table, now());
            listingFails = false;
        } catch (IOException e) {
            if (!listingFails) {
                LOG.warn(
                        "Unable to read the containers' multicast groups, so only queries find them: {}",
                        e.getMessage());
            }
            listingFails = true;
        }
    }

    private void publish(LocalMembers members) {
        if (!members.equals(published) && !loop.isStopped()) {
            published = members;
            listener.accept(members);
        }
    }

    private Duration now() {
        return Duration.ofNanos(System.nanoTime() - start);
    }

    /** Ends the thread, which closes its sockets; idempotent, does not wait. */
    @Override
    public void close() {
        loop.stop();
        PacketPoll poll = waiting;
        if (poll != null) {
            poll.wake();
        }
    }
}
