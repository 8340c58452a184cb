package io.fastdp.diagnostics.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.diagnostics.doctor.Finding.Severity;
import io.fastdp.diagnostics.packetpath.FirewallRuleDescription;
import io.fastdp.diagnostics.report.DirectRoutingReport;
import io.fastdp.direct.path.TunnelReason;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DirectRoutingCheckTest {
    private final SimulatedReadings node = new SimulatedReadings();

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
        "forwarding_off, net.ipv4.ip_forward=1",
        "probes_lost, source/destination check"
    })
    void aTunnelledPathIsAWarningWithItsFix(String reason, String fix) {
        node.directRouting = routing(path(2, 4, reason));

        assertThat(node.findings()).singleElement().satisfies(finding -> {
            assertThat(finding.severity()).isEqualTo(Severity.WARNING);
            assertThat(finding.what()).startsWith("container traffic to 00:00:00:00:00:02(node02) uses the tunnel");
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
            assertThat(finding.evidence()).containsExactly("00:00:00:00:00:02(node02), 00:00:00:00:00:03");
        });
    }

    @Test
    void onlyIpv4ForwardingIsSafeToTurnOnAutomatically() {
        node.directRouting = routing(path(2, 4, "forwarding_off"), path(2, 6, "forwarding_off"));

        assertThat(node.findings())
                .extracting(Finding::repair)
                .containsExactly(List.of("sysctl", "-w", "net.ipv4.ip_forward=1"), List.of());
        assertThat(node.findings().get(1).toDo()).contains("accept_ra=2", "net.ipv6.conf.all.forwarding=1");
    }

    @ParameterizedTest
    @CsvSource({
        "firewalld, firewall-cmd --permanent --zone=trusted --add-source=10.32.0.0/12",
        "ufw, ufw route allow from 10.32.0.0/12 to 10.32.0.0/12",
        "iptables, iptables -t raw -I PREROUTING -s 10.32.0.0/12 -d 10.32.0.0/12 -j ACCEPT",
        "nftables, nft insert rule ip raw PREROUTING ip saddr 10.32.0.0/12 ip daddr 10.32.0.0/12 accept",
        "Calico, accept packets from 10.32.0.0/12 to 10.32.0.0/12"
    })
    void aLocalRuleThatDropsProbesIsNamedWithTheCommandOfItsProgram(String program, String command) {
        dropProbes(program, "ip");

        assertThat(node.first().what()).endsWith(program + " drops forwarded packets between container addresses");
        assertThat(node.first().toDo()).contains(command);
        assertThat(node.first().evidence()).containsExactly("chain PREROUTING: policy drop");
    }

    @Test
    void aLegacyRuleIsOverruledWithTheLegacyProgram() {
        dropProbes("iptables", "");

        assertThat(node.first().toDo()).contains("'iptables-legacy -t raw -I PREROUTING ");
    }

    private void dropProbes(String program, String family) {
        node.directRouting = routing(path(2, 4, "probes_lost"));
        DirectRoutingReport.Path lost = new DirectRoutingReport.Path(
                "00:00:00:00:00:02", 4, false, Optional.of(TunnelReason.PROBES_LOST), Optional.of("eth0"), 0, 0);
        node.directPaths = new NodeReadings.DirectPaths(
                List.of(),
                Map.of(
                        lost,
                        new FirewallRuleDescription(
                                program,
                                "chain PREROUTING",
                                "policy drop",
                                Optional.of(new FirewallRuleDescription.Location(family, "raw", "PREROUTING")))));
    }
}
