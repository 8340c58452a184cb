package io.fastdp.tests.e2e.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import org.junit.jupiter.api.Test;

/** A running cluster with a password gets {@code --trusted-subnets}, one node after the other. */
@Thorough
class TrustedSubnetsIT {
    private static final String TRUSTED = "--trusted-subnets=172.17.0.0/16";

    @Test
    void ipsecEndsAsSoonAsBothEndsTrustEachOther() {
        try (Cluster cluster = Cluster.start(2, SharedPair.PASSWORD)) {
            TestPod left = cluster.node(1).pod("first", "10.32.1.10/12");
            TestPod right = cluster.node(2).pod("second", "10.32.2.10/12");
            RunningCommand plain = cluster.node(1).capture("udp port 6784");

            relaunchTrusting(cluster, 1);
            left.awaitPing(right, cluster::logs);

            assertThat(Node.packets(plain))
                    .as("cleartext while only one end trusts")
                    .isEmpty();
            long dropped = droppedWithoutKey(cluster);

            relaunchTrusting(cluster, 2);
            left.awaitPing(right, cluster::logs);

            assertThat(cluster.node(1).policies())
                    .doesNotContain("dst " + cluster.node(2).address() + "/32");
            assertThat(cluster.node(2).policies())
                    .doesNotContain("dst " + cluster.node(1).address() + "/32");
            assertThat(droppedWithoutKey(cluster)).isEqualTo(dropped);
        }
    }

    private static void relaunchTrusting(Cluster cluster, int node) {
        cluster.agent(node).stop();
        cluster.relaunchWith(node, SharedPair.PASSWORD, TRUSTED).awaitEstablished("fastdp", 1);
        cluster.agent(3 - node).awaitEstablished("fastdp", 1);
    }

    private static long droppedWithoutKey(Cluster cluster) {
        return cluster.node(1).xfrmErrors("XfrmOutNoStates") + cluster.node(2).xfrmErrors("XfrmOutNoStates");
    }
}
