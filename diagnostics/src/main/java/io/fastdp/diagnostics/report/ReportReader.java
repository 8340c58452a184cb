package io.fastdp.diagnostics.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonFieldException;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.device.SkipReason;
import io.fastdp.controller.forwarding.path.FallbackReason;
import io.fastdp.controller.forwarding.routing.FailureCause;
import io.fastdp.direct.path.TunnelReason;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.MeshStatus.ConnectionState;
import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.netlink.route.IpPrefix;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Parses the JSON status report that an agent serves at {@code /report}. It accepts the reports of every fastdp release
 * and of Weave Net. A required key that is missing or has the wrong type is an error. Unknown keys and enum values,
 * which a newer agent may add, are tolerated. Stateless.
 */
public final class ReportReader {
    /** The path of the report without its large tables. */
    public static final String PATH = "/report?tables=false";

    /** The same with the entry of one MAC address, which the caller appends. */
    public static final String PATH_WITH_MAC = PATH + "&mac=";

    private ReportReader() {}

    /** The agent's HTTP API. */
    @FunctionalInterface
    public interface Pages {
        /** Returns the body of a page, whatever its status. */
        String get(String path) throws IOException;
    }

    /** The response is JSON, but not a valid report. */
    public static final class MalformedException extends IOException {
        private static final long serialVersionUID = 1;

        MalformedException(IllegalArgumentException cause) {
            super("the agent's report cannot be read: " + cause.getMessage(), cause);
        }
    }

    /**
     * Parses a report.
     *
     * @throws IOException if the text is not JSON, or a {@link MalformedException}
     */
    public static AgentReport parse(String json) throws IOException {
        JsonField root = JsonField.parse(json.getBytes(UTF_8));
        try {
            boolean hasCodes = root.has("Problems");
            RouterReport router = router(root.get("Router"), hasCodes);
            return new AgentReport(
                    root.get("Version").optional(version -> version.string()),
                    router,
                    root.get("IPAM").optional(ReportReader::ipam),
                    root.get("Host").optional(ReportReader::host),
                    root.get("IPv6").optional(ReportReader::ipv6),
                    root.get("DNS").optional(dns -> dns.get("Address").string()).filter(address -> !address.isEmpty()),
                    hasCodes ? sleeveOnly(root.get("DataPath")) : LegacyText.sleeveOnly(router.connections()),
                    root.get("Problems").listOrEmpty(ReportReader::problem),
                    hasCodes,
                    !root.get("Router")
                            .get("Encryption")
                            .optional(JsonField::booleanValue)
                            .orElse(true),
                    root.get("DirectRouting").optional(ReportReader::directRouting),
                    root.get("Multicast").optional(ReportReader::multicast));
        } catch (IllegalArgumentException e) {
            throw new MalformedException(e);
        }
    }

    /** Adds the problems of an agent that predates codes, which only its text pages show. Returns any other report as it is. */
    public static AgentReport withProblems(AgentReport report, Pages agent) throws IOException {
        return report.hasCodes()
                ? report
                : report.withProblems(LegacyText.problems(agent.get("/status"), agent.get("/live")));
    }

    /** Asks the agent for the state of its allocator; empty if it has none. */
    public static Optional<IpamReport.Status> ipamStatus(Pages agent) throws IOException {
        String body = agent.get(PATH);
        // Weave Net answers 404 unless the request has an Accept header.
        JsonField root = body.startsWith("{") ? JsonField.parse(body.getBytes(UTF_8)) : JsonField.root(Map.of());
        if (!root.has("Problems")) {
            return LegacyText.ipamStatus(agent.get("/status"));
        }
        try {
            return root.get("IPAMStatus")
                    .optional(status -> new IpamReport.Status(
                            status.get("Ready").booleanValue(),
                            status.get("Text").string()));
        } catch (JsonFieldException e) {
            throw new MalformedException(e);
        }
    }

