package io.fastdp.tests.bench.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.bench.CommandCost;
import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Measures the run time of {@code fastdp nodes} and other commands among many nodes, including the start of the program. */
class NodeListBench {
    private static final int RUNS = 5;

    @Test
    void threeNodesOfWhichOneIsDead() {
        try (Lab lab = Lab.open()) {
            List<Node> nodes = List.of(lab.node(1), lab.node(2), lab.node(3));
            List<Agent> agents = nodes.stream().map(node -> node.launch(nodes)).toList();
            agents.forEach(agent -> agent.awaitEstablished("fastdp", 2));
            Node asking = nodes.get(0);
            measure(asking, 3, 1, "3 nodes", Optional.empty());

            lab.unplug(nodes.get(2));
            agents.get(2).kill();
            lab.remove(nodes.get(2));
            measure(asking, 2, 1, "3 nodes, just after one has lost power", Optional.empty());
            Await.until(
                    "absent node",
                    Lab.COMMAND_LIMIT.multipliedBy(3),
                    agents.get(0)::connections,
                    () -> asking.program("nodes").output().contains(" absent "));
            measure(asking, 2, RUNS, "3 nodes, of which one is dead", Optional.of(Goal.atMost(1)));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {100, AgentAmongPeers.LARGE})
    void simulatedNodes(int size) {
        AgentAmongPeers cluster = new AgentAmongPeers(AgentAmongPeers.Variant.VXLAN, size, 1);
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Agent agent = cluster.launch(node);
            SimulatedPeers others = lab.node(2)
                    .inside(() -> new SimulatedPeers(
                            node, cluster.nodes(), cluster.pods(), Optional.of(AgentAmongPeers.IPV6)));
            try (others) {
                cluster.awaitPods(agent);
                String among = size + " simulated nodes";
                measure(node, size, RUNS, among, Optional.of(Goal.atMost(3)));
                for (String command : List.of("status", "events", "doctor")) {
                    CommandResult result = IntStream.range(0, RUNS)
                            .mapToObj(run -> CommandCost.of(node, agent, command))
                            .sorted(Comparator.comparingDouble(CommandCost::seconds))
                            .toList()
                            .get(RUNS / 2)
                            .record(Subject.CLUSTER, "fastdp " + command + " among " + among, Goal.atMost(3.2));
                    assertThat(result.output()).as(result.errors()).isNotEmpty();
                    assertThat(result.errors()).doesNotContain("not seen: node-", "not seen: other nodes");
                }
            }
        }
    }

    /** Records the slowest run. Each must show all nodes that are up. */
    private static void measure(Node node, int up, int runs, String among, Optional<Goal> goal) {
        double slowest = 0;
        for (int run = 0; run < runs; run++) {
            long start = System.nanoTime();
            CommandResult result = node.program("nodes");
            slowest = Math.max(slowest, (System.nanoTime() - start) / 1e9);
            assertThat(result.output()
                            .lines()
                            .filter(line -> line.matches("\\S+ +\\S+ +up .*"))
                            .count())
                    .as(result::toString)
                    .isEqualTo(up);
        }
        String what = "fastdp nodes among " + among;
        if (goal.isPresent()) {
            Figures.record(Subject.CLUSTER, what, slowest, "s", goal.get());
        } else {
            Figures.record(Subject.CLUSTER, what, slowest, "s");
        }
    }
}
