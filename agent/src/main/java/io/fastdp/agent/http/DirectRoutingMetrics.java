package io.fastdp.agent.http;

import static io.fastdp.agent.http.SingleMetrics.counter;
import static io.fastdp.agent.http.SingleMetrics.gauge;

import io.fastdp.direct.DirectRoutingStatus;
import io.fastdp.direct.path.TunnelReason;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Builds the Prometheus metrics of direct routing. No label names a peer, so their number is fixed. Pure. */
final class DirectRoutingMetrics {
    private DirectRoutingMetrics() {}

    static List<MetricSnapshot> of(DirectRoutingStatus status) {
        return List.of(
                gauge(
                        "fastdp_direct_available",
                        "Whether this node can route directly (1) or not (0).",
                        status.unavailable().isEmpty() ? 1 : 0),
                paths(status.paths()),
                gauge("fastdp_direct_routes", "Routes to the containers of other nodes.", status.routes()),
                counter(
                        "fastdp_direct_fallbacks",
                        "Direct paths that fell back to the tunnel because their probes were lost.",
                        status.fallbacks()),
                counter(
                        "fastdp_direct_refused_packets",
                        "Packets between container addresses that came from the underlay, but not from an agreed peer.",
                        status.refusedPackets()),
                counter(
                        "fastdp_direct_sent_packets",
                        "Packets sent without a tunnel.",
                        status.sent().packets()),
                counter(
                        "fastdp_direct_sent_bytes",
                        "Bytes sent without a tunnel.",
                        status.sent().bytes()),
                counter(
                        "fastdp_direct_received_packets",
                        "Packets received without a tunnel.",
                        status.received().packets()),
                counter(
                        "fastdp_direct_received_bytes",
                        "Bytes received without a tunnel.",
                        status.received().bytes()));
    }

    /** Includes every state, so that a series does not vanish with its last path. */
    private static MetricSnapshot paths(List<DirectRoutingStatus.Path> paths) {
        List<Optional<TunnelReason>> states = new ArrayList<>(List.of(Optional.empty()));
        for (TunnelReason reason : TunnelReason.values()) {
            states.add(Optional.of(reason));
        }
        GaugeSnapshot.Builder gauge = GaugeSnapshot.builder()
                .name("fastdp_direct_paths")
                .help("Paths to peers that are direct, or use the tunnel for the reason that the state names.");
        for (boolean ipv6 : new boolean[] {false, true}) {
            for (Optional<TunnelReason> state : states) {
                gauge.dataPoint(GaugeDataPointSnapshot.builder()
                        .value((double) paths.stream()
                                .filter(path ->
                                        path.ipv6() == ipv6 && path.tunnelled().equals(state))
                                .count())
                        .labels(Labels.of(
                                "ip_version",
                                ipv6 ? "6" : "4",
                                "state",
                                state.map(DirectRoutingFormatter::code).orElse("direct")))
                        .build());
            }
        }
        return gauge.build();
    }
}