    private static HostResourceNames host(JsonField host) {
        return new HostResourceNames(
                host.get("Bridge").string(),
                host.get("Datapath").string(),
                host.get("DBPrefix").string());
    }

    private static Ipv6Range ipv6(JsonField ipv6) {
        return new Ipv6Range(
                IpPrefix.parse(ipv6.get("Range").string()),
                ipv6.get("Only").booleanValue(),
                ipv6.get("Masquerade").booleanValue());
    }

    private static DirectRoutingReport directRouting(JsonField routing) {
        return new DirectRoutingReport(
                tunnelReason(routing.get("Unavailable")),
                routing.get("Error").optional(JsonField::string),
                routing.get("ProbeAddress").optional(JsonField::string),
                routing.get("Paths")
                        .list(path -> new DirectRoutingReport.Path(
                                path.get("Name").string(),
                                path.get("IPVersion").intValue() == 6,
                                path.get("Direct").booleanValue(),
                                tunnelReason(path.get("Reason")),
                                path.get("Interface").optional(JsonField::string))));
    }

    private static MulticastReport multicast(JsonField multicast) {
        JsonField flooded = multicast.get("Flooded");
        return new MulticastReport(
                multicast.get("Error").optional(JsonField::string),
                flooded.isMissing() ? Optional.empty() : code(flooded, FloodReason.values()),
                multicast.get("FloodedPeers").list().stream()
                        .flatMap(peer -> code(peer.get("Reason"), FloodReason.values()).stream()
                                .map(reason -> new MulticastReport.FloodedPeer(
                                        peer.get("Name").string(),
                                        peer.get("NickName").string(),
                                        reason)))
                        .toList());
    }

    private static Optional<TunnelReason> tunnelReason(JsonField field) {
        return field.isMissing() ? Optional.empty() : code(field, TunnelReason.values());
    }

    private static Problem problem(JsonField problem) {
        return new Problem(
                code(problem.get("Code"), ProblemCode.values()).orElse(ProblemCode.OTHER),
                problem.get("Text").string(),
                problem.get("Peer").optional(JsonField::string));
    }

    private static Optional<AgentReport.SleeveOnly> sleeveOnly(JsonField dataPath) {
        if (dataPath.isMissing() || !dataPath.get("Type").string().equals("sleeve")) {
            return Optional.empty();
        }
        return Optional.of(new AgentReport.SleeveOnly(dataPath.get("Skipped").list().stream()
                .flatMap(reason -> code(reason.get("Code"), SkipReason.Code.values()).stream())
                .collect(Collectors.toUnmodifiableSet())));
    }

    private static RouterReport router(JsonField router, boolean hasCodes) {
        return new RouterReport(
                router.get("Name").string(),
                router.get("NickName").string(),
                router.get("Port").intValue(),
                nullableList(router, "Connections", each -> connection(each, hasCodes)),
                pairs(nullableList(router, "UnicastRoutes", each -> each), "Dest", "Via"),
                nullableList(router, "MACs", ReportReader::mac),
                pairs(router.get("HeldPeers").listOrEmpty(), "Name", "Address"),
                pairs(router.get("LostPeers").listOrEmpty(), "Name", "Host"),
                router.get("PodMTU").optional(mtu -> podMtu(mtu, hasCodes)));
    }

    private static RouterReport.MacOwner mac(JsonField mac) {
        return new RouterReport.MacOwner(
                mac.get("Mac").string(),
                mac.get("Name").string(),
                mac.get("NickName").string());
    }

    private static RouterReport.PodMtu podMtu(JsonField mtu, boolean hasCodes) {
        String reason = mtu.get("Reason").string();
        return new RouterReport.PodMtu(
                mtu.get("MTU").intValue(),
                reason,
                hasCodes ? mtu.get("BlackHole").booleanValue() : LegacyText.isBlackHole(reason));
    }

