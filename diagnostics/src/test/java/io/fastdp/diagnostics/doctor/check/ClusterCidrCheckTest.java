package io.fastdp.diagnostics.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.route.IpPrefix;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterCidrCheckTest {
    @ParameterizedTest
    @ValueSource(strings = {"10.42.0.0/16", "10.32.0.0/16", "10.244.0.0/16"})
    void clusterCidrThatLeavesPodsOutIsReported(String cidr) {
        assertThat(SimulatedReadings.firstAfter(node -> node.clusterCidrs = List.of(IpPrefix.parse(cidr))))
                .contains("kube-proxy's cluster CIDR " + cidr + " does not cover the pods' range 10.32.0.0/12");
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.32.0.0/12", "10.0.0.0/8", "fd00:42::/56"})
    void clusterCidrThatCoversThePodsOrIsOfAnotherFamilyIsFine(String cidr) {
        SimulatedReadings node = new SimulatedReadings();
        node.clusterCidrs = List.of(IpPrefix.parse(cidr));

        assertThat(node.findings()).isEmpty();
    }
}
