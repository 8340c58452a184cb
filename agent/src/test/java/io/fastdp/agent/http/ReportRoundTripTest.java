package io.fastdp.agent.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Maps;
import com.google.common.net.InetAddresses;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.CapturedReport;
import io.fastdp.agent.status.StatusBuilder;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.device.SkipReason;
import io.fastdp.controller.forwarding.path.FallbackReason;
import io.fastdp.controller.forwarding.routing.FailureCause;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.DataPathReport;
import io.fastdp.diagnostics.report.IpamReport;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.RouterReport.HeldPeer;
import io.fastdp.diagnostics.report.RouterReport.MacOwner;
import io.fastdp.diagnostics.report.RouterReport.Origin;
import io.fastdp.diagnostics.report.StatusSource;
import io.fastdp.dns.DnsStatus;
import io.fastdp.firewall.RulesStatus;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.MeshStatus.ConnectionState;
import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes reports with the agent's writer and parses them with the diagnostic tools' reader. */
class ReportRoundTripTest {
    private static final String B = "00:00:00:00:00:02";
    private static final String C = "00:00:00:00:00:03";
    private static final Cidr RANGE = Cidr.parse("10.32.0.0/12");
    private static final Ipv6Range IPV6 = new Ipv6Range(IpPrefix.parse("fd00::/64"), true, false);
    private static final Problem SILENCE = new Problem(ProblemCode.VXLAN_NOT_RECEIVED, "silence", Optional.of(B));

    @Test
    void routerIsReadWhole() throws IOException {
        assertThat(ReportReader.parse(written()).router())
                .isEqualTo(router().build().router());
    }

    @Test
    void aReportThatWasReadIsWrittenUnchanged() throws IOException {
        assertThat(JsonWriter.goCompact(ReportReader.parse(written()))).isEqualTo(written());
    }

    @Test
    void codesOfALaterVersionAreTolerated() throws IOException {
        AgentReport report = ReportReader.parse(
                written().replaceAll("\"(no_datapath|dial_refused|openvswitch_missing|devices_changed)\"", "\"new\""));

        assertThat(report.router().connections().get(0).fallback()).isEmpty();
        assertThat(report.router().connections().get(1).failure()).contains(ConnectionFailure.OTHER);
        assertThat(report.sleeveOnly()).contains(List.of());
        assertThat(report.problems().orElseThrow().get(0).code()).isEqualTo(ProblemCode.OTHER);
    }

    @Test
    void theDoctorGetsTheSameInsideTheAgentAsOverHttp() throws IOException {
        FakeAgentControl agent = new FakeAgentControl();
        agent.status = status();
        agent.counters = MetricsPageTest.counters();
        StatusSource inside = new InProcessDoctorClient(agent);
        String metrics = MetricsPage.text(agent.status, agent.counters, MetricsPageTest.PROCESS);
        MacAddress mac = MacAddress.parse("02:00:00:00:00:09");
        StatusSource outside =
                new ReportReader("", Map.of("/metrics", metrics, ReportReader.PATH_WITH_MAC + mac, written())::get);

        assertThat(Maps.filterValues(inside.counters(), count -> count > 0))
                .isNotEmpty()
                .isEqualTo(Maps.filterValues(outside.counters(), count -> count > 0));
        assertThat(inside.ownerOf(mac)).isPresent().isEqualTo(outside.ownerOf(mac));
    }

    @Test
    void allocatorIsReadWhole() throws IOException {
        assertThat(ReportReader.parse(written()).ipam())
                .contains(new IpamReport(
                        Optional.empty(),
                        RANGE,
                        RANGE.size(),
                        0,
                        "10.32.0.0/12",
                        List.of(new IpamReport.Entry("10.32.0.0", 70, C, "c", false, 1)),
                        List.of(),
                        List.of("web 10.32.0.0/12"),
                        List.of("disk"),
                        List.of(new IpamReport.Clash("one", Cidr.parse("10.32.0.5/12"), "00:00:00:00:00:01", B)),
                        List.of(new IpamReport.Clash("two", Cidr.parse("10.32.0.6/12"), C, C)),
                        List.of("lost"),
                        List.of()));
        assertThat(ReportReader.ipamStatus(Map.of(ReportReader.PATH, written())::get))
                .contains(new IpamReport.Status(false, "summary", Optional.empty()));
    }

