package io.fastdp.multicast.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.diagnostics.doctor.finding.DoctorNote;
import io.fastdp.multicast.flooding.FloodedTraffic;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.status.MulticastReport;
import io.fastdp.multicast.status.MulticastReport.FloodedPeer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MulticastAdviceTest {
    @Test
    void muchFloodedMulticastIsANote() {
        assertThat(MulticastAdvice.ofFloodedTraffic(new FloodedTraffic(9_000_000, 0, 1_000_000)))
                .singleElement()
                .extracting(DoctorNote::text)
                .asString()
                .contains("90% of this node's traffic (9.0 Mbit/s)", "--multicast-snooping");
        assertThat(MulticastAdvice.ofFloodedTraffic(FloodedTraffic.NONE)).isEmpty();
    }

    @Test
    void nodesThatAreSentAllGroupsAreOneNoteForEachReason() {
        List<FloodedPeer> peers = List.of(
                new FloodedPeer("00:00:00:00:00:02", "node02", FloodReason.NOT_ANNOUNCED),
                new FloodedPeer("00:00:00:00:00:03", "", FloodReason.QUERIER));

        assertThat(MulticastAdvice.ofFloodedNodes(new MulticastReport(
                        Optional.empty(),
                        Optional.of(FloodReason.QUERIER),
                        new MulticastReport.Counts(0, 0, 0, 0, 0, 0, 0),
                        peers)))
                .extracting(DoctorNote::what)
                .satisfiesExactly(
                        what -> assertThat(what)
                                .startsWith("node02 is sent all multicast groups: the agent runs without"),
                        what -> assertThat(what).startsWith("this node, 00:00:00:00:00:03 are sent all"));
    }

    @Test
    void aSnoopingFaultOfThisNodeIsNotRepeatedAsANote() {
        assertThat(MulticastAdvice.ofFloodedNodes(new MulticastReport(
                        Optional.empty(),
                        Optional.of(FloodReason.CANNOT_SNOOP),
                        new MulticastReport.Counts(0, 0, 0, 0, 0, 0, 0),
                        List.of())))
                .isEmpty();
    }
}
