package io.fastdp.agent.http;

import io.fastdp.guard.GuardStatus;
import io.fastdp.guard.table.ClaimType;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;

/** Builds the Prometheus metrics of the source guard. Pure. */
final class SourceGuardMetrics {
    private SourceGuardMetrics() {}

    static List<MetricSnapshot> of(GuardStatus status) {
        CounterSnapshot.Builder refused = CounterSnapshot.builder()
                .name("fastdp_source_guard_refused")
                .help("Frames in which a local container claimed an address that it does not own.");
        for (ClaimType type : ClaimType.values()) {
            refused.dataPoint(CounterDataPointSnapshot.builder()
                    .value((double) status.refused(type))
                    .labels(Labels.of("claim", type.code()))
                    .build());
        }
        return List.of(
                SingleMetrics.gauge(
                        "fastdp_source_guard_active",
                        "Whether the source guard is in force on this node (1) or not (0).",
                        status.state() == GuardStatus.State.ON ? 1 : 0),
                refused.build());
    }
}
