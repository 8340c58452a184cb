package io.fastdp.flows;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.file.StateFile;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.history.NodeHistory;
import io.fastdp.flows.history.RecordedFlow;
import io.fastdp.flows.history.Tally;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.explain.Port;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/**
 * Reads a history file in the format of the release 0.7.0. Its leases and counters apply only until the host boots, so {@code
 * FlowHistoryFaultsIT} checks those in an upgrade.
 */
class ReleasedFilesTest {
    @Test
    void historyKeepsItsRowsAndTheTimeThatItCovers() throws IOException {
        byte[] file = Files.readAllBytes(Path.of("src/test/resources/released/0.7.0/flows"));

        NodeHistory read = NodeHistory.decode(StateFile.content(file).orElseThrow());

        assertThat(read.header().from()).isEqualTo("2027-01-04T16:41:26.355744039Z");
        assertThat(read.header().until()).isEqualTo("2027-01-04T16:41:36.434486491Z");
        assertThat(read.header().networks()).containsExactly(IpPrefix.parse("10.32.0.0/12"));
        assertThat(read.rows())
                .containsExactly(new FlowRow(
                        new RecordedFlow(FlowEnd.container("web"), FlowEnd.container("db"), new Port(6, 80)),
                        false,
                        FlowRow.SeenBy.BOTH,
                        Tally.of(4, Instant.parse("2027-01-04T16:41:27Z"), Instant.parse("2027-01-04T16:41:31Z"))));
    }
}
