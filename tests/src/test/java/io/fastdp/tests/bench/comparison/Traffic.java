package io.fastdp.tests.bench.comparison;

import static java.net.StandardProtocolFamily.INET;

import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.tests.lab.TestPod;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.DatagramChannel;
import java.nio.channels.FileChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends the traffic of the {@link Measure}s, one turn at a time.
 *
 * <p>A turn lasts only milliseconds, so that the paths of one round meet the machine at the same speed. A program such
 * as iperf3 takes longer than that to start. Each turn has new sockets, so that the luck of one connection does not
 * bias all turns of a path.
 */
final class Traffic implements AutoCloseable {

    /** The start of a stream is not measured, because its congestion window and its buffers still grow. */
    private static final Duration STREAM_START = Duration.ofMillis(8);

    /** The first blocks of a connection are not measured, for the same reason. */
    private static final int FIRST_BLOCKS = 20;

    private static final Duration STREAM = Duration.ofMillis(30);
    private static final Duration REPETITIONS = Duration.ofMillis(10);
    private static final Duration DATAGRAM_LOST = Duration.ofMillis(100);
    private static final int BLOCK_BYTES = 128 * 1024;
    private static final int DATAGRAM_BYTES = 64;

    /** So few datagrams overflow no queue. */
    private static final int BURST = 32;

    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BLOCK_BYTES);
    private final FileChannel block;
    private final PinnedThread sender;
    private final PinnedThread receiver;

    Traffic(Path directory) throws IOException {
        block = FileChannel.open(Files.write(directory.resolve("block"), new byte[BLOCK_BYTES]));
        sender = new PinnedThread(Machine.lastCpu());
        receiver = new PinnedThread(Machine.firstCpu());
    }

    /** Sends one TCP stream with {@code sendfile}, from one CPU to another, and returns the rate at the receiver. */
    double streamGigabits(Ends ends) throws IOException {
        try (ServerSocketChannel listener = listen(ends);
                SocketChannel client = connect(ends, listener);
                SocketChannel server = listener.accept()) {
            AtomicBoolean measured = new AtomicBoolean();
            Future<SocketChannel> sending = sender.start(() -> {
                while (!measured.get()) {
                    block.transferTo(0, BLOCK_BYTES, client);
                }
                return client.shutdownOutput();
            });
            double rate = receiver.call(() -> receiveStream(server, measured));
            PinnedThread.await(sending);
            return rate;
        }
    }

    /** Also reads the rest of the stream, so that none of its packets is still under way in the next turn. */
    private double receiveStream(SocketChannel server, AtomicBoolean measured) throws IOException {
        receiveFor(server, STREAM_START);
        double rate = receiveFor(server, STREAM);
        measured.set(true);
        int bytes;
        do {
            bytes = server.read(buffer.clear());
        } while (bytes >= 0);
        return rate;
    }

    /** Returns the rate in Gbit/s. */
    private double receiveFor(SocketChannel server, Duration time) throws IOException {
        long start = System.nanoTime();
        long bytes = 0;
        long elapsed;
        do {
            bytes += read(server);
            elapsed = System.nanoTime() - start;
        } while (elapsed < time.toNanos());
        return 8.0 * bytes / elapsed;
    }

    /**
     * Sends blocks over a TCP connection and reads each before it sends the next, and returns the median rate in Gbit/s.
     * One thread serves both ends, so the rate reflects the work of both nodes for each byte. It is far more repeatable
     * than the rate of a stream, which also depends on how the two CPUs take turns.
     */
    double blockGigabits(Ends ends) throws IOException {
        try (ServerSocketChannel listener = listen(ends);
                SocketChannel client = connect(ends, listener);
                SocketChannel server = listener.accept()) {
            client.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
            return sender.call(() -> {
                for (int count = 0; count < FIRST_BLOCKS; count++) {
                    passBlock(client, server);
                }
                return medianOfRepeated(() -> {
                    long start = System.nanoTime();
                    return 8.0 * passBlock(client, server) / (System.nanoTime() - start);
                });
            });
        }
    }

    /**
     * Returns the median time of a one-byte request and its reply. One thread serves both ends, so that the time to wake
     * another process does not hide the differences between data paths.
     */
    double roundTripMicros(Ends ends) throws IOException {
        try (ServerSocketChannel listener = listen(ends);
                SocketChannel client = connect(ends, listener);
                SocketChannel server = listener.accept()) {
            client.setOption(StandardSocketOptions.TCP_NODELAY, true);
            server.setOption(StandardSocketOptions.TCP_NODELAY, true);
            return sender.call(() -> medianOfRepeated(() -> {
                long start = System.nanoTime();
                passByte(client, server);
                passByte(server, client);
                return (System.nanoTime() - start) / 1e3;
            }));
        }
    }

    /** Returns the median time to open a connection, to pass a one-byte request and its reply, and to close it. */
    double oneRequestMicros(Ends ends) throws IOException {
        try (ServerSocketChannel listener = listen(ends)) {
            InetSocketAddress address = dialled(ends, listener);
            // The thread that enters the namespace inherits the sender's CPU.
            return sender.call(() -> inside(
                    ends.client(),
                    () -> medianOfRepeated(() -> {
                        long start = System.nanoTime();
                        try (SocketChannel client = SocketChannel.open(address);
                                SocketChannel server = listener.accept()) {
                            passByte(client, server);
                            passByte(server, client);
                        }
                        return (System.nanoTime() - start) / 1e3;
                    })));
        }
    }

    /**
     * Sends bursts of small UDP datagrams, and returns the median rate at which they arrive, in thousands per second. One
     * thread serves both ends, so the rate reflects the work of both nodes for each packet.
     */
    double kilopacketsPerSecond(Ends ends) throws IOException {
        try (DatagramChannel client = bindDatagrams(ends.client());
                DatagramChannel server = bindDatagrams(ends.server())) {
            client.connect(dialled(ends, server)).configureBlocking(false);
            server.connect(client.getLocalAddress()).configureBlocking(false);
            return sender.call(() -> {
                // After a reply, connection tracking regards the flow as established.
                passDatagrams(client, server, 1);
                passDatagrams(server, client, 1);
                return medianOfRepeated(() -> {
                    long start = System.nanoTime();
                    return passDatagrams(client, server, BURST) * 1e6 / (System.nanoTime() - start);
                });
            });
        }
    }

    /** The median ignores the repetitions that met cold caches or were preempted. */
    private static double medianOfRepeated(Callable<Double> repetition) throws Exception {
        List<Double> values = new ArrayList<>();
        long end = System.nanoTime() + REPETITIONS.toNanos();
        do {
            values.add(repetition.call());
        } while (System.nanoTime() < end);
        return new Samples(values).median();
    }

    /** Returns how many of the datagrams arrived. */
    private int passDatagrams(ByteChannel from, ByteChannel to, int count) throws IOException {
        for (int sent = 0; sent < count; sent++) {
            from.write(buffer.clear().limit(DATAGRAM_BYTES));
        }
        long deadline = System.nanoTime() + DATAGRAM_LOST.toNanos();
        int arrived = 0;
        while (arrived < count) {
            if (to.read(buffer.clear()) > 0) {
                arrived++;
            } else if (System.nanoTime() < deadline) {
                LockSupport.parkNanos(1); // Sleeve needs the CPU for its agents.
            } else {
                break;
            }
        }
        return arrived;
    }

    /** Returns the number of bytes, which is less than a block while the sender's buffer is small. */
    private long passBlock(ByteChannel from, SocketChannel to) throws IOException {
        long sent = block.transferTo(0, BLOCK_BYTES, from);
        long arrived = 0;
        while (arrived < sent) {
            arrived += read(to);
        }
        return arrived;
    }

    private void passByte(ByteChannel from, SocketChannel to) throws IOException {
        from.write(buffer.clear().limit(1));
        read(to);
    }

    private int read(SocketChannel channel) throws IOException {
        int bytes = channel.read(buffer.clear());
        if (bytes < 0) {
            throw new EOFException("the connection ended during the measurement: " + channel);
        }
        return bytes;
    }

    static ServerSocketChannel listen(Ends ends) throws IOException {
        return inside(ends.server(), () -> ServerSocketChannel.open(INET).bind(anyPort(ends.server())));
    }

    static SocketChannel connect(Ends ends, ServerSocketChannel listener) throws IOException {
        return inside(ends.client(), () -> SocketChannel.open(dialled(ends, listener)));
    }

    private static InetSocketAddress dialled(Ends ends, NetworkChannel server) throws IOException {
        return new InetSocketAddress(ends.dialled(), ((InetSocketAddress) server.getLocalAddress()).getPort());
    }

    private static DatagramChannel bindDatagrams(TestPod pod) throws IOException {
        return inside(pod, () -> DatagramChannel.open(INET).bind(anyPort(pod)));
    }

    private static InetSocketAddress anyPort(TestPod pod) {
        return new InetSocketAddress(pod.address(), 0);
    }

    static <T> T inside(TestPod pod, Callable<T> work) throws IOException {
        try (NetworkNamespace namespace = NetworkNamespace.ofPath(pod.namespace())) {
            return namespace.call(work);
        }
    }

    @Override
    public void close() throws IOException {
        sender.close();
        receiver.close();
        block.close();
    }
}
