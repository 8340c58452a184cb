package io.fastdp.agent.http;

import io.fastdp.guard.GuardStatus;
import io.fastdp.guard.table.ClaimType;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Builds the Prometheus metrics of the source guard. Pure. */
final class SourceGuardMetrics {
    private SourceGuardMetrics() {}

    static List<MetricSnapshot> of(GuardStatus status) {
        Map<Labels, Long> refused = new HashMap<>();
        for (ClaimType type : ClaimType.values()) {
            refused.put(Labels.of("claim", type.code()), status.refused(type));
        }
        return List.of(
                Metrics.gauge(
                        "fastdp_source_guard_active",
                        "Whether the source guard is in force on this node (1) or not (0).",
                        status.state() == GuardStatus.State.ON ? 1 : 0),
                Metrics.counter(
                        "fastdp_source_guard_refused",
                        "Frames in which a local container claimed an address that it does not own.",
                        refused));
    }
}
