package io.fastdp.tests.e2e.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.FullKernel;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.policy.BuildJobNetwork;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Rules with domain names hold between nodes that use openvswitch, on a kernel with nftables' own {@code queue}. */
@FullKernel
@Thorough
class DatapathClusterPolicyIT {
    @Test
    void onlyListedNamesAreReached() throws IOException {
        try (BuildJobNetwork network = new BuildJobNetwork()) {
            network.start(true);
            assertThat(network.kubernetes().node().flows())
                    .as("openvswitch flows")
                    .isNotEmpty();

            DomainNamePolicyIT.assertNewAddressesConnectAtOnce(network, 1000);
            DomainNamePolicyIT.assertEveryKindOfAnswerCounts(network);
            DomainNamePolicyIT.assertOthersAreBlocked(network);
        }
    }
}
