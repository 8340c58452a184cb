package io.fastdp.direct.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.diagnostics.doctor.check.SimulatedReadings;
import io.fastdp.diagnostics.doctor.finding.DoctorNote;
import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DirectRoutingCheckTest {
    private final SimulatedReadings node = new SimulatedReadings();

    @BeforeEach
    void addTheCheck() {
        node.feature = new DirectRoutingCheck();
    }

    /** The report of a path to the peer with this number; a blank reason means that it is direct. */
    static String path(int peer, int version, String reason) {
        return "{\"Name\":\"00:00:00:00:00:0%d\",\"IPVersion\":%d,\"Interface\":\"eth0\",\"Direct\":%s}"
                .formatted(peer, version, reason.isEmpty() ? "true" : "false,\"Reason\":\"" + reason + "\"");
    }

    static String routing(String... paths) {
        return "{\"ProbeAddress\":\"10.32.0.9\",\"Paths\":[" + String.join(",", paths) + "]}";
    }

    @Test
    void pathsThatWorkOrAreBeingProbedAreHealthy() {
        node.directRouting = routing(path(2, 4, ""), path(3, 4, "probing"), path(4, 4, "reason_of_a_newer_agent"));

        assertThat(node.findings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "encrypted, --trusted-subnets",
        "other_segment, one Ethernet segment",
        "not_offered, other node's agent with --direct-routing",
        "stateful_filter, connection tracking",
        "host_ipsec, ip xfrm policy",
        "probes_lost, source/destination check"
    })
    void aTunnelledPathIsAWarningWithItsFix(String reason, String fix) {
        node.directRouting = routing(path(2, 4, reason));

        assertThat(node.findings()).singleElement().satisfies(finding -> {
            assertThat(finding.severity()).isEqualTo(Severity.WARNING);
            assertThat(finding.what()).startsWith("container traffic to node02 uses the tunnel");
            assertThat(finding.toDo()).contains(fix);
        });
    }

    @ParameterizedTest
    @CsvSource({
        "no_linux_bridge, --no-bridged-fastdp",
        "no_address_range, --ipalloc-range",
        "weave_npc, --expect-npc",
        "kernel_error, modprobe",
        "no_probe_address, fastdp status ipam"
    })
    void aNodeThatCannotRouteDirectlyIsAWarningWithItsFix(String reason, String fix) {
        node.directRouting = "{\"Unavailable\":\"" + reason + "\",\"Error\":\"EOPNOTSUPP\",\"Paths\":[]}";

        assertThat(node.first().toDo()).contains(fix);
        assertThat(node.first().evidence()).containsExactly("EOPNOTSUPP");
    }

    @Test
    void aClusterWithoutContainersNeedsNoProbeAddress() {
        node.ipam = "\"Range\":\"10.32.0.0/12\",\"Entries\":null";
        node.directRouting = "{\"Unavailable\":\"no_probe_address\",\"Paths\":[]}";

        assertThat(node.findings()).isEmpty();
    }

    @Test
    void peersAtOtherSitesAreNoFaultWhileTheFlagHasAnEffect() {
        node.directRouting = routing(path(2, 4, ""), path(3, 4, "other_segment"), path(4, 4, "encrypted"));

        assertThat(node.findings()).isEmpty();
    }

    @Test
    void peersWithOneReasonShareAFindingForBothIpVersions() {
        node.directRouting = routing(path(2, 4, "not_offered"), path(2, 6, "not_offered"), path(3, 4, "not_offered"));

        assertThat(node.findings()).singleElement().satisfies(finding -> {
            assertThat(finding.what()).startsWith("container traffic to 2 nodes ");
            assertThat(finding.evidence()).containsExactly("node02, 00:00:00:00:00:03");
        });
    }

    @Test
    void possibleDirectRoutingIsANote() {
        assertThat(DirectRoutingDiagnostics.suggestion(List.of("node02", "node03")))
                .singleElement()
                .satisfies(note -> {
                    assertThat(note.text())
                            .startsWith("note: 2 other nodes are on")
                            .contains("\n    fix: ", "--direct-routing");
                    assertThat(note.details())
                            .isEqualTo(new DoctorNote.Peers(Optional.empty(), List.of("node02", "node03")));
                });
        assertThat(DirectRoutingDiagnostics.suggestion(List.of())).isEmpty();
    }
}
