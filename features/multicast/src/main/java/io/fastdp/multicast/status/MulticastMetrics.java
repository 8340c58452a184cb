package io.fastdp.multicast.status;

import static io.fastdp.feature.Metrics.counter;
import static io.fastdp.feature.Metrics.gauge;

import io.fastdp.multicast.MulticastStatus;
import io.fastdp.multicast.group.CopyCounts;
import io.fastdp.multicast.group.FloodReason;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Builds the Prometheus metrics of multicast snooping. No label names a group or a peer, so their number is fixed.
 * Pure.
 */
public final class MulticastMetrics {
    private MulticastMetrics() {}

    public static List<MetricSnapshot> of(MulticastStatus status) {
        CopyCounts copies = status.copies();
        return List.of(
                gauge(
                        "fastdp_multicast_filter_working",
                        "Whether the kernel applies the multicast filter (1) or refuses it (0).",
                        status.kernelError().isEmpty() ? 1 : 0),
                gauge(
                        "fastdp_multicast_groups",
                        "Groups that have a subscriber on this node.",
                        MulticastFormatter.groups(status)),
                gauge(
                        "fastdp_multicast_subscribers",
                        "Interfaces on this node that have joined a group.",
                        MulticastFormatter.subscribers(status)),
                byReason(
                        "fastdp_multicast_flooded",
                        "Whether this node asks for all groups for this reason (1) or not (0).",
                        reason -> status.local().flood().equals(reason) ? 1 : 0),
                byReason(
                        "fastdp_multicast_flooded_peers",
                        "Peers that are sent all groups, by reason.",
                        reason -> status.peers().values().stream()
                                .filter(peer -> peer.flood().equals(reason))
                                .count()),
                counter(
                        "fastdp_multicast_sent_packets",
                        "Copies of multicast frames that were sent to neighbours.",
                        copies.sentPackets()),
                counter("fastdp_multicast_sent_bytes", "Bytes in the copies that were sent.", copies.sentBytes()),
                counter(
                        "fastdp_multicast_suppressed_packets",
                        "Copies of multicast frames that were not sent because they would reach no subscriber.",
                        copies.suppressedPackets()),
                counter(
                        "fastdp_multicast_suppressed_bytes",
                        "Bytes in the copies that were suppressed.",
                        copies.suppressedBytes()));
    }

    /** Includes every reason, so that a series does not vanish with its last node. */
    private static MetricSnapshot byReason(String name, String help, ToLongFunction<Optional<FloodReason>> value) {
        Map<Labels, Long> series = new HashMap<>();
        for (FloodReason reason : FloodReason.values()) {
            series.put(Labels.of("reason", reason.code()), value.applyAsLong(Optional.of(reason)));
        }
        return gauge(name, help, series);
    }
}
