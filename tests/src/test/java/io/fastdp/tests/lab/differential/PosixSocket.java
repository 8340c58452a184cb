package io.fastdp.tests.lab.differential;

import io.fastdp.netlink.packet.InternetChecksum;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Arrays;
import jnr.ffi.LibraryLoader;
import jnr.ffi.annotations.In;

/** A blocking socket with the options that the JDK lacks. It belongs to the namespace in which it was created. */
final class PosixSocket implements AutoCloseable {
    private static final Calls LIBC = LibraryLoader.create(Calls.class).load("libc.so.6");
    private static final int MSG_NOSIGNAL = 0x4000;
    private static final int MSG_DONTWAIT = 0x40;
    private static final int EAGAIN = 11;
    private static final int EINPROGRESS = 115;
    private static final int TCP_ESTABLISHED = 1;
    private static final int TCP_CLOSE = 7;
    private static final int TCP_SEND_QUEUE = 2;
    private static final int TCP_REPAIR_OFF_WITHOUT_PROBE = -1;

    private final InetSocketAddress address;
    private int descriptor;

    /** The functions of the C library. */
    public interface Calls {
        int socket(int family, int type, int protocol);

        int bind(int socket, @In byte[] address, int length);

        int connect(int socket, @In byte[] address, int length);

        int listen(int socket, int backlog);

        int accept4(int socket, long address, long length, int flags);

        long send(int socket, @In byte[] data, long length, int flags);

        long recv(int socket, byte[] data, long length, int flags);

        int setsockopt(int socket, int level, int option, @In int[] value, int length);

        int getsockopt(int socket, int level, int option, int[] value, int[] length);

        int shutdown(int socket, int how);

        int close(int socket);
    }

    enum Kind {
        TCP(1, 6),
        UDP(2, 17),
        RAW_TCP(3, 6);

        private static final int CLOSE_ON_EXEC = 0x80000;

        private final int type;
        private final int protocol;

        Kind(int type, int protocol) {
            this.type = type;
            this.protocol = protocol;
        }
    }

    enum Option {
        SO_REUSEADDR(1, 2),
        SO_ERROR(1, 4),
        SO_KEEPALIVE(1, 9),
        SO_LINGER(1, 13),
        SO_RCVTIMEO(1, 20),
        SO_SNDTIMEO(1, 21),
        SO_RCVBUFFORCE(1, 33),
        TCP_NODELAY(6, 1),
        TCP_KEEPIDLE(6, 4),
        TCP_INFO(6, 11),
        TCP_USER_TIMEOUT(6, 18),
        TCP_REPAIR(6, 19),
        TCP_REPAIR_QUEUE(6, 20),
        TCP_QUEUE_SEQ(6, 21),
        TCP_FASTOPEN_CONNECT(6, 30),
        UDP_SEGMENT(17, 103);

        private final int level;
        private final int number;

        Option(int level, int number) {
            this.level = level;
            this.number = number;
        }
    }

    /** A call has failed. */
    static final class Failure extends IOException {
        private final int errno;

        Failure(String call, int errno) {
            super(call + (errno == EAGAIN || errno == EINPROGRESS ? " timed out" : " failed with errno " + errno));
            this.errno = errno;
        }

        boolean isTimeout() {
            return errno == EAGAIN || errno == EINPROGRESS;
        }
    }

    private PosixSocket(int descriptor, InetSocketAddress address) {
        this.descriptor = descriptor;
        this.address = address;
    }

    static PosixSocket bind(Kind kind, InetSocketAddress address) throws Failure {
        int descriptor = check("socket", LIBC.socket(family(address), kind.type | Kind.CLOSE_ON_EXEC, kind.protocol));
        PosixSocket socket = new PosixSocket(descriptor, address).set(Option.SO_REUSEADDR, 1);
        byte[] encoded = encode(address);
        check("bind", LIBC.bind(descriptor, encoded, encoded.length));
        return socket;
    }

    private static int check(String call, long result) throws Failure {
        if (result < 0) {
            throw new Failure(call, jnr.ffi.Runtime.getRuntime(LIBC).getLastError());
        }
        return (int) result;
    }

    private static short family(InetSocketAddress address) {
        return (short) (address.getAddress() instanceof Inet4Address ? 2 : 10);
    }

    /** Returns a {@code sockaddr_in} or a {@code sockaddr_in6}. */
    private static byte[] encode(InetSocketAddress address) {
        byte[] octets = address.getAddress().getAddress();
        return ByteBuffer.allocate(28)
                .order(ByteOrder.nativeOrder())
                .putShort(family(address))
                .order(ByteOrder.BIG_ENDIAN)
                .putShort((short) address.getPort())
                .put(octets.length == 4 ? 4 : 8, octets)
                .array();
    }