    private static ConnectionReport connection(JsonField connection, boolean hasCodes) {
        // A state that this version does not know is not judged, like a first attempt.
        ConnectionState state =
                code(connection.get("State"), ConnectionState.values()).orElse(ConnectionState.CONNECTING);
        boolean failed = state == ConnectionState.FAILED || state == ConnectionState.RETRYING;
        boolean live = state == ConnectionState.ESTABLISHED || state == ConnectionState.PENDING;
        String info = connection.get("Info").string();
        JsonField attributes = connection.get("Attrs");
        return new ConnectionReport(
                connection.get("Address").string(),
                connection.get("Outbound").booleanValue(),
                state,
                info,
                live ? peer(connection, hasCodes) : Optional.empty(),
                attributes.get("name").optional(JsonField::string),
                attributes.get("encrypted").optional(JsonField::booleanValue).orElse(false),
                attributes.get("reason").optional(reason -> fallback(connection, reason.string(), hasCodes)),
                failed ? Optional.of(failure(connection, hasCodes)) : Optional.empty(),
                connection.get("Cause").isMissing()
                        ? Optional.empty()
                        : code(connection.get("Cause"), FailureCause.values()));
    }

    private static Optional<ConnectionReport.Peer> peer(JsonField connection, boolean hasCodes) {
        return hasCodes
                ? Optional.of(new ConnectionReport.Peer(
                        connection.get("Name").string(),
                        connection.get("NickName").string()))
                : LegacyText.peer(connection.get("Info").string());
    }

    private static ConnectionReport.Fallback fallback(JsonField connection, String text, boolean hasCodes) {
        return new ConnectionReport.Fallback(
                hasCodes
                        ? code(connection.get("Fallback"), FallbackReason.Kind.values())
                        : Optional.of(LegacyText.fallback(text)),
                text);
    }

    private static ConnectionFailure failure(JsonField connection, boolean hasCodes) {
        return hasCodes
                ? code(connection.get("Failure"), ConnectionFailure.values()).orElse(ConnectionFailure.OTHER)
                : LegacyText.failure(connection.get("Info").string());
    }

    private static IpamReport ipam(JsonField ipam) {
        return new IpamReport(
                Cidr.parse(ipam.get("Range").string()),
                nullableList(ipam, "Entries", ReportReader::entry),
                nullableList(ipam, "PendingAllocates", JsonField::string),
                ipam.get("Faults").listOrEmpty(JsonField::string),
                ipam.get("Clashes").listOrEmpty(ReportReader::clash),
                ipam.get("Strays").listOrEmpty(ReportReader::clash),
                ipam.get("LosingRanges").listOrEmpty(JsonField::string));
    }

    private static IpamReport.Entry entry(JsonField entry) {
        return new IpamReport.Entry(
                entry.get("Peer").string(),
                entry.get("Nickname").string(),
                entry.get("Size").longValue(),
                entry.get("IsKnownPeer").booleanValue());
    }

    private static IpamReport.Clash clash(JsonField clash) {
        return new IpamReport.Clash(
                clash.get("Ident").string(),
                Cidr.parse(clash.get("CIDR").string()),
                clash.get("Other").string());
    }

    /** Reads a required list that is {@code null} when empty, as Go writes it. */
    private static <T> List<T> nullableList(JsonField object, String key, Function<JsonField, T> reader) {
        return object.has(key)
                ? object.get(key).listOrEmpty(reader)
                : object.get(key).list(reader);
    }

    private static Map<String, String> pairs(List<JsonField> objects, String key, String value) {
        return objects.stream()
                .collect(Collectors.toUnmodifiableMap(
                        each -> each.get(key).string(), each -> each.get(value).string(), (first, later) -> first));
    }

    /** Reads a required code; empty if this version does not know it. */
    private static <E extends Enum<E>> Optional<E> code(JsonField field, E[] known) {
        String name = field.string();
        return Arrays.stream(known)
                .filter(each -> each.name().equalsIgnoreCase(name))
                .findFirst();
    }
}
