package io.fastdp.tests.bench.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.JsonWriter;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.history.NodeHistory;
import io.fastdp.flows.history.RecordedFlow;
import io.fastdp.flows.history.Tally;
import io.fastdp.flows.report.NodeExport;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.explain.Port;
import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Measures {@code policy suggest} for one namespace with a random history, and {@code policy check} of its result. */
@OnKernel(LabKernel.ANY)
class PolicySuggestionBench {
    private static final int ROWS_PER_WORKLOAD = 6;

    @ParameterizedTest
    @ValueSource(ints = {30, 300, 3000})
    void suggestAndCheck(int workloads) throws IOException {
        try (KubernetesNode node = new KubernetesNode()) {
            node.launch("FLOWS=1").awaitReady();
            Path directory = node.lab().directory("flows");
            String history = "--history=" + Files.writeString(directory.resolve("export"), export(workloads));

            String manifest = timed(workloads, node.node(), "suggest", "shop", history);
            String verdict = timed(
                    workloads,
                    node.node(),
                    "check",
                    Files.writeString(directory.resolve("shop.yaml"), manifest).toString(),
                    history);

            assertThat(verdict).contains("flows in the history").endsWith("Verdict: allowed\n");
        }
    }

    private static String timed(int workloads, Node node, String command, String argument, String history) {
        long start = System.nanoTime();
        String output =
                node.fastdp("policy", command, argument, history).orFail().output();
        Figures.record(
                Subject.POLICIES,
                "policy " + command + ", " + workloads + " workloads",
                (System.nanoTime() - start) / 1e9,
                "s",
                Goal.atMost(5));
        return output;
    }

    private static String export(int workloads) {
        Random random = new Random(workloads);
        Instant now = Instant.now();
        List<FlowEnd> ends = IntStream.range(0, workloads)
                .mapToObj(i -> FlowEnd.workload(
                                "shop",
                                "app" + i,
                                Map.of(
                                        "app.kubernetes.io/name",
                                        "app" + i,
                                        "team",
                                        "team" + i % 20,
                                        "app.kubernetes.io/version",
                                        "1." + random.nextInt(50)),
                                List.of())
                        .with(new FlowEnd.Template("Deployment", List.of("pod-template-hash"), List.of())))
                .toList();
        List<FlowRow> rows = IntStream.range(0, workloads * ROWS_PER_WORKLOAD)
                .mapToObj(i -> new FlowRow(
                        new RecordedFlow(
                                ends.get(i % workloads),
                                ends.get(random.nextInt(workloads)),
                                new Port(6, 8000 + random.nextInt(4))),
                        false,
                        FlowRow.SeenBy.BOTH,
                        Tally.of(1 + random.nextInt(1000), now, now)))
                .toList();
        var header = new NodeHistory.Header(now, now, List.of(IpPrefix.parse("10.32.0.0/12")), Map.of());
        byte[] encoded = new NodeHistory(header, ends, Set.copyOf(ends), rows).encode();
        return JsonWriter.compact(
                new NodeExport("node01", true, Optional.of(Base64.getEncoder().encodeToString(encoded)), ""));
    }
}
