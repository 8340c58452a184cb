package io.fastdp.agent.http;

import io.fastdp.ebpf.CacheStatus;
import io.fastdp.ebpf.CacheTraffic;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Builds the Prometheus metrics of the eBPF cache. Pure. */
final class CacheMetrics {
    private CacheMetrics() {}

    static List<MetricSnapshot> of(CacheStatus status) {
        Map<Labels, Long> packets = new HashMap<>();
        Map<Labels, Long> bytes = new HashMap<>();
        for (CacheTraffic.Way way : CacheTraffic.Way.values()) {
            Labels path = Labels.of("path", way.name().toLowerCase(Locale.ROOT));
            packets.put(path, status.traffic().of(way).packets());
            bytes.put(path, status.traffic().of(way).bytes());
        }
        return List.of(
                Metrics.gauge(
                        "fastdp_ebpf_active",
                        "Whether the eBPF cache works on this node (1) or not (0).",
                        status.state() == CacheStatus.State.ON ? 1 : 0),
                Metrics.counter("fastdp_ebpf_packets", "Packets that the eBPF cache has forwarded.", packets),
                Metrics.counter("fastdp_ebpf_bytes", "Bytes that the eBPF cache has forwarded.", bytes));
    }
}
