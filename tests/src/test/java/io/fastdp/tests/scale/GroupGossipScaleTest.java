package io.fastdp.tests.scale;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the bytes that multicast snooping adds to the gossip of a large cluster. */
@Tag("slow")
class GroupGossipScaleTest {
    /** Connecting 100 simulated agents takes most of a minute, so only {@code scripts/test --all} has that many. */
    private static final int NODES = "yes".equals(System.getenv("FASTDP_E2E_THOROUGH")) ? 100 : 16;

    /** Both figures come from one cluster, because starting it takes most of the time. */
    @Test
    void quietMinuteCostsNothingAndAJoinLessThanAKilobytePerNode() {
        GroupGossipScenario scenario = new GroupGossipScenario(1, NODES);
        SimulatedAgents cluster = scenario.cluster();
        cluster.pass(Duration.ofSeconds(5));
        cluster.takeSentForMulticast();

        cluster.pass(Duration.ofMinutes(1));
        Map<Integer, Long> quiet = cluster.takeSentForMulticast();
        Map<Integer, Long> join = scenario.join();

        assertThat(quiet.values()).containsOnly(0L);
        assertThat(join.values().stream().mapToLong(octets -> octets).average().orElseThrow())
                .isBetween(1.0, 1000.0);
    }
}
