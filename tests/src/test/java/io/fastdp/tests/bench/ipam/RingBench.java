package io.fastdp.tests.bench.ipam;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RingReport;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Measures how soon the IPAM ring recovers after the loss of nodes or a split brain. */
@OnKernel(LabKernel.ANY)
class RingBench {

    private static final Duration PATIENCE = Duration.ofMinutes(3);

    /** How many nodes die, one after the other; the whole claim is made with 50. */
    private static final int DEATHS = Environment.number("FASTDP_E2E_GONE", 2);
    /** Every so many nodes one is out of reach before its agent dies, so that no peer hears of it. */
    private static final int SILENT = 5;

    private static final int SECONDS_APART = Environment.number("FASTDP_E2E_APART", 0);

    @Test
    void spaceOfDeadNodes() {
        try (Cluster cluster = Cluster.start(3)) {
            List<Agent> survivors = cluster.agents().subList(0, 2);
            Agent mortal = cluster.agent(3);
            double heard = 0;
            double silent = 0;
            for (int death = 0; death < DEATHS; death++) {
                survivors.forEach(agent -> agent.allocate("c"));
                mortal.allocate("c");
                Node dead = cluster.node(3 + death);
                if (death % SILENT == 1) {
                    dead.lab().unplug(dead);
                    mortal.kill();
                    silent = Math.max(silent, reclaim(cluster, dead));
                } else {
                    mortal.kill();
                    dead.lab().unplug(dead);
                    heard = Math.max(heard, reclaim(cluster, dead));
                }
                dead.lab().remove(dead);
                mortal = cluster.join(4 + death, 1, 2);
                mortal.awaitEstablished("fastdp", 2);
            }
            record("time to reclaim the addresses of a node whose agent was killed", heard, Goal.atMost(60));
            if (DEATHS > 1) {
                record("time to reclaim the addresses of a node that became unreachable", silent, Goal.atMost(60));
            }
        }
    }

    /** Tells one agent that a node is gone; how many seconds it takes until all see its space with those who live. */
    private static double reclaim(Cluster cluster, Node dead) {
        List<Agent> survivors = cluster.agents().subList(0, 2);
        survivors
                .get(0)
                .request("DELETE", "/peer/" + dead.name() + "?gone=true")
                .orFail();
        return Await.until(
                                "return of what " + dead + " owned",
                                PATIENCE,
                                cluster::logs,
                                () -> survivors.stream()
                                        .map(Agent::ring)
                                        .allMatch(ring -> ring.total() == RingReport.WHOLE
                                                && !ring.shares().containsKey(dead.peerName())))
                        .toMillis()
                / 1e3;
    }

    @Test
    void halvesBecomeOne() {
        try (Cluster cluster = Cluster.startHalves()) {
            List<Agent> agents = cluster.agents();
            agents.forEach(agent -> agent.allocate("c"));
            assertThat(rings(agents)).isGreaterThan(1);
            Await.pause(Duration.ofSeconds(SECONDS_APART));
            long start = System.nanoTime();

            cluster.lab().rejoin();

            // The longer nodes were out of reach, the more seldom they are dialled.
            Duration patience = PATIENCE.plusSeconds(2L * SECONDS_APART);
            Await.until("one ring", patience, cluster::logs, () -> rings(agents) == 1);
            record("time until a split cluster has one ring again", (System.nanoTime() - start) / 1e9, Goal.atMost(30));
        }
    }

    private static long rings(List<Agent> agents) {
        return agents.stream().map(agent -> agent.ring().ranges()).distinct().count();
    }

    private static void record(String what, double seconds, Goal goal) {
        Figures.record(Subject.CLUSTER, what, seconds, "s", goal);
    }
}
