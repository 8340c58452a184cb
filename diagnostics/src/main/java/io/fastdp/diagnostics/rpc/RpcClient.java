package io.fastdp.diagnostics.rpc;

import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Sends a command's requests to the agents of any nodes, through the local agent. Blocks. */
@FunctionalInterface
public interface RpcClient {
    /** Selects all nodes, including this one. */
    List<String> ALL = List.of("*");

    /** Transports what {@link #request} has encoded. */
    List<RpcResult.Entry> send(String kind, JsonField arguments, List<String> nodes, Duration within)
            throws IOException;

    /**
     * Sends a request to several nodes in parallel.
     *
     * @param nodes peer names or nicknames, an empty list for all other nodes, or {@link #ALL}
     * @param within the timeout for their responses
     * @return one reply for each node that was asked
     * @throws IOException if the local agent does not respond or a nickname is unknown, with a message for the operator
     */
    default <Q extends JsonRecord, R extends JsonRecord> List<RpcReply<R>> request(
            RpcKind<Q, R> kind, Q request, List<String> nodes, Duration within) throws IOException {
        return send(kind.name(), kind.arguments(request), nodes, within).stream()
                .map(entry -> entry.replyTo(kind))
                .toList();
    }

    /** Like {@link #request}, for one node. */
    default <Q extends JsonRecord, R extends JsonRecord> RpcReply<R> requestOne(
            RpcKind<Q, R> kind, Q request, String node, Duration within) throws IOException {
        return request(kind, request, List.of(node), within).stream()
                .findFirst()
                .orElseThrow(() -> new IOException("the local agent did not send the request to " + node));
    }
}
