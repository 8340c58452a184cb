package io.fastdp.diagnostics.report;

import com.google.common.primitives.Doubles;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonFieldException;
import io.fastdp.mesh.MeshStatus.ConnectionState;
import io.fastdp.netlink.MacAddress;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads an agent's status from its HTTP API. It accepts the reports of fastdp and of Weave Net. A
 * required key that is missing or has the wrong type is an error. Unknown keys and codes, which a newer agent may add,
 * are tolerated.
 */
public record ReportReader(String address, Pages agent) implements StatusSource {
    /** The path of the report without its large tables. */
    public static final String PATH = "/report?tables=false";

    /** The same with the entry of one MAC address, which the caller appends. */
    public static final String PATH_WITH_MAC = PATH + "&mac=";

    /** The table of peers grows with the square of their number. */
    public static final int MAX_NODES_WITH_TABLES = 100;

    /** These are checked with the report, so that the tools which interpret them need not expect an error. */
    private static final List<Section<?>> BUILT_IN_SECTIONS = List.of(
            CacheReport.SECTION,
            EspOffloadReport.SECTION,
            NatReport.SECTION,
            FixedRangeReport.SECTION,
            GuestReport.SECTION,
            IsolationReport.SECTION);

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
        JsonField root = JsonField.parse(json);
        try {
            if (!root.has("Problems")) {
                return withCodes(root).as(AgentReport.class);
            }
            root.get("Router").get("Connections").listOrEmpty().forEach(ReportReader::requireCodes);
            AgentReport report = root.as(AgentReport.class);
            BUILT_IN_SECTIONS.forEach(report::section);
            return report;
        } catch (IllegalArgumentException e) {
            throw new MalformedException(e);
        }
    }

    /** Converts a report of Weave Net's router, by deriving the codes of its connections from their texts. */
    private static JsonField withCodes(JsonField root) {
        JsonField router = root.get("Router");
        if (router.get("Connections").isList()) {
            router = router.with("Connections", router.get("Connections").list(ReportReader::connectionWithCodes));
        }
        return root.with("Router", router.value());
    }

    private static Object connectionWithCodes(JsonField connection) {
        ConnectionReport plain = connection.as(ConnectionReport.class);
        if (plain.isBroken()) {
            return connection
                    .with("Failure", WeaveNetText.failure(plain.info()).name())
                    .value();
        }
        return WeaveNetText.peer(plain.info())
                .map(peer -> connection.with("Name", peer.name()).with("NickName", peer.nickName()))
                .orElse(connection)
                .value();
    }

    /** Checks the keys that a connection needs only in some states. */
    private static void requireCodes(JsonField connection) {
        ConnectionReport read = connection.as(ConnectionReport.class);
        if (read.state() != ConnectionState.CONNECTING) {
            connection.get(read.isBroken() ? "Failure" : "Name").string();
        }
        read.fallbackText().ifPresent(text -> connection.get("Fallback").string());
    }

    /** Asks the agent for the state of its allocator; empty if it has none. */
    public static Optional<IpamReport.Status> ipamStatus(Pages agent) throws IOException {
        String body = agent.get(PATH);
        // Weave Net answers 404 unless the request has an Accept header.
        JsonField root = body.startsWith("{") ? JsonField.parse(body) : JsonField.root(Map.of());
        if (!root.has("Problems")) {
            return WeaveNetText.ipamStatus(agent.get("/status"));
        }
        try {
            return root.get("IPAMStatus").optional(status -> status.as(IpamReport.Status.class));
        } catch (JsonFieldException e) {
            throw new MalformedException(e);
        }
    }

    @Override
    public AgentReport report() throws IOException {
        return parse(agent.get(PATH));
    }

    /** Returns the report with its tables, unless the network is large. */
    public static AgentReport withTablesIfSmall(Pages agent) throws IOException {
        AgentReport brief = parse(agent.get(PATH));
        return brief.router().unicastRoutes().size() > MAX_NODES_WITH_TABLES ? brief : parse(agent.get("/report"));
    }

    @Override
    public Optional<RouterReport.MacOwner> ownerOf(MacAddress mac) throws IOException {
        return parse(agent.get(PATH_WITH_MAC + mac)).router().ownerOf(mac);
    }

    @Override
    public Map<Counter, Long> counters() throws IOException {
        Map<Counter, Long> values = new EnumMap<>(Counter.class);
        for (String line : agent.get("/metrics").lines().toList()) {
            Double value = Doubles.tryParse(line.substring(line.lastIndexOf(' ') + 1));
            for (Counter counter : Counter.values()) {
                if (value != null && line.startsWith(counter.series())) {
                    values.merge(counter, Math.round(value), Long::sum);
                }
            }
        }
        return values;
    }

    /** The response is not a JSON object if there are no addresses. */
    @Override
    public Set<String> addressHolders() throws IOException {
        String page = agent.get("/ip");
        return page.startsWith("{")
                ? AllocatedAddresses.read(page).byIdentifier().keySet()
                : Set.of();
    }
}
