package io.fastdp.flows.feature;

import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.feature.cli.CommandOption;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.flows.cli.HistorySource;
import io.fastdp.flows.history.NodeHistory;
import io.fastdp.flows.report.ClusterHistory;
import io.fastdp.flows.report.HistoryCheck;
import io.fastdp.flows.report.NodeExport;
import io.fastdp.flows.report.PolicySuggestion;
import io.fastdp.flows.report.RowJudge;
import io.fastdp.policy.explain.PolicyQueries;
import io.fastdp.policy.explain.PolicyReport;
import io.fastdp.policy.feature.ConnectionHistory;
import io.fastdp.policy.model.Policy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Gives {@code fastdp policy} the flow history. Stateless. */
public final class RecordedConnections implements ConnectionHistory {
    @Override
    public List<CommandOption> options() {
        return List.of(HistorySource.SINCE, HistorySource.FILE);
    }

    @Override
    public Selection select(Call call) throws UsageException, IOException {
        HistorySource source = source(call);
        Instant since = source.since();
        if (call.options().option(HistorySource.FILE).isPresent()) {
            List<NodeExport> exported = source.read(List.of());
            return namespaces -> Optional.of(rows(exported, since, namespaces));
        }
        return namespaces -> {
            List<NodeExport> nodes = source.readIfAvailable(namespaces);
            return nodes.isEmpty() ? Optional.empty() : Optional.of(rows(nodes, since, namespaces));
        };
    }

    private static Rows rows(List<NodeExport> nodes, Instant since, List<String> namespaces) {
        return (agent, answer, isJson) -> nodes.isEmpty()
                ? answer
                : HistoryCheck.of(ClusterHistory.merge(nodes, since), namespaces, rows -> cuts(agent, rows))
                        .joinedWith(answer, isJson);
    }

    private static RowJudge.Cuts cuts(Agent agent, NodeHistory rows) throws IOException {
        String answer = agent.judge(Base64.getUrlEncoder().encodeToString(rows.encode()));
        JsonField json = JsonField.parse(answer.getBytes(StandardCharsets.UTF_8));
        if (!json.has("cuts")) {
            throw new IOException("the agent has not judged the flow history");
        }
        return json.asLenient(RowJudge.Cuts.class);
    }

    @Override
    public String suggest(Call call, String namespace) throws UsageException, IOException {
        HistorySource source = source(call);
        Instant since = source.since();
        return PolicySuggestion.of(ClusterHistory.merge(source.read(List.of(namespace)), since), namespace);
    }

    private static HistorySource source(Call call) {
        return new HistorySource(call.agent(), call.options(), call.standardInput(), call.console());
    }

    @Override
    public CompletionStage<PolicyReport> judge(PolicyQueries queries, List<Policy> changed, String encodedRows)
            throws IOException {
        NodeHistory rows = NodeHistory.decode(Base64.getUrlDecoder().decode(encodedRows), RowJudge.MAX_INFLATED_BYTES);
        return RowJudge.judge(queries, changed, rows)
                .thenApply(cuts -> new PolicyReport(JsonWriter.compact(cuts), cuts));
    }
}
