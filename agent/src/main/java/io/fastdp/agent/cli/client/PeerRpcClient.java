package io.fastdp.agent.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fastdp.base.json.Json;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.diagnostics.rpc.RpcResult.Detail;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The command line's client for peer RPC: it sends diagnostic requests to the agents of other nodes, through the local
 * agent. Stateless.
 */
public final class PeerRpcClient {
    /** Selects all nodes, including this one. */
    public static final List<String> ALL = List.of("*");

    private static final int NOT_FOUND = 404;
    /** Added to the timeout for the round trip between this command and the local agent. */
    private static final Duration MARGIN = Duration.ofMillis(500);

    private final AgentClient agent;

    public PeerRpcClient(AgentClient agent) {
        this.agent = agent;
    }

    /**
     * One node's response.
     *
     * @param node the node's nickname, or its peer name if it has none; safe to print
     * @param peer its peer name
     * @param refusal the one-line reason why there is no result; empty if there is one
     * @param detail what the lack of a result says about the node's program
     * @param answer the result; its strings come from the other node and must be escaped before printing
     */
    public record Reply(String node, String peer, Optional<String> refusal, Detail detail, Map<String, Object> answer) {
        private static Reply of(Map<String, Object> fields) {
            String nickName = Json.text(fields, "node");
            String name = nickName.isBlank() ? Json.text(fields, "peer") : nickName;
            boolean answered = Json.text(fields, "outcome").equals("answered");
            return new Reply(
                    LogMessageFormatter.singleLine(name),
                    LogMessageFormatter.singleLine(Json.text(fields, "peer")),
                    answered
                            ? Optional.empty()
                            : Optional.of(LogMessageFormatter.singleLine(Json.text(fields, "reason"))),
                    Arrays.stream(Detail.values())
                            .filter(detail -> detail.name().equalsIgnoreCase(Json.text(fields, "detail")))
                            .findFirst()
                            .orElse(Detail.NONE),
                    Json.object(fields, "answer"));
        }
    }

    /**
     * Sends a request to one node.
     *
     * @param node name or nickname
     * @throws IOException as {@link #request}
     */
    public Reply requestOne(String kind, Map<String, Object> arguments, String node, Duration within)
            throws IOException {
        return request(kind, arguments, List.of(node), within).stream()
                .findFirst()
                .orElseThrow(() -> new IOException("the local agent did not send the request to " + node));
    }

    /**
     * Sends a request to several nodes in parallel.
     *
     * @param nodes peer names or nicknames, an empty list for all other nodes, or {@link #ALL}
     * @param within the timeout for their responses
     * @return one reply for each node that was asked
     * @throws IOException if the local agent does not respond or a nickname is unknown, with a message for the operator
     */
    public List<Reply> request(String kind, Map<String, Object> arguments, List<String> nodes, Duration within)
            throws IOException {
        Map<String, List<String>> form = new HashMap<>();
        form.put("kind", List.of(kind));
        form.put("arguments", List.of(new String(Json.write(arguments), UTF_8)));
        form.put("within", List.of(String.valueOf(within.toMillis())));
        form.put("node", nodes);
        Duration all = within.plus(MARGIN);
        AgentClient.Reply reply = agent.post("/ask", form, new ResponseTimeout(Optional.of(all), all, () -> {}));
        if (reply.status() == NOT_FOUND) {
            throw new IOException("the running agent is too old to query other nodes: restart it");
        }
        if (!reply.isSuccess()) {
            throw new IOException(reply.body().strip());
        }
        return Json.objects(Json.read(reply.body().getBytes(UTF_8)), "answers").stream()
                .map(Reply::of)
                .toList();
    }
}
