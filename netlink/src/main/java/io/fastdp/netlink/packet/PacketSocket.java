package io.fastdp.netlink.packet;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.LibC;
import io.fastdp.netlink.MessageVector;
import io.fastdp.netlink.NativeMemory;
import io.fastdp.netlink.NetlinkClosedException;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.UseCount;
import io.fastdp.netlink.route.LinkIndex;
import java.io.Closeable;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * The base class of the packet and UDP sockets that a {@link PacketPoll} can wait for. One thread receives and one
 * sends at a time; any other may call {@link #close}, which ends a wait. The socket stays in the network namespace of
 * the thread that opened it.
 */
public abstract sealed class PacketSocket implements Closeable
        permits FrameSocket, MembershipSocket, NeighbourSocket, PacketTap, UdpSocket {
    /** Longest wait for room in the send buffer: a full queue of the network card slows the sender down. */
    private static final int SEND_TIMEOUT_MICROS = 20_000;

    static final int SOL_PACKET = 263;
    static final int PACKET_IGNORE_OUTGOING = 23;
    static final int SOCKADDR_LL_BYTES = 20;
    static final int ETH_P_ALL = 3;
    static final int PACKET_AUXDATA = 8;
    static final int SLL_PROTOCOL = 2;
    static final int SLL_INDEX = 4;
    private static final int SLL_TYPE = 10;
    private static final int PACKET_OUTGOING = 4;
    private static final int SO_SNDTIMEO = 21;
    private static final int SO_ATTACH_FILTER = 26;
    private static final int SO_DETACH_FILTER = 27;
    private static final int PACKET_STATISTICS = 6;
    private static final int STATISTICS_BYTES = 8;

    private final String name;
    private final int fd;
    private final UseCount use;
    private long drops;
    private volatile @Nullable PacketPoll watcher;

    /** @param name for errors: the kind of socket and its address or link */
    PacketSocket(String name, int fd) {
        this.name = name;
        this.fd = fd;
        this.use = new UseCount(() -> {
            LibC.close(fd);
            release();
        });
    }

    /** Opens a descriptor; the caller closes it if anything fails before a constructor has it. */
    static int descriptor(String name, int family, int type) throws NetlinkException {
        String operation = "open " + name;
        try {
            int fd = LibC.socket(family, type | LibC.SOCK_CLOEXEC, 0);
            return LibC.checked(operation, fd);
        } catch (LinkageError e) {
            throw new NetlinkException(operation + ": " + LibC.CANNOT_LOAD + " (" + e + ")", Errno.ENOSYS, e);
        }
    }

    /**
     * The links and the protocol that a packet socket receives, or sends to.
     *
     * @param link an index; 0 means all links
     */
    static ByteBuffer linkAddress(int protocol, int link) {
        return LibC.allocate(SOCKADDR_LL_BYTES)
                .putShort(0, (short) LibC.AF_PACKET)
                // In network byte order.
                .put(SLL_PROTOCOL, (byte) (protocol >> Byte.SIZE))
                .put(SLL_PROTOCOL + 1, (byte) protocol)
                .putInt(SLL_INDEX, link);
    }

    /** The link by which a received message came. */
    static LinkIndex link(MessageVector messages, int message) {
        int index = messages.names().getInt(messages.nameOffset(message) + SLL_INDEX);
        return new LinkIndex(ByteOrder.nativeOrder() == ByteOrder.BIG_ENDIAN ? index : Integer.reverseBytes(index));
    }

    /** Whether this host has sent a received message. */
    static boolean isOutgoing(MessageVector messages, int message) {
        return messages.names().get(messages.nameOffset(message) + SLL_TYPE) == PACKET_OUTGOING;
    }

    /** Called once, when the descriptor is closed. */
    void release() {}

    int fd() {
        return fd;
    }

    final String name() {
        return name;
    }

    /** Starts receiving the frames of a protocol on a link, or on all links for {@link LinkIndex#NONE}. */
    final void bind(int protocol, LinkIndex link) throws NetlinkException {
        LibC.checked("bind " + name, LibC.bind(fd, linkAddress(protocol, link.value())));
    }

    final void limitSendWait() throws NetlinkException {
        ByteBuffer timeval = LibC.allocate(2 * Long.BYTES).putLong(Long.BYTES, SEND_TIMEOUT_MICROS);
        set("set send timeout", LibC.SOL_SOCKET, SO_SNDTIMEO, timeval);
    }

    /** Sets the size of the receive buffer, beyond the system's limit if the process has the privilege. */
    final void setReceiveBuffer(int bytes) throws NetlinkException {
        int forced = LibC.setsockopt(fd, LibC.SOL_SOCKET, LibC.SO_RCVBUFFORCE, bytes);
        if (forced < 0) {
            set("set receive buffer of " + bytes + " bytes", LibC.SOL_SOCKET, LibC.SO_RCVBUF, bytes);
        }
    }

    final void set(String what, int level, int option, int value) throws NetlinkException {
        set(what, level, option, LibC.allocate(Integer.BYTES).putInt(0, value));
    }

    final void set(String what, int level, int option, ByteBuffer value) throws NetlinkException {
        LibC.checked(what + " of " + name, LibC.setsockopt(fd, level, option, value));
    }

    /** Sets the filter for received packets. While it replaces another one, there is none for a moment. */
    public void filter(SocketFilter filter) throws NetlinkException {
        NativeMemory program = filter.program();
        enter();
        try {
            // Detaches the old one first, because the kernel limits the total size of a socket's filters
            // (net.core.optmem_max).
            LibC.setsockopt(fd, LibC.SOL_SOCKET, SO_DETACH_FILTER, 0);
            int result = LibC.setsockopt(fd, LibC.SOL_SOCKET, SO_ATTACH_FILTER, program.address(), SocketFilter.HEADER);
            if (result < 0) {
                LibC.checked("attach a filter of " + filter + " to " + name, result);
            }
        } finally {
            Reference.reachabilityFence(program);
            leave();
        }
    }

    /** Begins a call on the descriptor, which stays open until {@link #leave}. */
    final void enter() throws NetlinkException {
        if (!use.enter()) {
            throw new NetlinkClosedException(name);
        }
    }

    final void leave() {
        use.leave();
    }

    final void refuseIfClosed() throws NetlinkException {
        if (use.isClosed()) {
            throw new NetlinkClosedException(name);
        }
    }

    /** Receives the queued messages; returns their number, 0 if there are none, or −errno. */
    final int receive(MessageVector messages) throws NetlinkException {
        messages.arm(messages.count());
        enter();
        try {
            int received = LibC.recvmmsg(fd, messages.address(0), messages.count(), LibC.MSG_DONTWAIT);
            return received == -Errno.EAGAIN.number() ? 0 : received;
        } finally {
            leave();
        }
    }

    /** Returns the result of {@link #receive}, or throws if it is an error. The message is built only on failure. */
    final int checkReceived(int received) throws NetlinkException {
        return received >= 0 ? received : LibC.checked("receive from " + name, received);
    }

    /** Sends some; the number sent, or −errno of the first. */
    final int send(MessageVector messages, int first, int number) throws NetlinkException {
        enter();
        try {
            return LibC.sendmmsg(fd, messages.address(first), number, 0);
        } finally {
            leave();
        }
    }

    /** Reads an option that is a struct. */
    final ByteBuffer get(String what, int level, int option, int bytes) throws NetlinkException {
        NativeMemory value = NativeMemory.ofNativeOrder(bytes);
        enter();
        try {
            LibC.checked(what + " of " + name, LibC.getsockopt(fd, level, option, value.bytes()));
            return value.bytes();
        } finally {
            leave();
        }
    }

    /** Returns the drops of a packet socket since the last call: reading {@code struct tpacket_stats} resets them. */
    final long takeDrops() throws NetlinkException {
        ByteBuffer statistics = get("read statistics", SOL_PACKET, PACKET_STATISTICS, STATISTICS_BYTES);
        return Integer.toUnsignedLong(statistics.getInt(Integer.BYTES));
    }

    /** Returns the drops of a packet socket so far. */
    final long readDrops() throws NetlinkException {
        drops += takeDrops();
        return drops;
    }

    final void watchedBy(PacketPoll poll) {
        watcher = poll;
    }

    /** Ends calls on the socket, also a wait for it; those and later ones throw {@link NetlinkClosedException}. */
    @Override
    public final void close() {
        use.close();
        PacketPoll waiting = watcher;
        if (waiting != null) {
            waiting.wake();
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
