package io.fastdp.diagnostics.rpc;

import io.fastdp.base.concurrent.Futures;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.controller.config.MeshOptions;
import io.fastdp.controller.endpoints.EndpointGossip;
import io.fastdp.diagnostics.rpc.RpcMessage.MalformedMessageException;
import io.fastdp.diagnostics.rpc.RpcResult.Detail;
import io.fastdp.diagnostics.rpc.RpcResult.Outcome;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.MeshView;
import io.fastdp.mesh.connection.RateLimit;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.gossip.Gossiper;
import io.fastdp.mesh.gossip.UnicastGossiper;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.PeerDescription;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends diagnostic requests to the agents of other nodes and dispatches theirs to handlers. Requests are unicast over
 * the mesh's TCP connections, so they also reach a peer to which the data path is broken. Thread-safe; no method
 * blocks.
 */
public final class PeerRpc implements AutoCloseable {
    /** The name of the gossip channel. Weave Net peers relay its messages, but are never sent a request. */
    static final String CHANNEL = "fastdp-questions";

    private static final Duration MAX_TIMEOUT = Duration.ofSeconds(60);
    /** The limit on incoming requests per second, from all peers together. */
    private static final int BURST = 100;

    private static final Duration REFILL = Duration.ofMillis(10);
    private static final Logger LOG = LoggerFactory.getLogger(PeerRpc.class);

    private final PeerName self;
    private final Supplier<MeshView> view;
    private final Supplier<Set<PeerName>> fastdpPeers;
    private final RpcDispatcher dispatcher;
    private final GossipChannel channel;
    private final SecureRandom requestIds = new SecureRandom();
    private final Map<Long, PendingRequest> pendingRequests = new ConcurrentHashMap<>();
    private final ResponseBudget budget = new ResponseBudget();
    /** Parses responses one at a time, to limit memory use. */
    private final ExecutorService reader = Threads.pool("fastdp-answered", 1, Integer.MAX_VALUE);

    PeerRpc(
            Supplier<MeshView> view,
            Function<Gossiper, GossipChannel> channels,
            boolean hasPassword,
            Supplier<Set<PeerName>> fastdpPeers) {
        this.self = view.get().self();
        this.view = view;
        this.fastdpPeers = fastdpPeers;
        this.dispatcher = new RpcDispatcher(self, hasPassword);
        this.channel = channels.apply(new Receiver());
    }

    /**
     * Opens the gossip channel. Must be called before the mesh starts.
     *
     * @param hasPassword whether the mesh is protected by a password
     * @param fastdpPeers the peers that are known to run fastdp
     */
    public static PeerRpc on(Mesh mesh, boolean hasPassword, Supplier<Set<PeerName>> fastdpPeers) {
        return new PeerRpc(mesh::view, gossiper -> mesh.channel(CHANNEL, gossiper), hasPassword, fastdpPeers);
    }

    /** Opens the channel for an agent, which recognizes fastdp peers by their endpoint gossip. */
    public static PeerRpc on(Mesh mesh, MeshOptions options, EndpointGossip endpoints) {
        return on(mesh, options.password().isPresent(), () -> endpoints.claims().knownPeers());
    }

    /** A request that awaits its response. */
    private static final class PendingRequest {
        private final PeerId peer;
        private final boolean isBudgeted;
        private final CompletableFuture<RpcResult> result = new CompletableFuture<>();
        private volatile boolean acknowledged;

        PendingRequest(PeerId peer, boolean isBudgeted) {
            this.isBudgeted = isBudgeted;
            this.peer = peer;
        }
    }

    /** Registers the handler for a kind of request, replacing any earlier one. */
    public <Q extends JsonRecord, R extends JsonRecord> void register(RpcKind<Q, R> kind, RpcHandler<Q, R> handler) {
        dispatcher.add(kind, (requester, arguments) -> handler.handle(requester, kind.readRequest(arguments)));
    }

    /** Refuses the steps that have no handler. The refusal calls the request by a noun, such as "test". */
    public void refuseOtherSteps(String kind, String noun) {
        record Other(String step) implements JsonRecord {}
        register(RpcKind.ofStep(kind, "", Other.class, RpcKind.Empty.class), (requester, other) -> {
            throw new IOException(
                    "its version of fastdp does not support the " + noun + " step '" + other.step() + "'");
        });
    }

