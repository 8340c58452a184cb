package io.fastdp.multicast.verify;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import io.fastdp.controller.attach.InterfaceRequest;
import io.fastdp.multicast.trace.GroupProbe;
import io.fastdp.multicast.trace.GroupView;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.packet.DatagramBatch;
import io.fastdp.netlink.packet.PacketTap;
import io.fastdp.netlink.packet.UdpSocket;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The multicast sockets of a test endpoint of {@code fastdp verify}, for one group. The endpoint sends datagrams to the
 * group and counts those of the other endpoints. Until it joins the group, it counts the frames that reach its
 * interface, which shows whether snooping spares its node. It has no thread: the datagrams wait in the sockets'
 * buffers. Thread-safe; only {@link #close} interrupts another call.
 */
final class MulticastEndpoint implements Closeable {
    /** How many datagrams each endpoint sends in a round. */
    static final int DATAGRAMS = 3;

    /** The most senders in a round. A sender's number is a part of the datagrams' tag. */
    static final int MAX_SENDERS = 1000;

    /** The programs that have joined the same group listen at other ports. */
    private static final int PORT = 6798;

    private static final int RECEIVE_BYTES = 1 << 20;
    private static final int SLOTS = 8;
    private static final Duration INTERVAL = Duration.ofMillis(10);
    private static final Duration ANNOUNCEMENT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(1);
    /** The time in which a duplicate or an unwanted copy may still arrive. */
    private static final Duration LINGER = Duration.ofMillis(50);

    private final GroupProbe probe;
    private final Supplier<GroupView> view;
    private final LinkIndex link;
    private final UdpSocket socket;
    private final PacketTap tap;
    private boolean hasJoined;

    private MulticastEndpoint(
            GroupProbe probe, Supplier<GroupView> view, LinkIndex link, UdpSocket socket, PacketTap tap) {
        this.probe = probe;
        this.view = view;
        this.link = link;
        this.socket = socket;
        this.tap = tap;
    }

    /**
     * Opens the sockets in the calling thread's network namespace.
     *
     * @param view returns what this node's agent currently knows about the group
     */
    static MulticastEndpoint open(NetlinkKernel kernel, GroupProbe probe, Supplier<GroupView> view) throws IOException {
        LinkIndex link;
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            link = route.links()
                    .get(InterfaceRequest.DEFAULT_INTERFACE)
                    .orElseThrow(() -> new IOException("the interface of the test endpoint has disappeared"))
                    .index();
        }
        InetAddress any = InetAddress.getByAddress(new byte[probe.group().getAddress().length]);
        UdpSocket socket = UdpSocket.open(any, PORT, RECEIVE_BYTES);
        try {
            socket.sendMulticastBy(link);
            return new MulticastEndpoint(probe, view, link, socket, probe.openTap());
        } catch (IOException | RuntimeException | Error e) {
            socket.close();
            throw e;
        }
    }

    InetAddress group() {
        return probe.group();
    }

    /** Joins the group. Idempotent. */
    synchronized void join() throws IOException {
        if (!hasJoined) {
            socket.joinGroup(probe.group(), link);
            hasJoined = true;
        }
    }

    /**
     * Waits until this node's agent knows that these peers want the group. It gives up silently, because the datagrams
     * that are then lost report the fault.
     */
    void awaitAnnouncements(List<String> peers) throws InterruptedException {
        long start = System.nanoTime();
        while (!isAnnounced(view.get(), peers) && System.nanoTime() - start < ANNOUNCEMENT_TIMEOUT.toNanos()) {
            Thread.sleep(2 * INTERVAL.toMillis());
        }
    }

    private static boolean isAnnounced(GroupView known, List<String> peers) {
        return peers.stream().allMatch(peer -> known.announcementOf(peer).wantsCopy());
    }

    /** Sends the datagrams of a round, as the sender with this number. */
    synchronized MulticastRpc.Sent send(int round, int sender) throws IOException, InterruptedException {
        Set<String> before = view.get().withheld();
        Optional<Errno> error = Optional.empty();
        for (int datagram = 0; datagram < DATAGRAMS && error.isEmpty(); datagram++) {
            error = probe.send(socket, PORT, tag(round, sender, datagram));
            Thread.sleep(INTERVAL.toMillis());
        }
        GroupView after = view.get();
        return new MulticastRpc.Sent(
                error.map(Errno::toString).orElse(""),
                List.copyOf(Sets.intersection(before, after.withheld())),
                after.kernelError().orElse(""));
    }

    private static int tag(int round, int sender, int datagram) {
        return (round * MAX_SENDERS + sender) * DATAGRAMS + datagram;
    }

    /**
     * Returns what has arrived in a round from each sender. Call it once, when all have sent.
     *
     * @param senders how many senders there are
     * @param own this endpoint's number as a sender, or -1
     */
    synchronized List<MulticastRpc.Received> count(int round, int senders, int own)
            throws IOException, InterruptedException {
        Multiset<Integer> tags = HashMultiset.create();
        DatagramBatch batch = new DatagramBatch(SLOTS);
        long start = System.nanoTime();
        read(batch, tags);
        while (hasJoined
                && IntStream.range(0, senders)
                        .anyMatch(sender ->
                                sender != own && received(tags, round, sender).distinct() < DATAGRAMS)
                && System.nanoTime() - start < DELIVERY_TIMEOUT.toNanos()) {
            Thread.sleep(INTERVAL.toMillis());
            read(batch, tags);
        }
        Thread.sleep(LINGER.toMillis());
        read(batch, tags);
        return IntStream.range(0, senders)
                .mapToObj(sender -> received(tags, round, sender))
                .toList();
    }

    private void read(DatagramBatch batch, Multiset<Integer> tags) throws IOException {
        while (socket.receive(batch)) {
            for (int i = 0; i < batch.count(); i++) {
                probe.tagOf(batch.memory().bytes(), batch.offset(i), batch.length(i))
                        .ifPresent(tags::add);
            }
        }
        for (List<PacketTap.Packet> frames = tap.receive(); !frames.isEmpty(); frames = tap.receive()) {
            frames.stream()
                    .filter(frame -> !hasJoined && !frame.outgoing())
                    .forEach(frame -> probe.tagOf(frame).ifPresent(tags::add));
        }
    }

    private static MulticastRpc.Received received(Multiset<Integer> tags, int round, int sender) {
        int[] copies = IntStream.range(0, DATAGRAMS)
                .map(datagram -> tags.count(tag(round, sender, datagram)))
                .toArray();
        return new MulticastRpc.Received(
                (int) IntStream.of(copies).filter(count -> count > 0).count(),
                IntStream.of(copies).sum());
    }

    /** Leaves the group. */
    @Override
    public void close() {
        socket.close();
        tap.close();
    }
}
