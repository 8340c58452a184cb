package io.fastdp.tests.bench.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.math.Quantiles;
import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import io.fastdp.tests.lab.traffic.IperfReport;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Measures how much {@code fastdp drops} slows small UDP packets down while it watches them on both nodes. */
@OnKernel(LabKernel.ANY)
class DropsBench {
    private static final int ROUNDS = 7;

    @Test
    void smallDatagrams() {
        // The other node watches only with a password. Encryption would hide the cost that is measured.
        try (Lab lab = Lab.open()) {
            List<Node> nodes = List.of(lab.node(1), lab.node(2));
            List<Agent> agents = nodes.stream()
                    .map(node -> node.launch(
                            nodes, SharedPair.PASSWORD, "--trusted-subnets=172.17.0.0/16", "--host-rules=auto"))
                    .toList();
            agents.forEach(agent -> agent.awaitEstablished("fastdp", 1));
            TestPod client = nodes.get(0).pod("client");
            TestPod server = nodes.get(1).pod("server");
            client.awaitTcp(server, agents.get(0)::log);
            double[] slowdowns = new double[ROUNDS];
            for (int round = 0; round < ROUNDS; round++) {
                double alone = rate(client, server, 5);
                RunningCommand drops = nodes.get(0)
                        .start("drops", Environment.program().toString(), "drops", "client", server.address());
                Await.until(
                        "the watch",
                        Lab.COMMAND_LIMIT,
                        drops::tail,
                        () -> drops.errors().contains("watching"));
                slowdowns[round] = 100 * (1 - rate(client, server, 9) / alone);
                assertThat(drops.await(Lab.COMMAND_LIMIT).output())
                        .contains("only a sample")
                        .doesNotContain("the side of");
            }
            System.out.println("slowdowns in percent: " + Arrays.toString(slowdowns));
            Figures.record(
                    Subject.CLUSTER,
                    "slowdown of 64-byte UDP while fastdp drops runs, median",
                    Quantiles.median().compute(slowdowns),
                    "%",
                    Goal.atMost(15));
        }
    }

    private static double rate(TestPod client, TestPod server, int seconds) {
        return IperfReport.parse(client.startIperf(server, seconds, "-u", "-b", "0", "-l", "64")
                        .await(Lab.COMMAND_LIMIT))
                .bitsPerSecond();
    }
}
