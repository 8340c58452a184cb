package io.fastdp.tests.e2e.multicast;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.FullKernel;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.multicast.CopyScenarios;
import org.junit.jupiter.api.Test;

/** Counts the copies of a group's datagrams with openvswitch. Emulation limits the number of nodes. */
@FullKernel
@Thorough
class MulticastCopiesDatapathIT {
    private static final String SNOOPING = "--multicast-snooping";

    @Test
    void copiesAreFilteredBeforeTheyAreEncrypted() {
        try (Cluster cluster = Cluster.start(4, SNOOPING, "--password=a-long-enough-password")) {
            CopyScenarios.assertOneCopyForOneSubscriber(cluster);

            assertThat(cluster.node(1).flows()).isNotEmpty();
            assertThat(cluster.node(1).countXfrm("state")).isPositive();
        }
    }

    @Test
    void relayGetsOneCopyForAllSubscribersBehindIt() {
        try (Cluster cluster = Cluster.startStar(4, "fastdp", SNOOPING)) {
            CopyScenarios.assertOneCopyForAllBehindARelay(cluster);

            assertThat(cluster.node(2).flows()).isNotEmpty();
        }
    }
}
