package io.fastdp.tests.bench.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Measures the run time of {@code fastdp doctor} on a healthy node, alone and with nine peers to query. */
@OnKernel(LabKernel.ANY)
class DoctorBench {
    private static final int NODES = 10;
    private static final int RUNS = 3;

    @Test
    void tenNodes() {
        try (Lab lab = Lab.open()) {
            List<Node> nodes = new ArrayList<>();
            for (int number = 1; number <= NODES; number++) {
                // One by one: together they would take each other's processor until connections time out.
                Agent agent = lab.node(number)
                        .launch(List.copyOf(nodes), "--no-fastdp", "--ipalloc-init=consensus=1", Lab.ADMIT_NODES);
                agent.awaitReady();
                if (number == 1) {
                    measure(lab.node(1), "fastdp doctor on a healthy node", "");
                } else {
                    agent.awaitEstablished("sleeve", nodes.size());
                }
                nodes.add(lab.node(number));
            }
            measure(nodes.get(0), "fastdp doctor on 10 connected nodes", " and 9 others");
        }
    }

    /** The slowest of some runs, with the start of the program, as a user waits for it. */
    private static void measure(Node node, String what, String others) {
        double slowest = 0;
        for (int run = 0; run < RUNS; run++) {
            long start = System.nanoTime();
            CommandResult outcome = node.program(
                    "doctor", "--db-prefix=" + node.lab().directory(node.name()).resolve("weave"));
            slowest = Math.max(slowest, (System.nanoTime() - start) / 1e9);
            assertThat(outcome.output()).as(outcome::toString).startsWith("Nothing is wrong with this node" + others);
        }
        Figures.record(Subject.CLUSTER, what, slowest, "s", Goal.atMost(10));
    }
}
