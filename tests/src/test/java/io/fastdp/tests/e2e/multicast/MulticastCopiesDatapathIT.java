package io.fastdp.tests.e2e.multicast;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.FullKernel;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.multicast.CopyScenarios;
import org.junit.jupiter.api.Test;

/** Counts the copies of a group's datagrams with openvswitch. The emulated CPU is too slow for more than two nodes. */
@FullKernel
@Thorough
class MulticastCopiesDatapathIT {
    @Test
    void copiesAreFilteredBeforeTheyAreEncrypted() {
        try (Cluster cluster = Cluster.start(2, "--multicast-snooping", "--password=a-long-enough-password")) {
            CopyScenarios.assertOneCopyForOneSubscriber(cluster);

            assertThat(cluster.node(1).flows()).isNotEmpty();
            assertThat(cluster.node(1).countXfrm("state")).isPositive();
        }
    }
}
