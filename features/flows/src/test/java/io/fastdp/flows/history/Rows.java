package io.fastdp.flows.history;

import com.google.common.net.InetAddresses;
import io.fastdp.flows.report.NodeExport;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.explain.Port;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Builds histories for tests. Connections are TCP, and workloads are in the namespace {@code shop}. */
public final class Rows {
    public static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");

    private Rows() {}

    public static FlowEnd app(String name) {
        return app(name, Map.of("app", name));
    }

    public static FlowEnd app(String name, Map<String, String> labels) {
        return FlowEnd.workload("shop", name, labels, List.of());
    }

    /**
     * A pod as an agent records it.
     *
     * @param controller its kind; blank for none
     * @param labels as {@code key=value}, or only the key of a generated one
     */
    public static FlowEnd pod(String controller, String name, String... labels) {
        Map<String, String> kept = new HashMap<>();
        List<String> generated = new ArrayList<>();
        for (String each : labels) {
            int equals = each.indexOf('=');
            if (equals < 0) {
                generated.add(each);
            } else {
                kept.put(each.substring(0, equals), each.substring(equals + 1));
            }
        }
        return app(name, kept).with(new FlowEnd.Template(controller, generated, List.of()));
    }

    /** Exports the history of one node. */
    public static NodeExport export(String node, Set<FlowEnd> running, List<FlowRow> rows) {
        byte[] encoded = new NodeHistory(history(rows).header(), List.copyOf(running), running, rows).encode();
        return new NodeExport(node, true, Optional.of(Base64.getEncoder().encodeToString(encoded)), "");
    }

    public static FlowRow later(FlowRow row, int seconds) {
        return new FlowRow(
                row.flow(), row.isBlocked(), row.seenBy(), blocked(row, seconds).tally());
    }

    public static FlowEnd outside(int number) {
        return FlowEnd.at(FlowEnd.Kind.OUTSIDE, "", InetAddresses.fromInteger(0xc6120000 + number));
    }

    public static FlowRow allowed(FlowEnd source, FlowEnd destination, int port) {
        return new FlowRow(
                new RecordedFlow(source, destination, new Port(6, port)),
                false,
                FlowRow.SeenBy.BOTH,
                Tally.of(1, NOW, NOW));
    }

    public static FlowRow blocked(FlowRow row, int secondsLater) {
        Instant time = NOW.plusSeconds(secondsLater);
        return new FlowRow(row.flow(), true, row.seenBy(), Tally.of(1, time, time));
    }

    public static NodeHistory history(List<FlowRow> rows) {
        return new NodeHistory(
                new NodeHistory.Header(NOW, NOW, List.of(IpPrefix.parse("10.32.0.0/12")), Map.of()), List.of(), rows);
    }
}