    /** The name of this peer. */
    public PeerName self() {
        return self;
    }

    /** All peers, in ascending order of their names. */
    public List<PeerId> all() {
        return view.get().topology().peers().stream()
                .map(peer -> peer.summary().id())
                .toList();
    }

    /** All peers except this one. */
    public List<PeerId> others() {
        return all().stream().filter(peer -> !peer.name().equals(self)).toList();
    }

    /** The peers with this name or nickname, including this one; usually there is one. */
    public List<PeerId> named(String name) {
        return all().stream()
                .filter(peer ->
                        peer.nickName().equals(name) || peer.name().toString().equals(name))
                .toList();
    }

    /** Whether the mesh has a route to a peer; true for this peer. */
    public boolean isReachable(PeerName peer) {
        return peer.equals(self) || view.get().routes().unicastAll(peer).isPresent();
    }

    /**
     * Sends a request to one peer, which may be this one.
     *
     * @param arguments a parsed JSON object of at most a few kilobytes
     * @param maxWait the timeout, at most a minute
     * @return a future that never fails: errors are reported in the result's outcome
     */
    public CompletableFuture<RpcResult> request(PeerName peer, String kind, JsonField arguments, Duration maxWait) {
        return request(peer, kind, arguments, maxWait, /* isBudgeted= */ true);
    }

    /** Like {@link #request}, but exempt from the limit on all responses. The caller must not hold many results at once. */
    public CompletableFuture<RpcResult> requestSingle(
            PeerName peer, String kind, JsonField arguments, Duration maxWait) {
        return request(peer, kind, arguments, maxWait, /* isBudgeted= */ false);
    }

    private CompletableFuture<RpcResult> request(
            PeerName peer, String kind, JsonField arguments, Duration maxWait, boolean isBudgeted) {
        Optional<PeerId> known =
                view.get().topology().peer(peer).map(PeerDescription::summary).map(it -> it.id());
        PeerId id = known.orElseGet(() -> new PeerId(peer, ""));
        Duration timeout = bounded(maxWait);
        RpcMessage.Request request = new RpcMessage.Request(kind, timeout.toMillis(), arguments);
        if (peer.equals(self)) {
            return dispatcher
                    .dispatch(self, request)
                    .handle((answer, failure) -> failure == null
                            ? RpcResult.answered(id, JsonWriter.compact(answer))
                            : RpcResult.failed(id, Outcome.REFUSED, reason(failure)));
        }
        if (known.isEmpty() || !isReachable(peer)) {
            return CompletableFuture.completedFuture(
                    RpcResult.failed(id, Outcome.UNABLE, "it is not connected to the mesh"));
        }
        if (!fastdpPeers.get().contains(peer)) {
            return CompletableFuture.completedFuture(RpcResult.failed(
                    id,
                    Outcome.UNABLE,
                    Detail.WEAVE_NET,
                    "it runs Weave Net's router, which does not support this request"));
        }
        return send(new PendingRequest(id, isBudgeted), request, timeout);
    }

    private CompletableFuture<RpcResult> send(PendingRequest pending, RpcMessage.Request request, Duration timeout) {
        long requestId = requestIds.nextLong();
        PeerId peer = pending.peer;
        pendingRequests.put(requestId, pending);
        channel.unicast(
                peer.name(),
                RpcMessage.of(RpcMessage.Type.REQUEST, requestId, request).encode());
        return pending.result
                .copy()
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(expired -> late(peer, pending, timeout))
                .whenComplete((answer, failure) -> pendingRequests.remove(requestId));
    }

    private static RpcResult late(PeerId peer, PendingRequest pending, Duration timeout) {
        String time = "no response within " + timeout.toMillis() / 1000.0 + " s";
        return pending.acknowledged
                ? RpcResult.failed(peer, Outcome.LATE, time + ": it is busy")
                : RpcResult.failed(
                        peer,
                        Outcome.LATE,
                        Detail.UNACKNOWLEDGED,
                        time + ": it is cut off, its agent hangs, or it or a relay is busy");
    }

    static Duration bounded(Duration maxWait) {
        return maxWait.isNegative() || maxWait.isZero() || maxWait.compareTo(MAX_TIMEOUT) > 0 ? MAX_TIMEOUT : maxWait;
    }

