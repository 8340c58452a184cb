package io.fastdp.tests.e2e.direct;

import static io.fastdp.tests.lab.direct.RoundTrip.DIRECT;
import static io.fastdp.tests.lab.direct.RoundTrip.TUNNEL;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.direct.DirectCluster;
import io.fastdp.tests.lab.direct.RoundTrip;
import io.fastdp.tests.lab.direct.SwitchFilter;
import io.fastdp.tests.lab.traffic.TcpStream;
import org.junit.jupiter.api.Test;

/** Direct routing works on the bridge in front of an openvswitch datapath, the bridge type {@code bridged_fastdp}. */
@Thorough
class DirectRoutingDatapathIT {
    @Test
    void podsTalkDirectlyAndFallBackToTheDatapath() {
        Environment.requireKernel();
        try (DirectCluster cluster = DirectCluster.start(
                Lab.open(), 2, node -> DirectCluster.filterReversePaths(node, 1), "--no-openvswitch=false")) {
            TestPod from = cluster.pod(1);
            TestPod to = cluster.pod(2);
            assertThat(cluster.node(1).links()).contains("datapath", "vethwe-bridge");
            cluster.await(DIRECT);
            cluster.await(new RoundTrip(RoundTrip.Carriage.TUNNEL, RoundTrip.Carriage.DIRECT), from, to, "-t", "255");

            try (TcpStream stream = TcpStream.open(cluster.lab(), from, to)) {
                cluster.await(DIRECT, stream, from, to);
                try (SwitchFilter filter = SwitchFilter.dropIpv4(cluster.node(1))) {
                    cluster.await(TUNNEL, stream, from, to);
                    assertThat(filter.dropped()).isPositive();
                }
                cluster.await(DIRECT, stream, from, to);
            }
        }
    }
}
