package io.fastdp.cni;

import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.concurrent.Watchdog;
import io.fastdp.base.socket.LocalSocket;
import io.fastdp.cni.CniException.Code;
import io.fastdp.controller.attach.AttachmentService;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The agent's server for CNI calls: a Unix socket to which {@code fastdp-cni}, the executable on the host, forwards
 * each call. A connection carries one {@link CniRequest}, up to the end of input, and then one {@link CniResponse}. One
 * thread accepts connections, and a bounded pool handles them; further calls are queued.
 */
public final class CniSocket implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(CniSocket.class);
    private static final int THREADS = 32;

    /** When a node starts, the calls for all its pods arrive at once. */
    private static final int MAX_PENDING_CALLS = 512;

    private static final int MAX_REQUEST_BYTES = 5 << 20;

    /** A healthy client sends its whole request immediately. */
    private static final int READ_TIMEOUT_SECONDS = 10;

    private final Path path;
    private final ServerSocketChannel server;
    private final DeferredDeletes deferredDeletes;
    private final CniPlugin plugin;
    private final AtomicInteger pendingCalls = new AtomicInteger();
    private final ExecutorService threads = Threads.pool("fastdp-cni-call", THREADS, Integer.MAX_VALUE);

    private CniSocket(
            Path path,
            ServerSocketChannel server,
            AttachmentService attachments,
            RuntimeIdentifiers identifiers,
            Consumer<Duration> addLatency) {
        this.path = path;
        this.server = server;
        this.deferredDeletes = new DeferredDeletes(path.toAbsolutePath().resolveSibling("deleted"));
        this.plugin = new CniPlugin(attachments, identifiers, addLatency, deferredDeletes, threads);
    }

    /**
     * Starts listening on a socket that only root can use. A socket file left by a previous agent is replaced.
     *
     * @param addLatency records how long each ADD took
     * @throws IOException the message names the path and the reason
     */
    public static CniSocket open(
            Path path, AttachmentService attachments, RuntimeIdentifiers identifiers, Consumer<Duration> addLatency)
            throws IOException {
        ServerSocketChannel server = LocalSocket.open(path, "--cni-socket");

        CniSocket socket = new CniSocket(path, server, attachments, identifiers, addLatency);
        Threads.start("fastdp-cni", () -> {
            socket.plugin.warmUp();
            socket.deferredDeletes.replay(socket.plugin);
            LocalSocket.accept(server::accept, socket::onConnection);
        });
        LOG.info("Listening for CNI calls on {}", path);
        return socket;
    }

    public RefusedPods refusedPods() {
        return plugin.refusedPods();
    }

    private void onConnection(SocketChannel call) {
        long startNanos = System.nanoTime();
        if (pendingCalls.incrementAndGet() > MAX_PENDING_CALLS) {
            pendingCalls.decrementAndGet();
            reject(call);
            return;
        }
        threads.execute(() -> {
            var _ = serve(call, startNanos).whenComplete((done, failure) -> {
                pendingCalls.decrementAndGet();
                if (failure != null) {
                    // After a timeout the runtime sends a DEL.
                    LOG.debug("A CNI caller disconnected: {}", failure.getMessage());
                    close(call);
                }
            });
        });
    }

    /** Rejects a call at once, so that the caller retries instead of waiting. */
    private static void reject(SocketChannel call) {
        try {
            CniException busy = new CniException(
                    Code.TRY_AGAIN_LATER, MAX_PENDING_CALLS + " CNI calls are already pending; try again");
            write(call, CniResponse.failed(CniVersion.newest(), busy));
        } catch (IOException e) {
            LOG.debug("A rejected CNI caller had already disconnected: {}", e.getMessage());
        }
    }

    private static void write(SocketChannel call, CniResponse answer) throws IOException {
        try (call) {
            Channels.newOutputStream(call).write(answer.encode());
        }
    }

    private CompletionStage<Void> serve(SocketChannel call, long startNanos) {
        try {
            return plugin.handle(startNanos, read(call), answer -> write(call, answer));
        } catch (AsynchronousCloseException e) {
            LOG.warn("A CNI request was not received within {} s", READ_TIMEOUT_SECONDS);
            return CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static void close(SocketChannel call) {
        try {
            call.close();
        } catch (IOException e) {
            LOG.debug("Cannot close a CNI connection: {}", e.getMessage());
        }
    }

    private static byte[] read(SocketChannel call) throws IOException {
        Watchdog watchdog = Watchdog.start(Duration.ofSeconds(READ_TIMEOUT_SECONDS), () -> close(call));
        try (watchdog) {
            byte[] message = Channels.newInputStream(call).readNBytes(MAX_REQUEST_BYTES + 1);
            if (message.length > MAX_REQUEST_BYTES) {
                throw new IOException("more than " + MAX_REQUEST_BYTES + " bytes");
            }
            return message;
        }
    }

    @Override
    public void close() {
        try {
            server.close();
            Files.deleteIfExists(path);
        } catch (IOException e) {
            LOG.debug("Cannot close {}: {}", path, e.getMessage());
        }
        threads.shutdownNow();
    }
}
