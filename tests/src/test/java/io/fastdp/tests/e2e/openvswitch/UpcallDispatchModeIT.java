package io.fastdp.tests.e2e.openvswitch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.odp.Datapath;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.TestPod;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The agent restores the datapath's upcall dispatch mode after {@code ovs-dpctl} has changed it. */
@SharedPair
class UpcallDispatchModeIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void switchedModeIsSwitchedBackWithOneWarning(NodePair pair) {
        Cluster cluster = pair.cluster();
        long before = warnings(cluster);

        cluster.node(1).resetDatapathFeatures();

        Await.until("warning", LIMIT, cluster::logs, () -> warnings(cluster) > before);
        assertMissesAreRead(pair);
        assertThat(warnings(cluster) - before).as(cluster.agent(1).log()).isEqualTo(1);
    }

    /** Whether that tool changes anything depends on its version and on the mode it meets. */
    @Test
    void readingWithOvsDpctlDisturbsNothing(NodePair pair) {
        Node node = pair.cluster().node(1);

        node.run("ovs-dpctl", "show").orFail();
        node.run("ovs-dpctl", "dump-flows").orFail();

        assertMissesAreRead(pair);
    }

    private static void assertMissesAreRead(NodePair pair) {
        Node node = pair.cluster().node(1);
        Datapath.Stats before = node.counters();
        pingAnUnknownNeighbour(pair.left());
        Datapath.Stats after = node.counters();
        assertThat(after.missed() - before.missed()).as("misses").isPositive();
        assertThat(after.lost() - before.lost()).as("misses that were not read").isZero();
    }

    // Of the agent's start are those about flags.
    private static long warnings(Cluster cluster) {
        return cluster.agent(1)
                .log()
                .lines()
                .filter(line -> line.startsWith("WARN") && !line.contains("Flag --"))
                .count();
    }

    private static void pingAnUnknownNeighbour(TestPod pod) {
        pod.run(
                        "ip",
                        "neighbour",
                        "replace",
                        "10.32.9.9",
                        "lladdr",
                        "02:00:00:00:09:09",
                        "dev",
                        pod.device(),
                        "nud",
                        "permanent")
                .orFail();
        pod.run("ping", "-n", "-c", "3", "-i", "0.1", "-W", "1", "10.32.9.9");
    }
}
