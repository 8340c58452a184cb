package io.fastdp.flows.history;

import com.google.common.net.InetAddresses;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.explain.Port;
import java.time.Instant;
import java.util.List;
import java.util.Map;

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