    private static String reason(Throwable failure) {
        Throwable cause = Futures.cause(failure);
        return cause instanceof TimeoutException ? "the request timed out" : String.valueOf(cause.getMessage());
    }

    private static Duration now() {
        return Duration.ofNanos(System.nanoTime());
    }

    @Override
    public void close() {
        dispatcher.close();
        reader.shutdownNow();
    }

    /**
     * Receives the channel's messages. Malformed ones are ignored, because the neighbour may only have relayed them.
     */
    private final class Receiver implements UnicastGossiper {
        private final RateLimit limit = new RateLimit(BURST, REFILL, now());
        private final RateLimit burstLimit = new RateLimit(RpcDispatcher.MAX_BURST, Duration.ofMillis(1), now());

        @Override
        public void onUnicast(PeerName source, byte[] payload) {
            // This node's own requests have more rights, and never pass the mesh.
            if (source.equals(self)) {
                LOG.debug("Ignored a message on channel {} that claims to come from this node", CHANNEL);
                return;
            }
            try {
                RpcMessage message = RpcMessage.decode(payload);
                if (message.type() == RpcMessage.Type.REQUEST) {
                    onRequest(source, message);
                } else {
                    Optional.ofNullable(pendingRequests.get(message.requestId()))
                            .filter(pending -> pending.peer.name().equals(source))
                            .ifPresent(pending -> onReply(pending, message));
                }
            } catch (MalformedMessageException e) {
                LOG.debug("Ignored a message from {} on channel {}: {}", source, CHANNEL, e.getMessage());
            }
        }

        private void onRequest(PeerName requester, RpcMessage message) throws MalformedMessageException {
            RpcMessage.Request request = message.content().asLenient(RpcMessage.Request.class);
            if (!(dispatcher.comesInBursts(request) ? burstLimit : limit)
                    .acquire(now())
                    .isZero()) {
                LOG.debug("Ignored a request from {}: rate limit exceeded", requester);
                return;
            }
            long requestId = message.requestId();
            channel.unicast(
                    requester,
                    RpcMessage.of(RpcMessage.Type.ACK, requestId, Map.of()).encode());
            var _ = dispatcher
                    .dispatch(requester, request)
                    .handle((answer, failure) -> failure == null
                            ? RpcMessage.response(requestId, answer)
                            : RpcMessage.refusal(requestId, reason(failure)))
                    .thenAccept(reply -> channel.unicast(requester, reply.encode()));
        }

        private void onReply(PendingRequest pending, RpcMessage message) {
            pending.acknowledged = true;
            if (message.type() != RpcMessage.Type.ACK) {
                pendingRequests.remove(message.requestId()); // ignores duplicate responses
                // A stopping agent closes the mesh after this object.
                Threads.executeOrDrop(reader, () -> pending.result.complete(toResult(pending, message)));
            }
        }

        private RpcResult toResult(PendingRequest pending, RpcMessage message) {
            PeerId peer = pending.peer;
            try {
                if (message.type() == RpcMessage.Type.REFUSAL) {
                    RpcMessage.Refusal refusal = message.content().asLenient(RpcMessage.Refusal.class);
                    return RpcResult.failed(peer, Outcome.REFUSED, refusal.reason());
                }
                String text = message.json();
                return !pending.isBudgeted || budget.allows(text.length(), now())
                        ? RpcResult.answered(peer, text)
                        : RpcResult.failed(peer, Outcome.REFUSED, "the responses of all nodes exceed the memory limit");
            } catch (MalformedMessageException e) {
                return RpcResult.failed(peer, Outcome.REFUSED, "its response is malformed: " + e.getMessage());
            }
        }
    }

    /**
     * Limits the total size of responses per time window, so that forged peers cannot exhaust memory. Not thread-safe.
     */
    static final class ResponseBudget {
        private static final Duration WINDOW = Duration.ofSeconds(10);
        private static final int MAX_BYTES = 4 << 20;

        private Duration windowStart = Duration.ZERO;
        private long bytes;

        /**
         * Counts a response, and returns whether it is within the limit.
         *
         * @param size in bytes
         * @param now monotonic time
         */
        boolean allows(int size, Duration now) {
            if (now.minus(windowStart).compareTo(WINDOW) > 0) {
                windowStart = now;
                bytes = 0;
            }
            bytes += size;
            return bytes <= MAX_BYTES;
        }
    }
}
