package io.fastdp.diagnostics.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.mesh.peer.ConnectionFailure;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The messages here are those of Weave Net. They are never reworded. */
class WeaveNetTextTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cannot connect to ourself, retry: never | SELF
            Multiple connections to 00:00:00:00:00:02(b) added to 00:00:00:00:00:01(a) | DUPLICATE
            no password specificed, but peer requested an encrypted connection | PASSWORD
            password specified, but peer requested an unencrypted connection | PASSWORD
            local "00:00:00:00:00:01(a)" and remote "00:00:00:00:00:01(b)" peer names collision | NAME_COLLISION
            IP allocation was seeded by different peers (received: [a], ours: [b]) | IPAM_SEEDS
            Incompatible IP allocation ranges (received: 10.9.0.0/16, ours: 10.32.0.0/12) | IPAM_RANGE
            Connection limit reached (200) | CONNECTION_LIMIT
            dial tcp :0->10.0.0.9:6783: connect: connection timed out | DIAL_TIMEOUT
            dial tcp :0->10.0.0.9:6783: connect: no route to host | DIAL_TIMEOUT
            dial tcp :0->10.0.0.9:6783: connect: connection refused | DIAL_REFUSED
            dial tcp :0->10.0.0.9:6783: connect: network is unreachable | DIAL_ERROR
            read tcp 10.0.0.1:4000->10.0.0.9:6783: i/o timeout | TIMEOUT
            no overlays in common | OTHER
            """)
    void connectionFailures(String info, ConnectionFailure expected) {
        assertThat(WeaveNetText.failure(info)).isEqualTo(expected);
    }

    @Test
    void peerIsTakenFromTheInfoOfALiveConnection() {
        assertThat(WeaveNetText.peer("encrypted   sleeve 7e:ae:cd:d5:23:8d(node c)"))
                .contains(new ConnectionReport.Peer("7e:ae:cd:d5:23:8d", "node c"));
    }

    @Test
    void allocatorStatusIsNotConfusedWithThatOfAnotherService() {
        String policies = "Service: network-policy\n Status: in force\n";

        assertThat(WeaveNetText.ipamStatus(policies)).isEmpty();
        assertThat(WeaveNetText.ipamStatus("Service: ipam\n Status: ready\n\n" + policies))
                .contains(new IpamReport.Status(true, "ready", Optional.empty()));
    }
}
