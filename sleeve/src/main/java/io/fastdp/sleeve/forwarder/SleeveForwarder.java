package io.fastdp.sleeve.forwarder;

import com.google.common.collect.ImmutableSet;
import com.google.common.util.concurrent.Uninterruptibles;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.packet.FrameSocket;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.sleeve.path.ControlMessage;
import io.fastdp.sleeve.path.UdpAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Runs sleeve, the user-space UDP overlay, on its own thread, {@code fastdp-sleeve}. It forwards Ethernet frames
 * between other peers and the capture device, the network interface on which it exchanges frames with local containers.
 * Any thread may call the methods, and only {@link #close} blocks.
 */
public final class SleeveForwarder implements SleeveConnections, AutoCloseable {
    private static final long CLOSE_MILLIS = 2_000;

    private final SleeveSockets sockets;
    private final SleeveInbox inbox;
    private final SleeveLoop loop;
    private final Thread thread;

    private SleeveForwarder(SleeveSockets sockets, PeerName self, SleeveListener listener, Supplier<Duration> clock) {
        this.sockets = sockets;
        inbox = new SleeveInbox(ForwardingTable.of(SleevePlan.empty(self)), sockets.poll()::wake);
        loop = new SleeveLoop(sockets, inbox, listener, clock);
        thread = new Thread(loop, "fastdp-sleeve");
        thread.setDaemon(true);
    }

    /**
     * Opens the sockets in the calling thread's network namespace; {@link #start} comes next.
     *
     * @param local the address to receive and send packets; 0 for all IPv4 addresses of this host, or
     *     {@link UdpAddress#any}
     * @param capture the device that receives containers' frames, see {@link FrameSocket}
     * @param captureName the device's name, for error messages
     * @param clock a monotonic clock
     */
    public static SleeveForwarder open(
            PeerName self,
            UdpAddress local,
            LinkIndex capture,
            String captureName,
            SleeveListener listener,
            Supplier<Duration> clock)
            throws NetlinkException {
        return new SleeveForwarder(SleeveSockets.open(local, capture, captureName), self, listener, clock);
    }

    /** Starts the thread. */
    public void start() {
        thread.start();
    }

    @Override
    public void prepare(SleeveSetup setup) {
        inbox.add(paths -> paths.prepare(setup));
    }

    @Override
    public void confirm(long connection) {
        inbox.add(paths -> paths.confirm(connection));
    }

    @Override
    public void receive(long connection, ControlMessage message) {
        inbox.addMessage(paths -> paths.receive(connection, message));
    }

    @Override
    public void stop(long connection) {
        inbox.add(paths -> paths.stop(connection));
    }

    /**
     * Relays a frame of another peer, for nodes whose kernel cannot add {@link TunnelTags}. Drops it if the queue is
     * full.
     *
     * @param destination this peer for a broadcast, which goes to the next hops on sleeve
     * @param frame not copied
     */
    public void relay(PeerName source, PeerName destination, byte[] frame) {
        inbox.add(new SleeveInbox.Relayed(source.value(), destination.value(), ByteBuffer.wrap(frame)));
    }

    /** Replaces the forwarding plan. */
    public void forward(SleevePlan plan) {
        inbox.changeTable(_ -> ForwardingTable.of(plan));
    }

    /**
     * Changes some of the current plan's {@linkplain SleevePlan#endpoints endpoints}, which costs far less than a new
     * plan with many of them. An empty route removes the address. The next plan replaces these changes.
     */
    public void amend(Map<MacAddress, Optional<SleevePlan.Hop>> endpoints) {
        if (!endpoints.isEmpty()) {
            inbox.changeTable(table -> table.amend(endpoints));
        }
    }

    /**
     * Replaces all of the plan but its endpoints, and amends those, in one step. The endpoints of {@code paths} are
     * ignored. An address that stops being local has no route unless {@code endpoints} gives it one.
     */
    public void amend(SleevePlan paths, Map<MacAddress, Optional<SleevePlan.Hop>> endpoints) {
        inbox.changeTable(table -> table.amend(paths, endpoints));
    }

    /**
     * Replaces the multicast filter, which removes copies of the frames that this node floods or relays. It applies
     * only to untagged IPv4 and IPv6 packets. Until the first call, every neighbour is sent all frames.
     *
     * @param wanted the group addresses that are sent to a neighbour; a neighbour without an entry is sent all frames
     * @param filterable whether a group address, given as by {@link MacAddress#toLong}, may be filtered at all; it runs
     *     on sleeve's thread for each multicast frame
     */
    public void filterGroups(Map<PeerName, ImmutableSet<MacAddress>> wanted, LongPredicate filterable) {
        inbox.filterGroups(wanted, filterable);
    }

    /** The copies that {@link #filterGroups} has passed and removed since this forwarder was opened. */
    public GroupCopies groupCopies() {
        return loop.counts().groupCopies();
    }

    /** The current counters. Drops of the kernel appear up to ten seconds late. */
    public SleeveCounters counters() {
        return loop.counts().snapshot();
    }

    /** Ends the thread, waits for it, and closes the sockets. */
    @Override
    public void close() {
        sockets.close();
        if (thread.isAlive() && Thread.currentThread() != thread) {
            Uninterruptibles.joinUninterruptibly(thread, CLOSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
