package io.fastdp.tests.bench.containers;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ObjectArrays;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.base.text.Plural;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.history.NodeHistory;
import io.fastdp.flows.history.RecordedFlow;
import io.fastdp.flows.history.Tally;
import io.fastdp.flows.report.NodeExport;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.explain.Port;
import io.fastdp.tests.bench.CommandCost;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Measures {@code policy suggest} and {@code policy check} with large histories, many policies and large files. */
@OnKernel(LabKernel.ANY)
class PolicySuggestionBench {
    private static final int ROWS_PER_WORKLOAD = 6;
    private static final List<String> COMPONENTS = List.of("server", "worker", "database");

    /** Its selectors have a label that many workloads share, as those of Helm charts do. */
    private static final String POLICY = """
            ---
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata:
              name: %s
              namespace: %s
            spec:
              podSelector:
                matchLabels:
                  app.kubernetes.io/component: %s
                  app.kubernetes.io/name: %1$s
              ingress:
                - from:
                    - namespaceSelector: {}
                      podSelector:
                        matchLabels:
                          team: team%d
                  ports:
                    - protocol: TCP
                      port: %d
            """;

    @ParameterizedTest
    @ValueSource(ints = {30, 300, 3000})
    void suggestAndCheck(int workloads) throws IOException {
        try (KubernetesNode node = new KubernetesNode()) {
            node.launch("FLOWS=1").awaitReady();
            String history = history(node, workloads(workloads, 1), workloads * ROWS_PER_WORKLOAD);
            String size = ", " + workloads + " workloads";

            String manifest =
                    timed(node, size, 2, "suggest", "shop0", history).orFail().output();
            CommandResult verdict = timed(node, size, 5, "check", file(node, manifest), history);

            assertThat(verdict.orFail().output())
                    .contains("flows in the history")
                    .endsWith("Verdict: allowed\n");
        }
    }

    /** Each workload has a policy, which blocks most of its recorded connections. */
    @ParameterizedTest
    @CsvSource({"1000, 1", "10000, 1", "10000, 200"})
    void manyPolicies(int policies, int namespaces) throws IOException {
        try (KubernetesNode node = new KubernetesNode()) {
            node.launch("FLOWS=1").awaitReady();
            List<FlowEnd> ends = workloads(policies, namespaces);
            Random random = new Random(policies);
            String manifest = ends.stream()
                    .map(end -> POLICY.formatted(
                            end.name(),
                            end.namespace(),
                            end.labels().get("app.kubernetes.io/component"),
                            random.nextInt(20),
                            8000 + random.nextInt(4)))
                    .collect(Collectors.joining());
            String size = ", %d policies in %s, %d rows"
                    .formatted(policies, Plural.of(namespaces, "namespace"), 2 * policies);

            CommandResult verdict =
                    timed(node, size, 4.6, "check", file(node, manifest), history(node, ends, 2 * policies));

            assertThat(verdict.output())
                    .as(verdict.errors())
                    .contains("flows in the history")
                    .endsWith("Verdict: blocked\n");
        }
    }

    /** A policy follows a large ConfigMap. The command may refuse the file, but must then name the limit. */
    @Test
    void largeFiles() throws IOException {
        Map<String, String> contents = ImmutableMap.<String, String>builder()
                .put("one value of 4 MB", "  key: " + "x".repeat(4 << 20))
                .put("one block of 4 MB", "  key: |" + "\n    some words in a line of 32".repeat(1 << 17))
                .put("one comment of 4 MB", "  # " + "x".repeat(4 << 20))
                .put("15 MB of small values in a list", "  key:" + "\n  - 1".repeat(2_500_000))
                .put("15 MB of small values in a line", "  key: [" + "a, ".repeat(5_000_000) + "]")
                .put("15 MB of small documents", "---\napiVersion: v1\nkind: Pod\n".repeat(500_000))
                .buildOrThrow();
        try (KubernetesNode node = new KubernetesNode()) {
            node.launch().awaitReady();
            for (Map.Entry<String, String> each : contents.entrySet()) {
                String manifest = "apiVersion: v1\nkind: ConfigMap\ndata:\n" + each.getValue() + "\n"
                        + POLICY.formatted("web", "shop", "server", 1, 80);

                CommandResult result = timed(node, ", " + each.getKey(), 3, "check", file(node, manifest));

                assertThat(result.output() + result.errors()).containsPattern("^allowed: |(larger|more) than \\d");
            }
        }
    }

    private static CommandResult timed(KubernetesNode node, String size, double goal, String... arguments) {
        return CommandCost.of(node.node(), node.agent(), ObjectArrays.concat("policy", arguments))
                .record(Subject.POLICIES, "policy " + arguments[0] + size, Goal.atMost(goal));
    }

    private static String file(KubernetesNode node, String content) throws IOException {
        return Files.writeString(Files.createTempFile(node.lab().directory("flows"), "input", ""), content)
                .toString();
    }

    private static List<FlowEnd> workloads(int count, int namespaces) {
        Random random = new Random(count);
        return IntStream.range(0, count)
                .mapToObj(i -> FlowEnd.workload(
                                "shop" + i % namespaces,
                                "app" + i,
                                Map.of(
                                        "app.kubernetes.io/name",
                                        "app" + i,
                                        "app.kubernetes.io/component",
                                        COMPONENTS.get(random.nextInt(COMPONENTS.size())),
                                        "team",
                                        "team" + i % 20,
                                        "app.kubernetes.io/version",
                                        "1." + random.nextInt(50)),
                                List.of())
                        .with(new FlowEnd.Template("Deployment", List.of("pod-template-hash"), List.of())))
                .toList();
    }

    /** Exports random connections between the workloads, and returns the option that reads them. */
    private static String history(KubernetesNode node, List<FlowEnd> ends, int size) throws IOException {
        Random random = new Random(size);
        Instant now = Instant.now();
        List<FlowRow> rows = IntStream.range(0, size)
                .mapToObj(i -> new FlowRow(
                        new RecordedFlow(
                                ends.get(i % ends.size()),
                                ends.get(random.nextInt(ends.size())),
                                new Port(6, 8000 + random.nextInt(4))),
                        false,
                        FlowRow.SeenBy.BOTH,
                        Tally.of(1 + random.nextInt(1000), now, now)))
                .toList();
        var header = new NodeHistory.Header(now, now, List.of(IpPrefix.parse("10.32.0.0/12")), Map.of());
        byte[] encoded = new NodeHistory(header, ends, Set.copyOf(ends), rows).encode();
        var export =
                new NodeExport("node01", true, Optional.of(Base64.getEncoder().encodeToString(encoded)), "");
        return "--history=" + file(node, JsonWriter.compact(export));
    }
}
