package io.fastdp.tests.bench.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Measures the run time of {@code fastdp verify} for ten nodes on one CPU, and whether it finds one blocked pair among
 * 45.
 */
class VerifyBench {
    private static final int NODES = 10;

    @Test
    void tenNodes() {
        try (Lab lab = Lab.open()) {
            List<Node> nodes = new ArrayList<>();
            List<Agent> agents = new ArrayList<>();
            for (int number = 1; number <= NODES; number++) {
                // One by one: together they would take each other's processor until connections time out.
                Agent agent = lab.node(number).launch(List.copyOf(nodes), Lab.ADMIT_NODES);
                agent.awaitEstablished("fastdp", nodes.size());
                nodes.add(lab.node(number));
                agents.add(agent);
            }
            String before = state(nodes, agents);
            measure(nodes.get(0), "fastdp verify on 10 nodes", "All 45 pairs of nodes reach each other.");

            block(nodes.get(3), agents.get(7));
            String fault = "fault: nothing from node08 arrives at node04; the reverse direction works\n";
            CommandResult blocked = measure(nodes.get(0), "fastdp verify on 10 nodes with a blocked pair", fault);

            assertThat(blocked.output()).containsOnlyOnce("fault: ");
            assertThat(state(nodes, agents)).isEqualTo(before);
        }
    }

    private static CommandResult measure(Node node, String what, String expected) {
        long start = System.nanoTime();
        CommandResult outcome = node.fastdp("verify");
        double seconds = (System.nanoTime() - start) / 1e9;
        assertThat(outcome.output()).as(outcome::toString).startsWith(expected);
        Figures.record(Subject.CLUSTER, what, seconds, "s", Goal.atMost(60));
        return outcome;
    }

    /** What a test could leave. */
    private static String state(List<Node> nodes, List<Agent> agents) {
        return agents.stream().map(Agent::addresses).collect(Collectors.joining())
                + nodes.stream().map(Node::links).toList();
    }

    /** Between pods, since around a blocked path agents find a detour. */
    private static void block(Node node, Agent other) {
        // What is free again is given to the next that asks.
        String address = other.allocate("blocked");
        other.request("DELETE", "/ip/blocked").orFail();
        node.run("tc", "qdisc", "replace", "dev", "vethwe-bridge", "clsact").orFail();
        node.run(("tc filter add dev vethwe-bridge ingress protocol ip pref 4 u32 match ip src " + address
                                + "/32 action drop")
                        .split(" "))
                .orFail();
    }
}
