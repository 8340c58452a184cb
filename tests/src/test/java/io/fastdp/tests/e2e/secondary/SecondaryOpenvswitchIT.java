package io.fastdp.tests.e2e.secondary;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.e2e.secondary.Bypasses.Way;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The openvswitch datapath, which has a device of its own on the host, opens no way into the host either. */
@Thorough
class SecondaryOpenvswitchIT {
    @Test
    void podsReachEachOtherButNotTheHost() throws IOException {
        try (Cluster cluster = Cluster.start(2, "--secondary", "--ipalloc-range=198.18.0.0/16")) {
            TestPod pod = cluster.node(1).pod("here", "198.18.0.2/16");
            pod.awaitPing(cluster.node(2).pod("there", "198.18.0.3/16"), cluster::logs);
            Bypasses bypasses = new Bypasses(cluster.node(1), pod);

            assertThat(cluster.node(1).flows()).isNotEmpty();
            assertThat(bypasses.open()).isEmpty();

            cluster.agent(1).kill();
            bypasses.shell(Bypasses.DELETE_TABLES, Bypasses.RESET_SETTINGS);
            assertThat(bypasses.isOpen(Way.BROADCAST_WITHOUT_SOURCE))
                    .as("without the protection")
                    .isTrue();
        }
    }
}
