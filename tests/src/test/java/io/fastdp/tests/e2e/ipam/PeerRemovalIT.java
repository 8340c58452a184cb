package io.fastdp.tests.e2e.ipam;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RingReport;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The address ranges of dead nodes are reclaimed soon after an operator removes those peers. */
@AnyConfiguration
class PeerRemovalIT {

    private static final Duration LIMIT = Duration.ofMinutes(3);
    /** The whole claim is made with 50. */
    private static final int CYCLES = Environment.number("FASTDP_E2E_GONE", 1);
    /** Every so many nodes one is not heard to die. */
    private static final int SILENT = 5;

    private static final Pattern CONFLICT = Pattern.compile("(?m)^ERRO.*|^.*(?:says it owns|Inconsistent entries"
            + "|Received update for IP range|Merge of incoming|seeded by different|repair inconsistent).*");

    @Test
    void spaceOfDeadNodesComesBack() {
        try (Cluster cluster = Cluster.start(3)) {
            List<Agent> survivors = cluster.agents().subList(0, 2);
            Agent mortal = cluster.agent(3);
            for (int cycle = 0; cycle < CYCLES; cycle++) {
                String identifier = "c" + cycle;
                survivors.forEach(agent -> agent.allocate(identifier));
                String address = mortal.allocate(identifier);
                String used = used(survivors);
                assertThat(used).doesNotContain("\"" + address + "/");

                dieAndReclaim(cluster.node(3 + cycle), mortal, survivors, cycle);

                assertThat(used(survivors)).isEqualTo(used);
                mortal = cluster.join(4 + cycle, 1, 2);
                mortal.awaitEstablished("fastdp", 2);
            }
            assertThat(survivors)
                    .allSatisfy(agent -> assertThat(
                                    CONFLICT.matcher(agent.log()).results().map(MatchResult::group))
                            .isEmpty());
        }
    }

    private void dieAndReclaim(Node dead, Agent agent, List<Agent> survivors, int cycle) {
        boolean silent = cycle % SILENT == 1;
        if (silent) {
            dead.lab().unplug(dead);
        }
        agent.kill();
        if (!silent) {
            dead.lab().unplug(dead);
        }
        dead.lab().remove(dead);
        reclaim(dead, cycle % 3 == 2 ? survivors : List.of(survivors.get(cycle % 2)), survivors);
    }

    /** Tells some agents that the node is gone, and waits until all see its space with those that live. */
    private static void reclaim(Node dead, List<Agent> told, List<Agent> survivors) {
        told.forEach(agent ->
                agent.request("DELETE", "/peer/" + dead.name() + "?gone=true").orFail());
        Await.until(
                "return of what " + dead + " owned",
                LIMIT,
                () -> survivors.stream().map(Agent::log).collect(Collectors.joining("\n\n")),
                () -> survivors.stream().map(Agent::ring).allMatch(ring -> isBack(ring, dead)));
    }

    private static boolean isBack(RingReport ring, Node dead) {
        return ring.total() == RingReport.WHOLE && !ring.shares().containsKey(dead.peerName());
    }

    private static String used(List<Agent> agents) {
        return agents.stream().map(Agent::addresses).collect(Collectors.joining("\n"));
    }
}
