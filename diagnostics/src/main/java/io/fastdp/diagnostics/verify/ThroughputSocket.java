package io.fastdp.diagnostics.verify;

import io.fastdp.netlink.NetworkNamespace;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures TCP throughput between two {@code fastdp verify} endpoints. The server side reads from one sender at a time
 * and reports the byte count back. One thread runs {@link #serve}; any thread may call the other methods.
 */
final class ThroughputSocket implements Closeable {
    private static final int PORT = 6799;
    private static final int BUFFER_SIZE = 256 << 10;
    private static final int CONNECT_MILLIS = 3000;
    private static final Duration MAX_DURATION = Duration.ofSeconds(5);
    private static final Logger LOG = LoggerFactory.getLogger(ThroughputSocket.class);

    private final NetworkNamespace namespace;
    private final ServerSocketChannel server;
    private final long run;

    private ThroughputSocket(NetworkNamespace namespace, ServerSocketChannel server, long run) {
        this.namespace = namespace;
        this.server = server;
        this.run = run;
    }

    /** Listens in a namespace, which the caller still owns. */
    static ThroughputSocket open(NetworkNamespace namespace, long run) throws IOException {
        ServerSocketChannel server = namespace.call(ServerSocketChannel::open);
        try {
            server.bind(new InetSocketAddress(PORT));
            return new ThroughputSocket(namespace, server, run);
        } catch (IOException | RuntimeException | Error e) {
            server.close();
            throw e;
        }
    }

    /**
     * Accepts one sender, reads to the end of its stream, and sends it the byte count.
     *
     * @throws java.nio.channels.ClosedChannelException if this socket was closed
     * @throws IOException if accepting fails; the failure of an accepted connection is only logged
     */
    void serve() throws IOException {
        SocketChannel sender = server.accept();
        try (sender) {
            ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_SIZE);
            long received = 0;
            long end = System.nanoTime() + 2 * MAX_DURATION.toNanos();
            while (sender.read(buffer) >= 0 && System.nanoTime() < end) {
                if (received < Long.BYTES && buffer.position() >= Long.BYTES && buffer.getLong(0) != run) {
                    return;
                }
                if (received > 0 || buffer.position() >= Long.BYTES) {
                    received += buffer.position();
                    buffer.clear();
                }
            }
            sender.write(ByteBuffer.allocate(Long.BYTES).putLong(0, received));
        } catch (IOException e) {
            LOG.debug("A connection to the test endpoint failed", e);
        }
    }

    /**
     * Sends to another endpoint as fast as possible for this time.
     *
     * @return the received throughput in Mbit/s
     * @throws IOException if the endpoint is unreachable or closes the connection early
     */
    long measure(InetAddress target, Duration time) throws IOException {
        try (SocketChannel channel = namespace.call(SocketChannel::open)) {
            channel.socket().connect(new InetSocketAddress(target, PORT), CONNECT_MILLIS);
            ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_SIZE).putLong(0, run);
            long start = System.nanoTime();
            long end = start + Math.min(time.toNanos(), MAX_DURATION.toNanos());
            while (System.nanoTime() < end) {
                buffer.clear();
                while (buffer.hasRemaining()) {
                    channel.write(buffer);
                }
            }
            channel.shutdownOutput();
            ByteBuffer count = ByteBuffer.allocate(Long.BYTES);
            while (count.hasRemaining()) {
                if (channel.read(count) < 0) {
                    throw new IOException("the connection ended early");
                }
            }
            return count.getLong(0) * 8_000 / (System.nanoTime() - start);
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
