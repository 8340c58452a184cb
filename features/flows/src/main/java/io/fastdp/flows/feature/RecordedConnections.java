package io.fastdp.flows.feature;

import io.fastdp.base.concurrent.Futures;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.feature.cli.CommandOption;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.flows.check.HistoryCheck;
import io.fastdp.flows.check.PolicyLint;
import io.fastdp.flows.check.RowJudge;
import io.fastdp.flows.cli.HistorySource;
import io.fastdp.flows.history.NodeHistory;
import io.fastdp.flows.report.Cluster;
import io.fastdp.flows.report.ClusterHistory;
import io.fastdp.flows.report.NodeExport;
import io.fastdp.flows.suggest.PolicySuggestion;
import io.fastdp.flows.workload.WorkloadCatalog;
import io.fastdp.policy.explain.PolicyQueries;
import io.fastdp.policy.explain.PolicyReport;
import io.fastdp.policy.feature.ConnectionHistory;
import io.fastdp.policy.model.Policy;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;

/** Gives {@code fastdp policy} the flow history. Stateless. */
public final class RecordedConnections implements ConnectionHistory {
    private static final int MAX_REMARKS = 40;
    private static final CommandOption ADD = new CommandOption.Declared("--add WORKLOADS", """
            Also allow the connections from and to these workloads that were refused. Separate the names by commas.""");
    private static final CommandOption EXCLUDE = new CommandOption.Declared("--exclude WORKLOADS", """
            Allow nothing for these workloads.""");

    @Override
    public List<CommandOption> checkOptions() {
        return List.of(HistorySource.SINCE, HistorySource.FILE, HistorySource.API_SERVERS);
    }

    @Override
    public List<CommandOption> suggestOptions() {
        return List.of(ADD, EXCLUDE, HistorySource.SINCE, HistorySource.FILE, HistorySource.API_SERVERS);
    }

    @Override
    public Selection select(Call call) throws UsageException, IOException {
        HistorySource source = source(call);
        Instant since = source.since();
        Set<InetAddress> apiServers = source.apiServers(call.environment());
        boolean isExported = call.options().option(HistorySource.FILE).isPresent();
        List<NodeExport> exported = isExported ? source.read(List.of()) : List.of();
        // A large export takes about as long to merge as the policies take to parse.
        Optional<Future<Merged>> early = exported.isEmpty()
                ? Optional.empty()
                : Optional.of(Threads.submit("fastdp-history", () -> Merged.of(exported, since)));
        return (namespaces, policies) -> {
            List<NodeExport> nodes = isExported ? exported : source.readIfAvailable(namespaces);
            if (nodes.isEmpty()) {
                // An empty export means that another node judges the history.
                warn(
                        call,
                        new PolicyLint(new Cluster(Set.of(), apiServers, false), List.of(), Set.of()),
                        isExported ? List.of() : policies);
                return isExported ? Optional.of((agent, answer, verdict, isJson) -> answer) : Optional.empty();
            }
            Merged merged = early.isPresent()
                    ? Futures.await(early.get(), failure -> new IOException(Futures.message(failure.cause())))
                    : Merged.of(nodes, since);
            Cluster cluster = source.cluster("", apiServers);
            warn(call, new PolicyLint(cluster, merged.history().networks(), merged.changingLabels()), policies);
            return Optional.of((agent, answer, verdict, isJson) -> HistoryCheck.of(
                            merged.history(), merged.catalog(), cluster, namespaces, rows -> cuts(agent, rows))
                    .joinedWith(answer, verdict, isJson));
        };
    }

    private record Merged(
            ClusterHistory history, WorkloadCatalog catalog, Set<Map.Entry<String, String>> changingLabels) {
        static Merged of(List<NodeExport> nodes, Instant since) throws IOException {
            ClusterHistory history = ClusterHistory.merge(nodes, since);
            WorkloadCatalog catalog = history.catalog();
            return new Merged(history, catalog, catalog.changingLabels());
        }
    }

    private static void warn(Call call, PolicyLint lint, List<Policy> policies) {
        print(
                call,
                policies.stream()
                        .flatMap(each -> lint.warnings(each).stream())
                        .map("warning: "::concat)
                        .toList(),
                "");
    }

    private static void print(Call call, List<String> remarks, String whereMore) {
        remarks.stream()
                .limit(MAX_REMARKS)
                .forEach(each -> call.console().err().println("fastdp: " + LogMessageFormatter.singleLine(each)));
        if (remarks.size() > MAX_REMARKS) {
            call.console()
                    .err()
                    .println("fastdp: warning: and " + (remarks.size() - MAX_REMARKS) + " more" + whereMore);
        }
    }

    private static RowJudge.Cuts cuts(Agent agent, byte[] rows) throws IOException {
        String answer = agent.judge(Base64.getUrlEncoder().encodeToString(rows));
        JsonField json = JsonField.parse(answer);
        if (!json.has("cuts")) {
            throw new IOException("the agent has not judged the flow history");
        }
        return json.asLenient(RowJudge.Cuts.class);
    }

    @Override
    public String suggest(Call call, String namespace) throws UsageException, IOException {
        HistorySource source = source(call);
        Instant since = source.since();
        Set<InetAddress> apiServers = source.apiServers(call.environment());
        ClusterHistory history = ClusterHistory.merge(source.read(List.of(namespace)), since);
        PolicySuggestion.Result result = PolicySuggestion.of(
                history,
                source.cluster(namespace, apiServers),
                new PolicySuggestion.Request(namespace, source.list(ADD), source.list(EXCLUDE)));
        print(call, result.remarks(), ", which the file's comments have");
        return result.manifest();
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
