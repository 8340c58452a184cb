package io.fastdp.diagnostics.rpc;

import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.diagnostics.rpc.RpcKind.Access;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dispatches incoming {@link PeerRpc} requests to their handlers, checks access, and runs them with a timeout on a
 * bounded thread pool. Thread-safe.
 */
final class RpcDispatcher implements AutoCloseable {
    private static final int THREADS = 4;
    private static final int MAX_QUEUED = 32;

    /** How many requests with the access {@link Access#MEMBERS_IN_BURSTS} may arrive at once. */
    static final int MAX_BURST = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(RpcDispatcher.class);

    private final PeerName self;
    private final boolean hasPassword;
    private final Map<Key, Registered> kinds = new ConcurrentHashMap<>();
    private final ExecutorService threads;
    private final ExecutorService burstThreads = Threads.pool("fastdp-confirm", THREADS, MAX_BURST);

    private record Key(String kind, String step) {}

    private record Registered(Access access, RpcHandler<JsonField, JsonRecord> handler) {}

    RpcDispatcher(PeerName self, boolean hasPassword) {
        this.self = self;
        this.hasPassword = hasPassword;
        threads = Threads.pool("fastdp-answer", THREADS, MAX_QUEUED);
    }

    /** A handler without a step also gets the steps that have no handler of their own. */
    void add(RpcKind<?, ?> kind, RpcHandler<JsonField, JsonRecord> handler) {
        kinds.put(new Key(kind.name(), kind.step()), new Registered(kind.access(), handler));
    }

    /**
     * Queues a request for a worker thread.
     *
     * @return fails with an {@link IOException} whose message is for the requester, or with a timeout
     */
    CompletableFuture<JsonRecord> dispatch(PeerName requester, RpcMessage.Request request) {
        CompletableFuture<JsonRecord> response = new CompletableFuture<>();
        try {
            JsonField step = request.arguments().get("step");
            RpcHandler<JsonField, JsonRecord> handler =
                    find(requester, request.kind(), step.isString() ? step.string() : "");
            ExecutorService pool = comesInBursts(request) ? burstThreads : threads;
            Future<?> work = pool.submit(() -> work(handler, requester, request.arguments(), response));
            Duration timeout = PeerRpc.bounded(Duration.ofMillis(request.within()));
            return response.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .whenComplete((done, failure) -> work.cancel(true));
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(
                    new IOException("it has too many pending requests; try again later", e));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    boolean comesInBursts(RpcMessage.Request request) {
        Registered registered = kinds.get(new Key(request.kind(), ""));
        return registered != null && registered.access() == Access.MEMBERS_IN_BURSTS;
    }

    private RpcHandler<JsonField, JsonRecord> find(PeerName requester, String kind, String step) throws IOException {
        Registered registered = kinds.getOrDefault(new Key(kind, step), kinds.get(new Key(kind, "")));
        if (registered == null) {
            throw new IOException("its version of fastdp does not support '" + kind + "'");
        }
        if (registered.access() == Access.WITH_PASSWORD && !hasPassword && !requester.equals(self)) {
            throw new IOException("remote '" + kind + "' requires a mesh password: run it on that node");
        }
        return registered.handler();
    }

    private static void work(
            RpcHandler<JsonField, JsonRecord> handler,
            PeerName requester,
            JsonField arguments,
            CompletableFuture<JsonRecord> response) {
        try {
            response.complete(handler.handle(requester, arguments));
        } catch (InterruptedException e) {
            response.completeExceptionally(new IOException("the request timed out", e));
        } catch (IOException e) {
            response.completeExceptionally(e);
        } catch (RuntimeException e) {
            LOG.warn("A request from {} failed", requester, e);
            response.completeExceptionally(new IOException("the request failed: " + e, e));
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        burstThreads.shutdownNow();
    }
}
