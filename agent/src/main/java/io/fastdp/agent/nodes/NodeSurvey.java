package io.fastdp.agent.nodes;

import com.google.common.collect.Maps;
import io.fastdp.agent.status.AgentControl;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonFieldException;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.diagnostics.rpc.RpcResult;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Asks all members for their {@link NodeSummary}, and makes the {@link NodeTable}. Callers share the round of requests that is
 * under way, so any number of them cause one request at a time on each node. Thread-safe; no method blocks.
 */
public final class NodeSurvey {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** The responses are parsed one at a time. */
    private static final Duration TIMEOUT_PER_NODE = Duration.ofMillis(2);

    /** For a neighbour whose heartbeats have stopped. */
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(500);

    private final AgentControl agent;
    private final Map<String, String> settings;
    private CompletableFuture<NodeTable> round = CompletableFuture.completedFuture(NodeTable.EMPTY);

    /** The settings are the flags that all members must share. */
    public NodeSurvey(AgentControl agent, Map<String, String> settings) {
        this.agent = agent;
        this.settings = settings;
    }

    public NodeSummary summary() {
        AgentStatus status = agent.status();
        return NodeSummary.of(
                status,
                agent.containers().size(),
                settings,
                Roster.of(agent, status).absentAddresses());
    }

    /** The table is empty while the agent is starting. */
    public synchronized CompletionStage<NodeTable> table() {
        if (round.isDone()) {
            round = agent.peerRpc().map(this::ask).orElseGet(() -> CompletableFuture.completedFuture(NodeTable.EMPTY));
        }
        return round.copy();
    }

    private CompletableFuture<NodeTable> ask(PeerRpc rpc) {
        Set<String> silent = agent.status().router().connections().stream()
                .filter(each -> !each.isEstablished())
                .flatMap(each -> each.peer().stream())
                .map(ConnectionReport.Peer::name)
                .collect(Collectors.toSet());
        List<PeerId> others = rpc.others();
        Duration timeout = TIMEOUT.plus(TIMEOUT_PER_NODE.multipliedBy(others.size()));
        JsonField arguments = NodeSummary.KIND.arguments(new RpcKind.Empty());
        Map<PeerName, CompletableFuture<NodeTableBuilder.Answer>> requests = new HashMap<>();
        for (PeerId peer : others) {
            Duration limit = silent.contains(peer.name().toString()) ? SHORT_TIMEOUT : timeout;
            requests.put(
                    peer.name(),
                    rpc.request(peer.name(), NodeSummary.KIND.name(), arguments, limit)
                            .thenApply(NodeSurvey::read));
        }
        return CompletableFuture.allOf(requests.values().toArray(CompletableFuture[]::new))
                .thenApply(all -> {
                    Map<PeerName, NodeTableBuilder.Answer> answers =
                            new HashMap<>(Maps.transformValues(requests, CompletableFuture::join));
                    answers.put(rpc.self(), new NodeTableBuilder.Answer(Optional.of(summary()), ""));
                    AgentStatus status = agent.status();
                    return NodeTableBuilder.build(Roster.of(agent, status), status, answers);
                });
    }

    private static NodeTableBuilder.Answer read(RpcResult result) {
        try {
            NodeSummary summary = result.answerOrThrow(NodeSummary.KIND);
            return new NodeTableBuilder.Answer(Optional.of(summary), "");
        } catch (IOException e) {
            return new NodeTableBuilder.Answer(Optional.empty(), String.valueOf(e.getMessage()));
        } catch (JsonFieldException e) {
            return new NodeTableBuilder.Answer(Optional.empty(), "its response is malformed: " + e.getMessage());
        }
    }
}