    InetSocketAddress address() {
        return address;
    }

    PosixSocket set(Option option, int... value) throws Failure {
        check(
                option.name(),
                LIBC.setsockopt(descriptor, option.level, option.number, value, value.length * Integer.BYTES));
        return this;
    }

    int get(Option option) throws Failure {
        int[] value = {0};
        check(option.name(), LIBC.getsockopt(descriptor, option.level, option.number, value, new int[] {Integer.BYTES
        }));
        return value[0];
    }

    PosixSocket setTimeout(Duration timeout) throws Failure {
        int[] timeval = {(int) timeout.toSeconds(), 0, timeout.toMillisPart() * 1000, 0};
        return set(Option.SO_RCVTIMEO, timeval).set(Option.SO_SNDTIMEO, timeval);
    }

    PosixSocket listen() throws Failure {
        check("listen", LIBC.listen(descriptor, 8));
        return this;
    }

    PosixSocket accept() throws Failure {
        return new PosixSocket(check("accept", LIBC.accept4(descriptor, 0, 0, Kind.CLOSE_ON_EXEC)), address);
    }

    PosixSocket connect(InetSocketAddress to) throws Failure {
        byte[] encoded = encode(to);
        check("connect", LIBC.connect(descriptor, encoded, encoded.length));
        return this;
    }

    /** Sends the SYN without waiting for the handshake. The socket needs a new timeout afterwards. */
    PosixSocket startConnecting(InetSocketAddress to) throws Failure {
        try {
            setTimeout(Duration.ofMillis(1)).connect(to);
        } catch (Failure e) {
            if (!e.isTimeout()) {
                throw e;
            }
        }
        return this;
    }

    boolean isEstablished() throws Failure {
        return (byte) get(Option.TCP_INFO) == TCP_ESTABLISHED;
    }

    boolean isClosed() throws Failure {
        return (byte) get(Option.TCP_INFO) == TCP_CLOSE;
    }

    void send(byte[] data) throws Failure {
        check("send", LIBC.send(descriptor, data, data.length, MSG_NOSIGNAL));
    }

    /** Sends as much as the buffers take, and returns the number of bytes. */
    int offer(byte[] data) throws Failure {
        return check("send", LIBC.send(descriptor, data, data.length, MSG_NOSIGNAL | MSG_DONTWAIT));
    }

    /** Returns one datagram, or the next bytes of a stream; none at its end. */
    byte[] receive(int limit) throws Failure {
        byte[] data = new byte[limit];
        return Arrays.copyOf(data, check("receive", LIBC.recv(descriptor, data, limit, 0)));
    }

    void shutdownOutput() throws Failure {
        check("shutdown", LIBC.shutdown(descriptor, 1));
    }

    /** Closes the connection with a reset. */
    void abort() throws Failure {
        set(Option.SO_LINGER, 1, 0).close();
    }

    /** Closes the connection without a packet, as the crash of a machine does. */
    void vanish() throws Failure {
        set(Option.TCP_REPAIR, 1).close();
    }

    /** The sequence number of the next byte that the application sends. */
    int nextSequence() throws Failure {
        int next = set(Option.TCP_REPAIR, 1)
                .set(Option.TCP_REPAIR_QUEUE, TCP_SEND_QUEUE)
                .get(Option.TCP_QUEUE_SEQ);
        set(Option.TCP_REPAIR, TCP_REPAIR_OFF_WITHOUT_PROBE).set(Option.SO_REUSEADDR, 1);
        return next;
    }

    /** Sends an empty TCP segment from a socket of the kind {@link Kind#RAW_TCP}. */
    void sendSegment(InetSocketAddress to, int flags, int sequence) throws Failure {
        byte[] source = address.getAddress().getAddress();
        int header = 2 * source.length + 4;
        ByteBuffer summed = ByteBuffer.allocate(header + 20);
        summed.put(source)
                .put(to.getAddress().getAddress())
                .putShort((short) Kind.TCP.protocol)
                .putShort((short) 20);
        summed.putShort((short) address.getPort())
                .putShort((short) to.getPort())
                .putInt(sequence)
                .putInt(0);
        summed.put((byte) 0x50).put((byte) flags).putShort((short) 512);
        summed.putShort(InternetChecksum.of(0, summed.array(), 0, summed.capacity()));
        connect(to).send(Arrays.copyOfRange(summed.array(), header, summed.capacity()));
    }

    /** Runs a command while no other thread closes a socket. A new process would keep that socket open for a moment. */
    static synchronized void withoutClosing(Runnable command) {
        command.run();
    }

    @Override
    public void close() {
        if (descriptor >= 0) {
            withoutClosing(() -> LIBC.close(descriptor));
            descriptor = -1;
        }
    }
}
