package io.fastdp.netlink;

import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link NetlinkTransport} with a real netlink socket of the running kernel. The interface's threading rules
 * apply.
 */
final class KernelTransport implements NetlinkTransport {
    /** For batches, whatever {@code net.core.wmem_default} is: a datagram must fit, and occupies it only while it is sent. */
    private static final int SEND_BUFFER_BYTES = 1 << 20;

    private static final int SOCKADDR_BYTES = 12;
    private static final int MANY = 16;
    private static final int FIRST_SEND_BYTES = 4096;
    private static final int LONGEST_POLL_MILLIS = 3_600_000;
    private static final int POLLFD_BYTES = 8;
    private static final int SO_ATTACH_FILTER = 26;

    private final int fd;
    private final int wakeFd;
    private final int portId;
    private final UseCount use;
    private final ByteBuffer polled = LibC.allocate(2 * POLLFD_BYTES);
    private final long polledAddress = LibC.address(polled);
    private final ByteBuffer drained = LibC.allocate(Long.BYTES);
    private NativeMemory outgoing = NativeMemory.ofNativeOrder(FIRST_SEND_BYTES);
    private final ReceiveSlots one = new ReceiveSlots(1);
    private @Nullable ReceiveSlots many;

    private KernelTransport(int fd, int wakeFd, int portId) {
        this.fd = fd;
        this.wakeFd = wakeFd;
        this.portId = portId;
        this.use = new UseCount(() -> {
            LibC.close(fd);
            LibC.close(wakeFd);
        });
        polled.putInt(0, fd).putShort(4, (short) LibC.POLLIN);
        polled.putInt(POLLFD_BYTES, wakeFd).putShort(POLLFD_BYTES + 4, (short) LibC.POLLIN);
    }

    static NetlinkTransport open(NetlinkProtocol protocol) throws NetlinkException {
        String operation = "open netlink socket for " + protocol;
        try {
            return open(operation, protocol);
        } catch (LinkageError e) {
            throw new NetlinkException(operation + ": " + LibC.CANNOT_LOAD + " (" + e + ")", Errno.ENOSYS, e);
        }
    }

    private static NetlinkTransport open(String operation, NetlinkProtocol protocol) throws NetlinkException {
        int fd = LibC.checked(
                operation, LibC.socket(LibC.AF_NETLINK, LibC.SOCK_RAW | LibC.SOCK_CLOEXEC, protocol.number()));
        int wakeFd = -1;
        try {
            wakeFd = LibC.checked(operation, LibC.eventfd(LibC.EFD_CLOEXEC | LibC.EFD_NONBLOCK));
            ByteBuffer address = address();
            LibC.checked(operation, LibC.bind(fd, address));
            LibC.checked(operation, LibC.getsockname(fd, address));
            grow(operation, fd, LibC.SO_SNDBUFFORCE, LibC.SO_SNDBUF, SEND_BUFFER_BYTES);
            KernelTransport transport = new KernelTransport(fd, wakeFd, address.getInt(4));
            transport.enable(NetlinkOption.CAP_ACK);
            transport.enable(NetlinkOption.EXT_ACK);
            transport.enable(NetlinkOption.GET_STRICT_CHK);
            return transport;
        } catch (NetlinkException | RuntimeException | Error e) {
            LibC.close(fd);
            if (wakeFd >= 0) {
                LibC.close(wakeFd);
            }
            throw e;
        }
    }

    private static ByteBuffer address() {
        return LibC.allocate(SOCKADDR_BYTES).putShort(0, (short) LibC.AF_NETLINK);
    }

    /** Sets an option if the kernel has it: they were added in 4.3, 4.12 and 4.20, and are not essential. */
    private void enable(NetlinkOption option) throws NetlinkException {
        NetlinkCalls.attempt(() -> setOption(option, true), Errno.ENOPROTOOPT);
    }

    @Override
    public int portId() {
        return portId;
    }

    @Override
    public void send(ByteBuffer datagram) throws NetlinkException {
        String operation = "send to netlink";
        enter(operation);
        try {
            int length = datagram.remaining();
            NativeMemory memory = sendBuffer(operation, length);
            memory.bytes().put(0, datagram, datagram.position(), length);
            LibC.checked(operation, LibC.send(fd, memory, length));
        } finally {
            use.leave();
        }
    }

    /** The memory for a very large datagram is not kept, since transactions of a whole table are rare. */
    private NativeMemory sendBuffer(String operation, int length) throws NetlinkException {
        if (length > SEND_BUFFER_BYTES) {
            grow(operation, fd, LibC.SO_SNDBUFFORCE, LibC.SO_SNDBUF, length);
            return NativeMemory.ofNativeOrder(length);
        }
        if (outgoing.bytes().capacity() < length) {
            outgoing = NativeMemory.ofNativeOrder(Math.max(2 * outgoing.bytes().capacity(), length));
        }
        return outgoing;
    }

    @Override
    public Optional<ByteBuffer> receive(Duration timeout) throws NetlinkException {
        String operation = "receive from netlink";
        enter(operation);
        try {
            long deadline = System.nanoTime() + saturatedNanos(timeout);
            while (true) {
                int length = LibC.recvmsg(fd, one.armedAddress(), LibC.MSG_DONTWAIT);
                if (length >= 0 && one.fromKernel(0)) {
                    refuseTruncated(operation, one, 0);
                    return Optional.of(one.datagram(0, length));
                }
                if (length < 0 && !mayWait(operation, length, deadline)) {
                    return Optional.empty();
                }
            }
        } finally {
            use.leave();
        }
    }

