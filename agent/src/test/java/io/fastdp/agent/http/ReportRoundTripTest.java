package io.fastdp.agent.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.InetAddresses;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.ConnectionLine;
import io.fastdp.agent.status.DatapathStatus;
import io.fastdp.agent.status.HeldPeerStatus;
import io.fastdp.agent.status.RouterSettings;
import io.fastdp.agent.status.RouterStatus;
import io.fastdp.agent.status.VersionCheck;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.device.SkipReason;
import io.fastdp.controller.forwarding.path.FallbackReason;
import io.fastdp.controller.forwarding.routing.FailureCause;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.IpamReport;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.dns.DnsStatus;
import io.fastdp.firewall.RulesStatus;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.MeshStatus.ConnectionState;
import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.route.IpPrefix;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
    private static final HostResourceNames HOST = new HostResourceNames("br", "dp", "/db/");
    private static final Ipv6Range IPV6 = new Ipv6Range(IpPrefix.parse("fd00::/64"), true, false);
    private static final Problem SILENCE = new Problem(ProblemCode.VXLAN_NOT_RECEIVED, "silence", Optional.of(B));

    @Test
    void routerIsReadWhole() throws IOException {
        ConnectionReport live = new ConnectionReport(
                "192.0.2.2:4000",
                false,
                ConnectionState.ESTABLISHED,
                "live",
                Optional.of(new ConnectionReport.Peer(B, "b")),
                Optional.of("sleeve"),
                true,
                Optional.of(new ConnectionReport.Fallback(Optional.of(FallbackReason.Kind.NO_DATAPATH), "why")),
                Optional.empty(),
                Optional.empty());
        ConnectionReport failed = new ConnectionReport(
                "192.0.2.3:6783",
                true,
                ConnectionState.FAILED,
                "error",
                Optional.empty(),
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.of(ConnectionFailure.DIAL_REFUSED),
                Optional.of(FailureCause.RELAYED));

        assertThat(ReportReader.parse(written()).router())
                .isEqualTo(new RouterReport(
                        "00:00:00:00:00:01",
                        "a",
                        7000,
                        List.of(live, failed),
                        Map.of(C, B),
                        List.of(new RouterReport.MacOwner("02:00:00:00:00:09", B, "b")),
                        Map.of(C, "192.0.2.2:6784"),
                        Map.of(C, "192.0.2.3"),
                        Optional.of(new RouterReport.PodMtu(1350, "hop", true))));
    }

    @Test
    void allocatorIsReadWhole() throws IOException {
        assertThat(ReportReader.parse(written()).ipam())
                .contains(new IpamReport(
                        RANGE,
                        List.of(new IpamReport.Entry(C, "c", 70, false)),
                        List.of("web 10.32.0.0/12"),
                        List.of("disk"),
                        List.of(new IpamReport.Clash("one", Cidr.parse("10.32.0.5/12"), B)),
                        List.of(new IpamReport.Clash("two", Cidr.parse("10.32.0.6/12"), C)),
                        List.of("lost")));
        assertThat(ReportReader.ipamStatus(Map.of(ReportReader.PATH, written())::get))
                .contains(new IpamReport.Status(false, "summary"));
    }

    @Test
    void hostAndProblemsAreReadWhole() throws IOException {
        AgentReport report = ReportReader.withProblems(ReportReader.parse(written()), page -> {
            throw new AssertionError("asked for " + page);
        });

        assertThat(report.host()).contains(HOST);
        assertThat(report.ipv6()).contains(IPV6);
        assertThat(report.dnsAddress()).contains("172.17.0.1:53");
        assertThat(report.sleeveOnly())
                .contains(new AgentReport.SleeveOnly(Set.of(SkipReason.Code.OPENVSWITCH_MISSING)));
        assertThat(report.problems())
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
        AgentReport report = ReportReader.parse(JsonWriter.goCompact(
                ReportBuilder.of(AgentStatus.starting("0.1").with(HOST))));

        assertThat(report.hasCodes()).isTrue();
        assertThat(report.router().portOrDefault()).isEqualTo(6783);
    }

    @Test
    void recordedReportOfWeaveNetGetsCodes() throws IOException {
        AgentReport report = ReportReader.parse(CapturedReport.golden("node2-report"));

        assertThat(report.hasCodes()).isFalse();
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
        DatapathStatus datapath = new DatapathStatus(
                false,
                List.of(new SkipReason(SkipReason.Code.OPENVSWITCH_MISSING, "no module")),
                false,
                "",
                List.of(),
                List::of,
                0,
                List.of(new DatapathStatus.MacStatus(
                        "02:00:00:00:00:09", B, "b", DatapathStatus.MacStatus.Origin.ANNOUNCED, Optional.empty())));
        AgentStatus status = new AgentStatus("0.1", true, VersionCheck.DISABLED, router(), datapath)
                .with(HOST)
                .with(allocator())
                .with(new RulesStatus("nftables", "flushed"))
                .with(new AgentStatus.Ipv6(Optional.of(IPV6), List.of()))
                .with(new DnsStatus(
                        "weave.local.",
                        Optional.of(new InetSocketAddress(InetAddresses.forString("172.17.0.1"), 53)),
                        List.of(),
                        1,
                        0,
                        0,
                        List::of,
                        List.of()))
                .withProblems(List.of(SILENCE))
                .notReady(new Problem(ProblemCode.DEVICES_CHANGED, "down"))
                .withHang(Optional.of("stuck"));
        return JsonWriter.goCompact(ReportBuilder.withoutTables(status, List.of("02:00:00:00:00:09")));
    }

    private static RouterStatus router() {
        ConnectionLine live = new ConnectionLine(
                "192.0.2.2:4000",
                false,
                ConnectionLine.State.ESTABLISHED,
                "live",
                Map.of("name", "sleeve", "encrypted", true, "reason", "why"),
                Optional.of(new PeerId(PeerName.of(2), "b")),
                Optional.of(FallbackReason.Kind.NO_DATAPATH),
                Optional.empty(),
                Optional.empty());
        ConnectionLine failed = new ConnectionLine(
                "192.0.2.3:6783",
                true,
                ConnectionLine.State.FAILED,
                "error",
                Map.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(ConnectionFailure.DIAL_REFUSED),
                Optional.of(FailureCause.RELAYED));
        return new RouterStatus(
                new RouterSettings("00:00:00:00:00:01", "a", 7000, 1, 2, true, true, List.of(), NetworkRole.PRIMARY),
                List.of(),
                List.of(new RouterStatus.UnicastRoute(C, B)),
                List.of(),
                List.of(live, failed),
                0,
                List.of(),
                List.of(new HeldPeerStatus(C, "c", B, "192.0.2.2:6784", Duration.ofMinutes(1))),
                Optional.of(new RouterStatus.PodMtu(1350, "hop", true)),
                Map.of(C, "192.0.2.3"));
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
