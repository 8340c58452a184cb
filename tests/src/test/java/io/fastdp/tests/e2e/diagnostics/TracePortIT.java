package io.fastdp.tests.e2e.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import org.junit.jupiter.api.Test;

/** A trace over sleeve in a mesh that does not use the default port. */
@RunsIn(Configuration.VXLAN)
class TracePortIT {
    @Test
    void encryptedSleeveIsSeenOnTheConfiguredPort() {
        try (Cluster cluster = Cluster.startSleeveOnly(2, "--port=7000", SharedPair.PASSWORD)) {
            TestPod right = cluster.node(2).pod("right", "10.32.2.1/12");
            cluster.node(1).pod("left", "10.32.1.1/12").awaitPing(right, cluster::logs);

            String trace = cluster.node(1)
                    .fastdp("trace", "left", right.address())
                    .orFail()
                    .output();

            assertThat(trace.lines().filter(line -> line.strip().startsWith("eth0 ")))
                    .as(trace)
                    .hasSize(2)
                    .allMatch(line -> line.contains("seen   seen"));
        }
    }
}
