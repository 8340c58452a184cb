package io.fastdp.agent.http;

import com.google.common.collect.Lists;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.ConnectionLine;
import io.fastdp.agent.status.DatapathStatus;
import io.fastdp.agent.status.DatapathStatus.FlowStatus;
import io.fastdp.agent.status.DatapathStatus.MacStatus;
import io.fastdp.agent.status.HeldPeerStatus;
import io.fastdp.agent.status.PeerStatus;
import io.fastdp.agent.status.RouterSettings;
import io.fastdp.agent.status.RouterStatus;
import io.fastdp.agent.status.VersionCheck;
import io.fastdp.base.json.JsonObject;
import io.fastdp.base.log.Problem;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.device.SkipReason;
import io.fastdp.netlink.route.IpPrefix;
import java.math.BigInteger;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Builds the status report, the document that {@code GET /report} and {@code fastdp report} return. Its fields are in
 * Weave Net's order. The caller prints it as JSON or through a Go template. The entries of its large lists are built
 * lazily. Pure.
 */
final class ReportBuilder {
    /** Go's zero time, which Weave Net prints for "never". */
    private static final String NO_TIME = "0001-01-01T00:00:00Z";

    private static final DateTimeFormatter SECONDS =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss").withZone(ZoneOffset.UTC);

    private ReportBuilder() {}

    static JsonObject of(AgentStatus status) {
        return of(status, status.router(), status.datapath(), true);
    }

    /** Without peers, broadcast routes, flows and all MAC addresses but the given ones: they are most of it in a large network. */
    static JsonObject withoutTables(AgentStatus status, List<String> macs) {
        RouterStatus router = status.router();
        RouterStatus few = new RouterStatus(
                router.settings(),
                List.of(),
                router.unicastRoutes(),
                List.of(),
                router.connections(),
                router.terminationCount(),
                router.targets(),
                router.held(),
                router.podMtu(),
                router.lostPeers());
        List<MacStatus> asked = macs.isEmpty()
                ? List.of()
                : status.datapath().macs().stream()
                        .filter(each -> macs.contains(each.mac()))
                        .toList();
        return of(status, few, new DatapathStatus(false, List.of(), false, "", List.of(), List::of, 0, asked), false);
    }

    private static JsonObject of(AgentStatus status, RouterStatus router, DatapathStatus datapath, boolean tables) {
        // Every running agent names its host parts. A status without them is rendered exactly as Weave Net's report.
        boolean withCodes = status.parts().isPresent();
        JsonObject report = new JsonObject()
                .with("Ready", status.ready())
                .with("Version", status.version())
                .with("VersionCheck", versionCheck(status.versionCheck()))
                .with("Router", router(router, datapath, withCodes));
        if (router.settings().role() != NetworkRole.PRIMARY) {
            report.with("Mode", router.settings().role().text());
        }
        status.ipam().ifPresent(ipam -> report.with("IPAM", IpamFormatter.report(ipam)));
        status.ipv6()
                .range()
                .ifPresent(range -> report.with(
                        "IPv6",
                        new JsonObject()
                                .with("Range", range.prefix().toString())
                                .with("Only", range.only())
                                .with("Masquerade", range.masquerade())));
        report.withListUnlessEmpty(
                "FormerIPv6",
                status.ipv6().former().stream().map(IpPrefix::toString).toList());
        status.directRouting()
                .ifPresent(routing -> report.with("DirectRouting", DirectRoutingFormatter.report(routing)));
        status.multicast()
                .ifPresent(
                        multicast -> report.with("Multicast", MulticastFormatter.report(multicast, status.router())));
        status.guard()
                .ifPresent(guard -> report.with("SourceGuard", guard.state().code()));
        status.names().ifPresent(names -> report.with("DNS", DnsHandler.report(names, tables)));
        status.parts()
                .ifPresent(parts -> report.with(
                        "Host",
                        new JsonObject()
                                .with("Bridge", parts.bridge())
                                .with("Datapath", parts.datapath())
                                .with("DBPrefix", parts.dbPrefix())));
        if (withCodes) {
            report.with("Problems", problems(status));
            dataPath(status.datapath()).ifPresent(fields -> report.with("DataPath", fields));
            status.ipam()
                    .ifPresent(ipam -> report.with(
                            "IPAMStatus",
                            new JsonObject()
                                    .with(
                                            "Ready",
                                            ipam.unavailableReason().isEmpty()
                                                    && ipam.pendingAllocates().isEmpty())
                                    .with("Text", ipam.summary())));
        }
        return report;
    }