    @Override
    public int receiveMany(Duration timeout, Consumer<ByteBuffer> sink) throws NetlinkException {
        String operation = "receive from netlink";
        enter(operation);
        try {
            ReceiveSlots slots = many;
            if (slots == null) {
                slots = new ReceiveSlots(MANY);
                many = slots;
            }
            long deadline = System.nanoTime() + saturatedNanos(timeout);
            while (true) {
                int count = LibC.recvmmsg(fd, slots.armedAddress(), slots.count(), LibC.MSG_DONTWAIT);
                if (count > 0) {
                    return deliver(operation, slots, count, sink);
                }
                if (count < 0 && !mayWait(operation, count, deadline)) {
                    return 0;
                }
            }
        } finally {
            use.leave();
        }
    }

    private static int deliver(String operation, ReceiveSlots slots, int count, Consumer<ByteBuffer> sink)
            throws NetlinkException {
        int given = 0;
        int truncated = -1;
        for (int slot = 0; slot < count; slot++) {
            if (slots.truncated(slot)) {
                truncated = slot;
            } else if (slots.fromKernel(slot)) {
                sink.accept(slots.datagram(slot, slots.received(slot)));
                given++;
            }
        }
        if (truncated >= 0) {
            // Thrown last, so that the complete datagrams received with it are not lost.
            refuseTruncated(operation, slots, truncated);
        }
        return given;
    }

    private static void refuseTruncated(String operation, ReceiveSlots slots, int slot) throws NetlinkException {
        if (slots.truncated(slot)) {
            throw new NetlinkException(
                    operation + ": datagram longer than " + ReceiveSlots.DATA_BYTES + " bytes", Errno.EMSGSIZE);
        }
    }

    /** Waits after an empty receive; returns whether to try again. */
    private boolean mayWait(String operation, int error, long deadline) throws NetlinkException {
        if (error != -Errno.EAGAIN.number()) {
            LibC.checked(operation, error);
        }
        long left = deadline - System.nanoTime();
        if (left <= 0) {
            return false;
        }
        // Rounded up, or the last millisecond would be spent in a busy loop.
        int millis = (int) Math.min(LONGEST_POLL_MILLIS, (left + 999_999) / 1_000_000);
        LibC.checked(operation, LibC.poll(polledAddress, 2, millis));
        if (use.isClosed()) {
            throw new NetlinkClosedException(operation);
        }
        if (polled.getShort(POLLFD_BYTES + 6) != 0) {
            LibC.read(wakeFd, drained);
            return false;
        }
        return true;
    }

    private static long saturatedNanos(Duration timeout) {
        // A quarter of the range, so that adding it to the clock cannot overflow the comparison.
        return timeout.toSeconds() >= Long.MAX_VALUE / 4_000_000_000L ? Long.MAX_VALUE / 4 : timeout.toNanos();
    }

    private void enter(String operation) throws NetlinkException {
        if (!use.enter()) {
            throw new NetlinkClosedException(operation);
        }
    }

    @Override
    public void joinGroup(int group) throws NetlinkException {
        set("join multicast group " + group, LibC.SOL_NETLINK, LibC.NETLINK_ADD_MEMBERSHIP, group);
    }

    @Override
    public void ignore(List<MessagePattern> patterns) throws NetlinkException {
        String operation = "filter netlink notifications";
        NativeMemory program = MessagePattern.dropping(patterns);
        enter(operation);
        try {
            LibC.checked(
                    operation,
                    LibC.setsockopt(
                            fd, LibC.SOL_SOCKET, SO_ATTACH_FILTER, program.address(), MessagePattern.PROGRAM_HEADER));
        } finally {
            Reference.reachabilityFence(program);
            use.leave();
        }
    }

    @Override
    public void setOption(NetlinkOption option, boolean enabled) throws NetlinkException {
        set("set netlink option " + option, LibC.SOL_NETLINK, option.number(), enabled ? 1 : 0);
    }

    @Override
    public int setReceiveBuffer(int bytes) throws NetlinkException {
        String operation = "set receive buffer of " + bytes + " bytes";
        enter(operation);
        try {
            grow(operation, fd, LibC.SO_RCVBUFFORCE, LibC.SO_RCVBUF, bytes);
            ByteBuffer obtained = LibC.allocate(Integer.BYTES);
            LibC.checked(operation, LibC.getsockopt(fd, LibC.SOL_SOCKET, LibC.SO_RCVBUF, obtained));
            return obtained.getInt(0) / 2;
        } finally {
            use.leave();
        }
    }

    /** Sets a buffer size, beyond the system's limit if the process has the privilege. */
    private static void grow(String operation, int fd, int force, int within, int bytes) throws NetlinkException {
        int forced = LibC.setsockopt(fd, LibC.SOL_SOCKET, force, bytes);
        if (forced == -Errno.EPERM.number()) {
            LibC.checked(operation, LibC.setsockopt(fd, LibC.SOL_SOCKET, within, bytes));
        } else {
            LibC.checked(operation, forced);
        }
    }

    private void set(String operation, int level, int option, int value) throws NetlinkException {
        enter(operation);
        try {
            LibC.checked(operation, LibC.setsockopt(fd, level, option, value));
        } finally {
            use.leave();
        }
    }

    @Override
    public void wake() {
        if (use.enter()) {
            signal();
            use.leave();
        }
    }

    @Override
    public void close() {
        boolean inside = use.enter();
        if (!inside) {
            return;
        }
        use.close();
        signal();
        use.leave();
    }

    private void signal() {
        LibC.write(wakeFd, LibC.allocate(Long.BYTES).putLong(0, 1));
    }
}
