package io.fastdp.tests.bench.scale;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.math.Quantiles;
import io.fastdp.tests.bench.CommandCost;
import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.MeasuresMemory;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compares the start, {@code fastdp status} and a policy change with those of the latest release, in alternating turns. */
@OnKernel(LabKernel.ANY)
@MeasuresMemory
@Needs(Need.LATEST_RELEASE)
class ReleaseCostBench {
    private static final int STARTS = 15;
    private static final int POLICY_ROUNDS = 3;
    private static final int PODS = 10_000;
    private static final int WORKLOADS = 100;
    private static final int CHANGES = 100;
    private static final Duration BETWEEN_CHANGES = Duration.ofMillis(200);

    private final Path release = Releases.program(Need.LATEST_RELEASE);

    private record Start(double cpuSeconds, double statusMillis) {}

    @Test
    void startAndStatus() {
        List<Double> cpuRatios = new ArrayList<>();
        List<Double> statusDifferences = new ArrayList<>();
        try (Lab lab = Lab.open()) {
            List<Node> nodes = List.of(lab.node(1), lab.node(2));
            Agent.launch(Environment.program(), nodes.get(1), nodes, "--no-openvswitch");
            for (int round = 0; round < STARTS; round++) {
                Start before = start(release, nodes);
                Start now = start(Environment.program(), nodes);
                cpuRatios.add(now.cpuSeconds() / before.cpuSeconds());
                statusDifferences.add(now.statusMillis() - before.statusMillis());
            }
        }
        record("CPU time of the start until a peer is connected", cpuRatios);
        Figures.record(
                Subject.AGENT,
                "time of fastdp status, minus that of the latest release",
                Quantiles.median().compute(statusDifferences),
                "ms",
                Goal.atMost(70));
    }

    private static Start start(Path program, List<Node> nodes) {
        Agent agent = Agent.launch(program, nodes.get(0), nodes, "--no-openvswitch");
        // By its log, because requests would take CPU time of the agent.
        Await.until(
                "the connection",
                Lab.COMMAND_LIMIT,
                agent::log,
                () -> agent.log().contains("connection fully established"));
        double cpuSeconds = CommandCost.cpuSeconds(agent);
        agent.awaitEstablished("fastdp", 1);
        long begin = System.nanoTime();
        nodes.get(0).run(program.toString(), "status").orFail();
        double statusMillis = (System.nanoTime() - begin) / 1e6;
        agent.stop();
        return new Start(cpuSeconds, statusMillis);
    }

    @Test
    void policyChange() throws IOException {
        List<Double> ratios = new ArrayList<>();
        for (int round = 0; round < POLICY_ROUNDS; round++) {
            double before = cpuSecondsOfChanges(release);
            ratios.add(cpuSecondsOfChanges(Environment.program()) / before);
        }
        record("CPU time of a policy change among 10,000 pods", ratios);
    }

    /** Each change admits another workload of 100 pods to a pod of this node. */
    private static double cpuSecondsOfChanges(Path program) throws IOException {
        try (KubernetesNode cluster = new KubernetesNode()) {
            for (int pod = 0; pod < PODS; pod++) {
                cluster.api().put("pods", KubernetesNode.object("""
                        {'metadata':{'namespace':'shop','name':'pod%d','labels':{'app':'service%d'}},
                         'spec':{'nodeName':'worker'},'status':{'phase':'Running','podIPs':[{'ip':'10.45.%d.%d'}]}}""".formatted(
                                pod, pod % WORKLOADS, pod / 250, pod % 250 + 1)));
            }
            cluster.allow("db", "nobody");
            Agent agent = cluster.launch(program);
            cluster.awaitEnforced();
            TestPod db = cluster.run("db-0");
            TestPod web = cluster.run("web-0");
            change(cluster);

            double before = CommandCost.cpuSeconds(agent);
            change(cluster);
            double taken = CommandCost.cpuSeconds(agent) - before;

            assertThat(web.reaches(db)).isFalse();
            cluster.allow("db", "web");
            web.awaitPing(db, agent::log);
            return taken;
        }
    }

    private static void change(KubernetesNode cluster) {
        for (int change = 0; change < CHANGES; change++) {
            cluster.allow("db", "service" + change % WORKLOADS);
            Await.pause(BETWEEN_CHANGES);
        }
    }

    private static void record(String what, List<Double> ratios) {
        Figures.record(
                Subject.AGENT,
                what + ", relative to the latest release",
                100 * Quantiles.median().compute(ratios),
                "%",
                Goal.atMost(110));
    }
}
