package io.fastdp.agent.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.ipam.address.Cidr;
import java.util.List;
import org.junit.jupiter.api.Test;

class PolicyNetworkTest {
    @Test
    void onlyTheProbeAddressIsTakenOutOfTheNodesRanges() {
        List<Cidr> owned = List.of(Cidr.parse("10.32.0.0/29"), Cidr.parse("10.40.0.0/16"));

        assertThat(PolicyNetwork.without(owned, Cidr.parseAddress("10.32.0.2")))
                .map(Cidr::toString)
                .containsExactly("10.32.0.0/31", "10.32.0.3/32", "10.32.0.4/30", "10.40.0.0/16");
    }
}
