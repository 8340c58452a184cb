package io.fastdp.tests.e2e.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** On a kernel without nftables for IPv4, the rules in iptables refuse routed connections. */
@Thorough
@OnKernel(LabKernel.UML)
class RoutedSourcesWithoutNftablesIT {

    @Test
    void iptablesRefusesAnOutsideHostUnlessItIsAdmitted() throws IOException {
        try (GatewayHost host = new GatewayHost()) {
            host.launch(Environment.program(), "--host-rules=legacy");
            TestPod pod = host.cniPod("web", "10.32.5.1");

            assertThat(host.node.run("nft", "list", "tables", "ip").output()).doesNotContain("fastdp-routed");
            host.assertRefused(pod);
            host.assertPublishedPortWorks(pod, "iptables-legacy");

            host.launch(Environment.program(), "--host-rules=legacy", "--admit-routed=" + host.outsider.address());
            host.awaitAdmitted(pod);
        }
    }
}
