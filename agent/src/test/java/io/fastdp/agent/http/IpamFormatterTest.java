package io.fastdp.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.status.IpamFormatter;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.AllocatorStatus.Paxos;
import io.fastdp.ipam.address.Cidr;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class IpamFormatterTest {
    private static final Cidr RANGE = Cidr.parse("10.32.0.0/12");

    @Test
    void aRangeThatIsNotDividedSaysForWhomItWaits() {
        assertThat(page(Optional.of(new Paxos(true, 1, 2))))
                .isEqualTo("10.32.0.0/12 is not divided yet: waiting for one more host to connect\n");
        assertThat(page(Optional.of(new Paxos(true, 1, 3)))).contains("waiting for 2 more hosts to connect");
        assertThat(page(Optional.of(new Paxos(false, 0, 0)))).contains("waiting for the peers that divide it");
        assertThat(page(Optional.empty())).contains("it will be at the first address request");
    }

    private static String page(Optional<Paxos> paxos) {
        AllocatorStatus status = new AllocatorStatus(
                "", paxos, RANGE, RANGE, 1 << 20, 0, List.of(), List.of(), List.of(), AllocatorStatus.Problems.NONE);
        return IpamFormatter.owners(status, "00:00:00:00:00:01");
    }
}
