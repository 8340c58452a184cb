package io.fastdp.agent.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fastdp.agent.status.AgentControl;
import io.fastdp.base.json.JsonField;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.diagnostics.rpc.RpcClient;
import io.fastdp.diagnostics.rpc.RpcResult;
import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.ApiResponse;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Handles {@code POST /ask}, which sends an RPC request to other nodes and returns their responses. Stateless; does not
 * block.
 *
 * <p>The parameters are {@code kind}, {@code arguments} (JSON), {@code within} (timeout in milliseconds) and {@code
 * node} (peer name or nickname, repeatable). Without {@code node} all other nodes are addressed; {@code *} includes
 * this one.
 */
final class PeerRpcHandler {
    static final String PATH = "/ask";

    /** Below the HTTP server's response timeout of one minute. */
    private static final Duration MAX_TIMEOUT = Duration.ofSeconds(50);

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(8);

    private PeerRpcHandler() {}

    static CompletionStage<ApiResponse> answer(AgentControl agent, ApiRequest request) {
        if (!request.posts()) {
            return completedFuture(ApiResponse.wrongMethod());
        }
        if (request.crossOrigin()) {
            return completedFuture(ApiResponse.refusedToWebPages());
        }
        Optional<PeerRpc> rpc = agent.peerRpc();
        if (rpc.isEmpty()) {
            return completedFuture(ApiResponse.starting());
        }
        try {
            return send(rpc.get(), request);
        } catch (IllegalArgumentException e) {
            return completedFuture(ApiResponse.error(400, String.valueOf(e.getMessage())));
        }
    }

    private static CompletionStage<ApiResponse> send(PeerRpc rpc, ApiRequest request) {
        String kind = request.first("kind").orElseThrow(() -> new IllegalArgumentException("\"kind\" is missing"));
        JsonField arguments = arguments(request);
        Duration timeout = request.first("within").map(PeerRpcHandler::time).orElse(DEFAULT_TIMEOUT);
        List<String> names = request.all("node");
        List<PeerName> peers = new ArrayList<>();
        if (names.isEmpty()) {
            rpc.others().forEach(peer -> peers.add(peer.name()));
        } else if (names.equals(RpcClient.ALL)) {
            rpc.all().forEach(peer -> peers.add(peer.name()));
        } else {
            names.forEach(name -> peers.add(named(rpc, name)));
        }
        List<CompletableFuture<RpcResult>> responses = peers.stream()
                .map(peer -> peers.size() == 1
                        ? rpc.requestSingle(peer, kind, arguments, timeout)
                        : rpc.request(peer, kind, arguments, timeout))
                .toList();
        return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .thenApply(all -> new ApiResponse(200, "application/json", json(responses)));
    }

    private static JsonField arguments(ApiRequest request) {
        try {
            return JsonField.parse(request.first("arguments").orElse("{}"));
        } catch (IOException e) {
            throw new IllegalArgumentException("\"arguments\" is not a JSON object: " + e.getMessage(), e);
        }
    }

    private static Duration time(String milliseconds) {
        if (!milliseconds.matches("\\d{1,5}")) {
            throw new IllegalArgumentException("\"within\" is not a number of milliseconds: " + milliseconds);
        }
        Duration given = Duration.ofMillis(Long.parseLong(milliseconds));
        return given.compareTo(MAX_TIMEOUT) > 0 ? MAX_TIMEOUT : given;
    }

    /** A peer name need not be in the mesh: a node that leaves during a command must not fail the others' requests. */
    private static PeerName named(PeerRpc rpc, String name) {
        List<PeerId> found = rpc.named(name);
        if (found.size() > 1) {
            throw new IllegalArgumentException(
                    found.size() + " nodes are called " + name + ": use one of their peer names "
                            + found.stream().map(it -> it.name().toString()).collect(Collectors.joining(", ")));
        }
        if (!found.isEmpty()) {
            return found.get(0).name();
        }
        try {
            return PeerName.parse(name);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "no node of the mesh is called " + name + ": 'fastdp status peers' lists them", e);
        }
    }

    private static String json(List<CompletableFuture<RpcResult>> responses) {
        return responses.stream()
                .map(CompletableFuture::join)
                .map(RpcResult::entryJson)
                .collect(Collectors.joining(",\n", "{\"answers\":[", "]}\n"));
    }
}
