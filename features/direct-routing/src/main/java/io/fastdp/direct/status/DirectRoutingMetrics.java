package io.fastdp.direct.status;

import static io.fastdp.feature.Metrics.counter;
import static io.fastdp.feature.Metrics.gauge;

import io.fastdp.direct.DirectRoutingStatus;
import io.fastdp.direct.path.TunnelReason;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Builds the Prometheus metrics of direct routing. No label names a peer, so their number is fixed. Pure. */
public final class DirectRoutingMetrics {
    private DirectRoutingMetrics() {}

    public static List<MetricSnapshot> of(DirectRoutingStatus status) {
        return List.of(
                gauge(
                        "fastdp_direct_available",
                        "Whether this node can route directly (1) or not (0).",
                        status.unavailable().isEmpty() ? 1 : 0),
                paths(status.paths()),
                gauge(
                        "fastdp_direct_routes",
                        "Addresses of other nodes' containers that are reached directly.",
                        status.routes()),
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
        Map<Labels, Long> series = new HashMap<>();
        for (boolean ipv6 : new boolean[] {false, true}) {
            series.put(labels(ipv6, Optional.empty()), 0L);
            for (TunnelReason reason : TunnelReason.values()) {
                series.put(labels(ipv6, Optional.of(reason)), 0L);
            }
        }
        paths.forEach(path -> series.merge(labels(path.ipv6(), path.tunnelled()), 1L, Long::sum));
        return gauge(
                "fastdp_direct_paths",
                "Paths to peers that are direct, or use the tunnel for the reason that the state names.",
                series);
    }

    private static Labels labels(boolean ipv6, Optional<TunnelReason> tunnelled) {
        String state = tunnelled.map(TunnelReason::name).orElse("direct").toLowerCase(Locale.ROOT);
        return Labels.of("ip_version", ipv6 ? "6" : "4", "state", state);
    }
}