    private static List<JsonObject> problems(AgentStatus status) {
        return Stream.concat(ProblemCollector.withNotReadyReason(status).stream(), status.hang().stream())
                .map(ReportBuilder::problem)
                .toList();
    }

    private static JsonObject problem(Problem problem) {
        JsonObject fields = new JsonObject().with("Code", code(problem.code())).with("Text", problem.text());
        problem.peer().ifPresent(peer -> fields.with("Peer", peer));
        return fields;
    }

    /** Empty until the agent has chosen its data path. */
    private static Optional<JsonObject> dataPath(DatapathStatus datapath) {
        if (!datapath.present() && datapath.skipped().isEmpty()) {
            return Optional.empty();
        }
        String type = datapath.present() ? "openvswitch" : datapath.hasTunnels() ? "vxlan" : "sleeve";
        return Optional.of(new JsonObject()
                .with("Type", type)
                .with(
                        "Skipped",
                        datapath.skipped().stream().map(ReportBuilder::skipped).toList()));
    }

    private static JsonObject skipped(SkipReason reason) {
        return new JsonObject().with("Code", code(reason.code())).with("Text", reason.text());
    }

    private static String code(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static JsonObject versionCheck(VersionCheck check) {
        return new JsonObject()
                .with("Enabled", check.enabled())
                .with("Success", check.success())
                .with("NewVersion", check.newVersion())
                .with(
                        "NextCheckAt",
                        check.nextCheckAt().map(ReportBuilder::time).orElse(NO_TIME));
    }

    private static JsonObject router(RouterStatus router, DatapathStatus datapath, boolean withCodes) {
        RouterSettings settings = router.settings();
        JsonObject fields = new JsonObject()
                .with("Protocol", "weave")
                .with("ProtocolMinVersion", settings.minProtocolVersion())
                .with("ProtocolMaxVersion", settings.maxProtocolVersion())
                .with("Encryption", settings.encryption())
                .with("PeerDiscovery", settings.peerDiscovery())
                .with("Name", settings.name())
                .with("NickName", settings.nickName())
                .with("Port", settings.port())
                .with("Peers", Lists.transform(router.peers(), ReportBuilder::peer))
                .with(
                        "UnicastRoutes",
                        router.unicastRoutes().stream()
                                .map(ReportBuilder::unicast)
                                .toList())
                .with(
                        "BroadcastRoutes",
                        router.broadcastRoutes().stream()
                                .map(ReportBuilder::broadcast)
                                .toList())
                .withListOrNull(
                        "Connections",
                        router.connections().stream()
                                .map(each -> connection(each, withCodes))
                                .toList())
                .with("TerminationCount", router.terminationCount())
                .withListOrNull("Targets", router.targets())
                .with("OverlayDiagnostics", overlays(datapath))
                .with("TrustedSubnets", settings.trustedSubnets())
                .with("Interface", datapath.interfaceName())
                .with("CaptureStats", captureStats(datapath))
                .withListOrNull("MACs", Lists.transform(datapath.macs(), ReportBuilder::mac))
                .withListUnlessEmpty(
                        "HeldPeers",
                        router.held().stream().map(ReportBuilder::held).toList())
                .withListUnlessEmpty(
                        "LostPeers",
                        router.lostPeers().entrySet().stream()
                                .map(peer -> new JsonObject()
                                        .with("Name", peer.getKey())
                                        .with("Host", peer.getValue()))
                                .toList());
        router.podMtu()
                .ifPresent(pod -> fields.with(
                        "PodMTU",
                        new JsonObject()
                                .with("MTU", pod.mtu())
                                .with("Reason", pod.why())
                                .with("BlackHole", pod.blackHole())));
        return fields;
    }

    private static JsonObject held(HeldPeerStatus peer) {
        return new JsonObject()
                .with("Name", peer.name())
                .with("NickName", peer.nickName())
                .with("Via", peer.via())
                .with("Address", peer.address())
                .with("SecondsLeft", peer.left().toSeconds());
    }

    private static JsonObject peer(PeerStatus peer) {
        return new JsonObject()
                .with("Name", peer.name())
                .with("NickName", peer.nickName())
                .with("UID", unsigned(peer.uid()))
                .with("ShortID", peer.shortId())
                .with("Version", unsigned(peer.version()))
                .withListOrNull("Connections", Lists.transform(peer.links(), ReportBuilder::link));
    }

    private static JsonObject link(PeerStatus.Link link) {
        return new JsonObject()
                .with("Name", link.name())
                .with("NickName", link.nickName())
                .with("Address", link.address())
                .with("Outbound", link.outbound())
                .with("Established", link.established());
    }

    private static JsonObject unicast(RouterStatus.UnicastRoute route) {
        return new JsonObject().with("Dest", route.destination()).with("Via", route.via());
    }

    private static JsonObject broadcast(RouterStatus.BroadcastRoute route) {
        return new JsonObject().with("Source", route.source()).withListOrNull("Via", route.via());
    }

    private static JsonObject connection(ConnectionLine connection, boolean withCodes) {
        JsonObject line = new JsonObject()
                .with("Address", connection.address())
                .with("Outbound", connection.outbound())
                .with("State", connection.state().text())
                .with("Info", connection.info());
        if (withCodes) {
            connection
                    .peer()
                    .ifPresent(peer -> line.with("Name", peer.name().toString()).with("NickName", peer.nickName()));
            connection.fallback().ifPresent(kind -> line.with("Fallback", code(kind)));
            connection.failure().ifPresent(failure -> line.with("Failure", code(failure)));
        }
        connection.cause().ifPresent(cause -> line.with("Cause", code(cause)));
        if (connection.attributes().isEmpty()) {
            return line.withNull("Attrs");
        }
        JsonObject attributes = new JsonObject();
        connection.attributes().forEach(attributes::with);
        return line.with("Attrs", attributes);
    }

    private static JsonObject overlays(DatapathStatus datapath) {
        JsonObject overlays = new JsonObject();
        if (datapath.present()) {
            List<FlowStatus> flows = datapath.flows().get();
            overlays.with(
                    "fastdp",
                    new JsonObject()
                            .with(
                                    "Vports",
                                    datapath.vports().stream()
                                            .map(ReportBuilder::vport)
                                            .toList())
                            .with("Flows", Lists.transform(flows, ReportBuilder::flow)));
        }
        return overlays.withNull("sleeve");
    }

    private static JsonObject vport(DatapathStatus.Vport vport) {
        return new JsonObject()
                .with("ID", vport.number())
                .with("Name", vport.name())
                .with("TypeName", vport.typeName());
    }

    private static JsonObject flow(FlowStatus flow) {
        return new JsonObject()
                .with("FlowKeys", flow.keys())
                .with("Actions", flow.actions())
                .with("Packets", flow.packets())
                .with("Bytes", flow.bytes())
                .with("Used", flow.used());
    }

    private static JsonObject captureStats(DatapathStatus datapath) {
        return datapath.present() ? new JsonObject().with("FlowMisses", datapath.flowMisses()) : new JsonObject();
    }

    private static JsonObject mac(MacStatus mac) {
        JsonObject fields = new JsonObject()
                .with("Mac", mac.mac())
                .with("Name", mac.peerName())
                .with("NickName", mac.nickName())
                .with("LastSeen", mac.lastSeen().map(ReportBuilder::time).orElse(NO_TIME));
        // Weave Net has only learned addresses. For the others, Origin explains why they have no time.
        return mac.origin() == MacStatus.Origin.LEARNED
                ? fields
                : fields.with("Origin", mac.origin().text());
    }

    /** RFC 3339 as Go prints it: nanoseconds without trailing zeros. */
    static String time(Instant instant) {
        StringBuilder text = new StringBuilder(SECONDS.format(instant));
        int nanos = instant.get(ChronoField.NANO_OF_SECOND);
        if (nanos != 0) {
            text.append('.').append(String.format("%09d", nanos));
            while (text.charAt(text.length() - 1) == '0') {
                text.setLength(text.length() - 1);
            }
        }
        return text.append('Z').toString();
    }

    private static Object unsigned(long value) {
        return value >= 0 ? (Object) value : new BigInteger(Long.toUnsignedString(value));
    }
}
