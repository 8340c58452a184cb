package io.fastdp.multicast.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.diagnostics.doctor.check.SimulatedReadings;
import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SnoopingCheckTest {
    private final SimulatedReadings node = new SimulatedReadings();

    @BeforeEach
    void addTheCheck() {
        node.feature = new SnoopingCheck();
    }

    @Test
    void aFilterThatTheKernelRefusesIsAWarningWithItsFix() {
        node.multicast = "{\"Error\":\"EOPNOTSUPP\",\"FloodedPeers\":[]}";

        assertThat(node.findings()).singleElement().satisfies(finding -> {
            assertThat(finding.severity()).isEqualTo(Severity.WARNING);
            assertThat(finding.toDo()).contains("modprobe nf_tables");
            assertThat(finding.evidence()).containsExactly("EOPNOTSUPP");
        });
    }

    @ParameterizedTest
    @CsvSource({"cannot_snoop, CAP_NET_RAW", "too_many_groups, ip maddr"})
    void aFaultThatFloodsThisNodeIsAWarningWithItsFix(String reason, String fix) {
        node.multicast = "{\"Flooded\":\"" + reason + "\",\"FloodedPeers\":[]}";

        assertThat(node.findings()).singleElement().satisfies(finding -> {
            assertThat(finding.severity()).isEqualTo(Severity.WARNING);
            assertThat(finding.toDo()).contains(fix);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"learning", "querier", "joined_bridge", "reason_of_a_newer_agent"})
    void otherReasonsAndFloodedPeersAreNoFaults(String reason) {
        node.multicast = "{\"Flooded\":\"%s\",\"FloodedPeers\":[{\"Name\":\"a\",\"NickName\":\"\",\"Reason\":\"%s\"}]}"
                .formatted(reason, reason);

        assertThat(node.findings()).isEmpty();
    }
}
