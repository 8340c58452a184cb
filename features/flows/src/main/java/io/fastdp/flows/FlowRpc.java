package io.fastdp.flows;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.diagnostics.rpc.RpcChunks;
import io.fastdp.diagnostics.rpc.RpcHandler;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.diagnostics.rpc.RpcResult;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.history.NodeHistory;
import io.fastdp.flows.naming.LocalLeases;
import io.fastdp.mesh.peer.PeerName;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Serves a node's history to commands, in {@link RpcChunks}. Thread-safe. */
public final class FlowRpc implements RpcHandler<FlowRpc.Request, FlowRpc.Part> {
    public static final RpcKind<Request, Part> KIND =
            RpcKind.of("flows", RpcKind.Access.WITH_PASSWORD, Request.class, Part.class);

    /** The reason with which an agent that records no flows refuses the request. */
    public static final String OFF = "it records no flows: start its agent with --flows (FLOWS=1)";

    private static final int MAX_COPIES = 8;
    private static final Duration LEASES_TIMEOUT = Duration.ofSeconds(10);

    private final Supplier<NodeHistory> history;
    private final boolean hasPassword;
    private final Cache<String, byte[]> copies = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumSize(MAX_COPIES)
            .build();

    /**
     * With an empty id, asks the node to copy the rows that involve any of the namespaces, or all rows if there are no
     * namespaces. With the id of such a copy, asks for its chunk at an offset.
     *
     * @param maxAge limits the copy to the rows that had a connection within this many seconds
     */
    public record Request(List<String> namespaces, String id, int offset, Optional<Long> maxAge)
            implements JsonRecord {}

    /**
     * A chunk of a copy in Base64, with the copy's id and total size. The response to the first request has no data,
     * because all nodes answer that request at the same time.
     */
    public record Part(String id, int size, boolean hasPassword, String data) implements JsonRecord {}

    public FlowRpc(Supplier<NodeHistory> history, boolean hasPassword) {
        this.history = history;
        this.hasPassword = hasPassword;
    }

    @Override
    public Part handle(PeerName requester, Request request) throws IOException {
        if (request.id().isEmpty()) {
            return prepare(Set.copyOf(request.namespaces()), request.maxAge());
        }
        byte[] copy = copies.getIfPresent(request.id());
        if (copy == null || request.offset() >= copy.length) {
            throw new IOException("its agent has restarted, or serves too many commands at once; try again");
        }
        if (RpcChunks.isLast(request.offset(), copy.length)) {
            copies.invalidate(request.id());
        }
        var rest = new ByteArrayInputStream(copy, request.offset(), copy.length - request.offset());
        return new Part(request.id(), copy.length, hasPassword, RpcChunks.encode(rest));
    }

    /** Multicast is always included, because its receivers are not known. */
    private Part prepare(Set<String> namespaces, Optional<Long> maxAge) {
        long oldest =
                maxAge.map(seconds -> Instant.now().getEpochSecond() - seconds).orElse(0L);
        NodeHistory all = history.get();
        List<FlowRow> rows = all.rows().stream()
                .filter(row -> row.tally().last() >= oldest)
                .filter(row -> namespaces.isEmpty()
                        || row.flow()
                                .hasEnd(end ->
                                        end.kind() == FlowEnd.Kind.GROUP || namespaces.contains(end.namespace())))
                .toList();
        byte[] copy = new NodeHistory(all.header(), all.workloads(), all.running(), rows).encode();
        String id = UUID.randomUUID().toString();
        copies.put(id, copy);
        return new Part(id, copy.length, hasPassword, "");
    }

    static CompletableFuture<Optional<LocalLeases.Changes>> askForLeases(
            PeerRpc rpc, PeerName node, LocalLeases.Request request) {
        return rpc.requestSingle(node, LocalLeases.KIND.name(), LocalLeases.KIND.arguments(request), LEASES_TIMEOUT)
                .thenApply(result -> {
                    try {
                        return result.outcome() == RpcResult.Outcome.REFUSED
                                ? Optional.empty()
                                : Optional.of(result.answerOrThrow(LocalLeases.KIND));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }
}