    @Test
    void hostAndProblemsAreReadWhole() throws IOException {
        AgentReport report = ReportReader.parse(written());

        assertThat(report.host()).contains(StatusBuilder.HOST);
        assertThat(report.ipv6()).contains(IPV6);
        assertThat(report.dnsAddress()).contains("172.17.0.1:53");
        assertThat(report.sleeveOnly()).contains(List.of(SkipReason.Code.OPENVSWITCH_MISSING));
        assertThat(report.problems().orElseThrow())
                .contains(SILENCE)
                .extracting(Problem::code)
                .containsExactly(
                        ProblemCode.DEVICES_CHANGED,
                        ProblemCode.CONNECTION_FAILED,
                        ProblemCode.SLEEVE_FALLBACK,
                        ProblemCode.IPAM_CONFLICT,
                        ProblemCode.IPAM_OWNER_UNREACHABLE,
                        ProblemCode.HOST_RULES,
                        ProblemCode.VXLAN_NOT_RECEIVED,
                        ProblemCode.AGENT_HUNG);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Router",
                "Port",
                "Connections",
                "State",
                "Failure",
                "Fallback",
                "BlackHole",
                "MACs",
                "Entries",
                "IsKnownPeer",
                "DBPrefix",
                "Code",
                "Type"
            })
    void missingKeyIsAnErrorThatNamesIt(String key) {
        assertThatThrownBy(() -> ReportReader.parse(written().replace('"' + key + '"', "\"Renamed\"")))
                .isInstanceOf(ReportReader.MalformedException.class)
                .hasMessageContaining(key);
    }

    @Test
    void reportOfAStartingAgentIsReadable() throws IOException {
        AgentReport report = ReportReader.parse(JsonWriter.goCompact(ReportBuilder.of(StatusBuilder.STARTING)));

        assertThat(report.problems()).isPresent();
        assertThat(report.router().portOrDefault()).isEqualTo(6783);
    }

    @Test
    void recordedReportOfWeaveNetGetsCodes() throws IOException {
        AgentReport report = ReportReader.parse(CapturedReport.golden("node2-report"));

        assertThat(report.problems()).isEmpty();
        assertThat(report.router().connections())
                .flatMap(each -> each.failure().stream().toList())
                .containsExactly(ConnectionFailure.SELF);
        assertThat(report.router().connectionTo("00:00:00:00:00:01").flatMap(ConnectionReport::overlay))
                .contains("fastdp");
    }

    @Test
    void everyCodeIsDocumented() throws IOException {
        List<String> codes = Stream.of(
                        ProblemCode.values(),
                        ConnectionFailure.values(),
                        FallbackReason.Kind.values(),
                        SkipReason.Code.values(),
                        FailureCause.values())
                .flatMap(Arrays::stream)
                .map(code -> "`" + code.name().toLowerCase(Locale.ROOT) + "`")
                .toList();

        assertThat(Files.readString(Path.of("../docs/reference/api.md"))).contains(codes);
    }

    /** A report in which every field that the reader knows has a value. */
    private static String written() {
        return JsonWriter.goCompact(ReportBuilder.withoutTables(status(), List.of("02:00:00:00:00:09")));
    }

    private static AgentStatus status() {
        return router().with(new DataPathReport(
                        DataPathReport.Type.SLEEVE,
                        List.of(new SkipReason(SkipReason.Code.OPENVSWITCH_MISSING, "no module"))))
                .with(allocator())
                .with(new RulesStatus("nftables", "flushed"))
                .with(IPV6)
                .with(new DnsStatus(
                        "weave.local.",
                        Optional.of(new InetSocketAddress(InetAddresses.forString("172.17.0.1"), 53)),
                        List.of(),
                        1,
                        0,
                        0,
                        List::of,
                        List.of()))
                .with(new AgentStatus.Health(
                        true,
                        Optional.of(new Problem(ProblemCode.DEVICES_CHANGED, "down")),
                        List.of(SILENCE),
                        Optional.of("stuck")))
                .build();
    }

    private static StatusBuilder router() {
        ConnectionReport live = new ConnectionReport(
                "192.0.2.2:4000",
                false,
                ConnectionState.ESTABLISHED,
                "live",
                "",
                Optional.of(new ConnectionReport.Peer(B, "b")),
                Optional.of(FallbackReason.Kind.NO_DATAPATH),
                Optional.empty(),
                Optional.empty(),
                StatusBuilder.attributes(Map.of("name", "sleeve", "encrypted", true, "reason", "why")));
        ConnectionReport failed = new ConnectionReport(
                "192.0.2.3:6783",
                true,
                ConnectionState.FAILED,
                "error",
                "",
                Optional.empty(),
                Optional.empty(),
                Optional.of(ConnectionFailure.DIAL_REFUSED),
                Optional.of(FailureCause.RELAYED),
                Optional.empty());
        return StatusBuilder.ready()
                .with(new RouterReport.Settings("weave", 1, 2, Optional.of(true), true, "00:00:00:00:00:01", "a", 7000))
                .unicastRoutes(List.of(new RouterReport.UnicastRoute(C, B)))
                .connections(List.of(live, failed))
                .macs(List.of(
                        new MacOwner("02:00:00:00:00:09", B, "b", AgentReport.NO_TIME, Optional.of(Origin.ANNOUNCED))))
                .heldPeers(List.of(new HeldPeer(C, "c", B, "192.0.2.2:6784", 60)))
                .lostPeers(List.of(new RouterReport.LostPeer(C, "192.0.2.3")))
                .with(new RouterReport.PodMtu(1350, "hop", true));
    }

    private static AllocatorStatus allocator() {
        AllocatorStatus.Problems troubles = new AllocatorStatus.Problems(
                Optional.of("disk"),
                List.of(new AllocatorStatus.AddressConflict(
                        "one", Cidr.parse("10.32.0.5/12"), PeerName.of(1), PeerName.of(2))),
                List.of(new AllocatorStatus.AddressConflict(
                        "two", Cidr.parse("10.32.0.6/12"), PeerName.of(3), PeerName.of(3))),
                0,
                List.of("lost"),
                Set.of(),
                Set.of());
        return new AllocatorStatus(
                "summary",
                Optional.empty(),
                RANGE,
                RANGE,
                RANGE.size(),
                0,
                List.of(new AllocatorStatus.Entry("10.32.0.0", 70, PeerName.of(3), "c", false, 1)),
                List.of(),
                List.of(new AllocatorStatus.PendingAllocate("web", RANGE)),
                troubles);
    }
}
