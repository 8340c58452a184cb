package io.fastdp.diagnostics.verify;

import static io.fastdp.netlink.HeaderLengths.IPV4_HEADER;
import static io.fastdp.netlink.HeaderLengths.IPV6_HEADER;
import static io.fastdp.netlink.HeaderLengths.UDP_HEADER;

import com.google.common.net.InetAddresses;
import io.fastdp.netlink.NativeMemory;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.packet.DatagramBatch;
import io.fastdp.netlink.packet.DatagramQueue;
import io.fastdp.netlink.packet.InetSocketName;
import io.fastdp.netlink.packet.PacketPoll;
import io.fastdp.netlink.packet.UdpSocket;
import io.fastdp.netlink.packet.UdpSocket.Fragmentation;
import io.fastdp.netlink.xfrm.Network;
import java.io.Closeable;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The UDP socket of the temporary test endpoint that {@code fastdp verify} creates on each node. It sends probe packets
 * to the other nodes' endpoints and echoes theirs. Packets without the id of the current run are ignored. One thread
 * runs {@link #serve}; any thread may call the other methods.
 */
final class EchoSocket implements Closeable {
    /** The UDP port. The endpoint has its own network namespace, so the port is always free. */
    private static final int PORT = 6799;

    /** IP and UDP headers. */
    private static final int IPV4_HEADERS = IPV4_HEADER + UDP_HEADER;

    private static final int IPV6_HEADERS = IPV6_HEADER + UDP_HEADER;

    private static final int RUN = 0;
    private static final int KIND = 8;
    private static final int TARGET = 9;
    private static final int SENT_AT = 11;
    private static final int PROBE_HEADER = 19;
    private static final byte REQUEST = 0;
    private static final byte REPLY = 1;

    /** One of the {@link LossProbes}, with its number in place of the target. */
    private static final byte NUMBERED = 2;

    private static final int MAX_PAYLOAD = 65_507;
    private static final int SLOTS = 16;
    private static final int RECEIVE_BYTES = 1 << 20;
    private static final int MAX_SENDERS = 1000;

    private final UdpSocket socket;
    private final PacketPoll poll;
    private final long run;
    private final DatagramBatch received = new DatagramBatch(SLOTS);
    private final NativeMemory probe = NativeMemory.ofNetworkOrder(MAX_PAYLOAD);
    private final DatagramQueue sendQueue = new DatagramQueue(1);
    private final Set<InetAddress> senders = new HashSet<>();
    private final LossProbes lossProbes = new LossProbes();
    private volatile PathProber prober;

    private EchoSocket(UdpSocket socket, PacketPoll poll, long run) {
        this.socket = socket;
        this.poll = poll;
        this.run = run;
        this.prober = newProber(List.of());
    }

    /** Opens the socket in the calling thread's network namespace. */
    static EchoSocket open(long run) throws NetlinkException {
        UdpSocket socket = UdpSocket.open(Network.ANY_IPV6.first(), PORT, RECEIVE_BYTES);
        return NetlinkCalls.closingOnFailure(socket::close, () -> new EchoSocket(socket, PacketPoll.open(socket), run));
    }

    /** Creates a prober for these targets. Only the most recent prober receives replies. */
    PathProber startProbing(List<InetAddress> targets) {
        PathProber created = newProber(targets);
        prober = created;
        return created;
    }

    private PathProber newProber(List<InetAddress> targets) {
        return new PathProber(targets.size(), new PathProber.Sender() {
            @Override
            public void send(int target, int size) throws NetlinkException {
                sendProbe(targets.get(target), REQUEST, target, size);
            }

            @Override
            public int pathMtu(int target) throws NetlinkException {
                return socket.pathMtu(targets.get(target));
            }
        });
    }

    void sendNumbered(InetAddress target, int number) throws NetlinkException {
        sendProbe(target, NUMBERED, number, LossProbes.SIZE);
    }

    LossProbes lossProbes() {
        return lossProbes;
    }

    private synchronized void sendProbe(InetAddress address, byte kind, int target, int size) throws NetlinkException {
        probe.bytes()
                .putLong(RUN, run)
                .put(KIND, kind)
                .putShort(TARGET, (short) target)
                .putLong(SENT_AT, System.nanoTime());
        send(probe, 0, size - headers(address), address, PORT);
    }

    private static int headers(InetAddress address) {
        return address instanceof Inet6Address ? IPV6_HEADERS : IPV4_HEADERS;
    }

    /** A packet that the kernel rejects, for example for exceeding the path MTU, counts as lost. */
    private void send(NativeMemory memory, int offset, int length, InetAddress address, int port)
            throws NetlinkException {
        sendQueue.clear();
        sendQueue.add(memory, offset, length, InetSocketName.high(address), InetSocketName.low(address), port);
        socket.send(sendQueue, Fragmentation.FORBIDDEN);
    }

    /** Waits up to this time for packets, and handles all that arrive. */
    void serve(int millis) throws NetlinkException {
        if (poll.await(millis) != 0) {
            while (socket.receive(received)) {
                for (int datagram = 0; datagram < received.count(); datagram++) {
                    handle(datagram);
                }
            }
        }
    }

    private synchronized void handle(int datagram) throws NetlinkException {
        ByteBuffer bytes = received.memory().bytes();
        int offset = received.offset(datagram);
        int length = received.length(datagram);
        if (length < PROBE_HEADER || bytes.getLong(offset + RUN) != run) {
            return;
        }
        InetAddress sender = InetSocketName.toAddress(received.high(datagram), received.low(datagram));
        if (bytes.get(offset + KIND) == REPLY) {
            long nanos = System.nanoTime() - bytes.getLong(offset + SENT_AT);
            prober.onReply(bytes.getShort(offset + TARGET), length + headers(sender), nanos);
            return;
        }
        if (bytes.get(offset + KIND) == NUMBERED) {
            lossProbes.onProbe(sender, bytes.getShort(offset + TARGET));
            return;
        }
        if (senders.size() < MAX_SENDERS) {
            senders.add(sender);
        }
        bytes.put(offset + KIND, REPLY);
        send(received.memory(), offset, length, sender, received.port(datagram));
    }

    /** The addresses of the endpoints from which a probe arrived. */
    synchronized Set<String> senders() {
        return senders.stream().map(InetAddresses::toAddrString).collect(Collectors.toCollection(TreeSet::new));
    }

    synchronized void forgetSenders() {
        senders.clear();
    }

    /** Ends {@link #serve} with a {@code NetlinkClosedException}. */
    @Override
    public void close() {
        poll.close();
        socket.close();
    }
}
