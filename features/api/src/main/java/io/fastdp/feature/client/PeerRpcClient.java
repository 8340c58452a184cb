package io.fastdp.feature.client;

import io.fastdp.base.http.HttpReply;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.diagnostics.rpc.RpcClient;
import io.fastdp.diagnostics.rpc.RpcResult;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The command line's client for peer RPC: it sends diagnostic requests to the agents of other nodes, through the local
 * agent. Stateless.
 */
public record PeerRpcClient(AgentClient agent) implements RpcClient {

    /** Added to the timeout for the round trip between this command and the local agent. */
    private static final Duration MARGIN = Duration.ofMillis(500);

    private record Results(List<RpcResult.Entry> answers) implements JsonRecord {}

    @Override
    public List<RpcResult.Entry> send(String kind, JsonField arguments, List<String> nodes, Duration within)
            throws IOException {
        Map<String, List<String>> form = Map.of(
                "kind", List.of(kind),
                "arguments", List.of(JsonWriter.compact(arguments)),
                "within", List.of(String.valueOf(within.toMillis())),
                "node", nodes);

        HttpReply reply = agent.post("/ask", form, ResponseTimeout.of(within.plus(MARGIN)));
        if (!reply.isSuccess()) {
            throw new IOException(reply.body().strip());
        }
        return JsonField.parse(reply.body()).asLenient(Results.class).answers();
    }
}
