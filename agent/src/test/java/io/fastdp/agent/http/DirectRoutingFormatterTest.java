package io.fastdp.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.StatusBuilder;
import io.fastdp.agent.status.text.StatusText;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.direct.path.TunnelReason;
import io.fastdp.direct.status.DirectRoutingReport;
import io.fastdp.netlink.route.IpPrefix;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DirectRoutingFormatterTest {
    private static final AgentStatus MIXED = DirectStatuses.with(
            DirectStatuses.direct(2, false),
            DirectStatuses.tunnelled(3, false, TunnelReason.PROBES_LOST),
            DirectStatuses.tunnelled(2, true, TunnelReason.PROBES_LOST),
            DirectStatuses.direct(3, true));

    @Test
    void aConnectionIsDirectOrSaysWhyNot() {
        assertThat(StatusText.connections(MIXED)).isEqualTo("""
                -> 192.0.2.2:6783        established fastdp 00:00:00:00:00:02(node2) mtu=1450 direct
                -> 192.0.2.3:6783        established sleeve 00:00:00:00:00:03(node3) mtu=1438\
                 tunnel=probes get no reply reason=UDP is blocked
                -> 192.0.2.4:6783        connecting  \s
                """);
    }

    @Test
    void theIpv6PathStandsForAConnectionIfContainersHaveNoIpv4() {
        Ipv6Range only = new Ipv6Range(IpPrefix.parse("fd00:32::/96"), true, true);

        String page = StatusText.connections(new StatusBuilder(MIXED).with(only).build());

        assertThat(page).contains("(node2) mtu=1450 tunnel=probes get no reply\n", "(node3) mtu=1438 direct reason=");
    }

    @ParameterizedTest
    @EnumSource(TunnelReason.class)
    void noTunnelledConnectionHasTheWordDirect(TunnelReason reason) {
        String page = StatusText.connections(DirectStatuses.unavailable(reason, Optional.of("table fastdp-direct")));

        assertThat(page).contains("(node2) mtu=1450 tunnel=").doesNotContainIgnoringCase("direct");
    }

    @Test
    void nothingIsAddedWithoutTheFlag() {
        AgentStatus status = DirectStatuses.withoutFlag();

        assertThat(StatusText.connections(status)).doesNotContain("direct", "tunnel");
        assertThat(overview(status)).doesNotContain("DirectRouting");
        assertThat(JsonWriter.goCompact(ReportBuilder.of(status))).doesNotContain("DirectRouting");
    }

    @Test
    void theOverviewCountsThePeersOfEachIpVersion() {
        assertThat(overview(MIXED)).contains("  DirectRouting: IPv4 to 1 of 2 peers, IPv6 to 1 of 2 peers\n");
        assertThat(overview(DirectStatuses.with(DirectStatuses.direct(2, false))))
                .contains("  DirectRouting: to 1 of 1 peer\n");
    }

    @Test
    void theOverviewHasTheKernelsError() {
        AgentStatus status = DirectStatuses.unavailable(TunnelReason.KERNEL_ERROR, Optional.of("EOPNOTSUPP"));

        assertThat(overview(status))
                .contains("DirectRouting: unavailable (the kernel refused the setup: EOPNOTSUPP)\n");
    }

    @Test
    void theDiagnosticToolsReadThePathsFromTheShortReport() throws IOException {
        String json = JsonWriter.goCompact(ReportBuilder.withoutTables(MIXED, List.of()));

        DirectRoutingReport report =
                ReportReader.parse(json).section(DirectRoutingReport.SECTION).orElseThrow();

        assertThat(report.probeAddress()).contains("10.32.0.9");
        assertThat(report.path("00:00:00:00:00:02", false).orElseThrow().direct())
                .isTrue();
        assertThat(report.path("00:00:00:00:00:02", true))
                .contains(new DirectRoutingReport.Path(
                        "00:00:00:00:00:02",
                        6,
                        false,
                        Optional.of(TunnelReason.PROBES_LOST),
                        Optional.of("eth0"),
                        0,
                        0));
    }

    @Test
    void theReportHasTheTrafficOfTheWholeNode() {
        assertThat(JsonWriter.goCompact(ReportBuilder.of(DirectStatuses.with())))
                .contains("\"SentPackets\":10,\"SentBytes\":15000,\"ReceivedPackets\":7,\"ReceivedBytes\":9000");
    }

    private static String overview(AgentStatus status) {
        return StatusText.overview(status);
    }
}
