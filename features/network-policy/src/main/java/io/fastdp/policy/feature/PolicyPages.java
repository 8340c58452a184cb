package io.fastdp.policy.feature;

import static io.fastdp.feature.Metrics.by;
import static io.fastdp.feature.Metrics.counter;
import static io.fastdp.feature.Metrics.gauge;

import io.fastdp.base.json.Json;
import io.fastdp.policy.blocked.BlockedPort;
import io.fastdp.policy.enforcement.PolicyStatus;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.UnknownSnapshot;
import io.prometheus.metrics.model.snapshots.UnknownSnapshot.UnknownDataPointSnapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import tools.jackson.databind.node.ObjectNode;

/** Formats the status of network policies for Prometheus and for the web page. Pure. */
final class PolicyPages {
    /** How many of the most frequently blocked ports the web page lists. */
    private static final int PORTS = 10;

    private PolicyPages() {}

    static List<MetricSnapshot> metrics(PolicyStatus policies) {
        PolicyStatus.Counts counts = policies.counts();
        return List.of(
                gauge("fastdp_policies", "Network policies of the cluster.", policies.policies()),
                gauge(
                        "fastdp_policies_isolating",
                        "Network policies that isolate a pod of this node.",
                        policies.isolating()),
                gauge(
                        "fastdp_policies_in_force",
                        "Whether network policies are enforced on this node (1) or not (0).",
                        policies.obstacle().isEmpty() ? 1 : 0),
                gauge("fastdp_policy_mistakes", "Errors in network policies.", policies.errors()),
                gauge("fastdp_policy_pods_waiting", "New pods that wait for their policies.", policies.waiting()),
                counter("fastdp_policy_changes", "Policy table updates that the kernel accepted.", counts.changes()),
                counter("fastdp_policy_refusals", "Policy table updates that the kernel rejected.", counts.refusals()),
                counter(
                        "fastdp_policy_repairs",
                        "Changes to policy tables by other programs that were reverted.",
                        counts.repairs()),
                counter("fastdp_policy_faults", "Attempts to enforce policies that failed.", counts.faults()),
                counter(
                        "fastdp_policy_dropped_packets",
                        "Packets that policies dropped, by reason.",
                        by("reason", counts.dropped())),
                counter(
                        "fastdp_policy_denied_connections",
                        "Connection attempts that cluster policies denied, by rule.",
                        denied(counts)),
                gauge(
                        "fastdp_policy_name_addresses",
                        "Addresses that rules with domainNames allow.",
                        counts.names().addresses()),
                counter(
                        "fastdp_policy_name_evictions",
                        "Addresses of domainNames that were forgotten early, because their table was full.",
                        counts.names().evictions()),
                counter(
                        "weavenpc_blocked_connections",
                        "Connection attempts blocked by policy controller.",
                        blocked(counts)),
                // The name of a counter would end with _total.
                UnknownSnapshot.builder()
                        .name("weavenpc_policy_enforcement_errors")
                        .help("Errors encountered while enforcing policies.")
                        .dataPoint(UnknownDataPointSnapshot.builder()
                                .value((double) counts.refusals() + counts.faults())
                                .build())
                        .build());
    }

    private static Map<Labels, Long> denied(PolicyStatus.Counts counts) {
        Map<Labels, Long> denied = new HashMap<>();
        counts.denied()
                .forEach((rule, count) -> denied.put(
                        Labels.of(
                                "tier",
                                rule.tier(),
                                "policy",
                                rule.policy(),
                                "direction",
                                rule.direction(),
                                "rule",
                                rule.rule()),
                        count));
        return denied;
    }

    private static Map<Labels, Long> blocked(PolicyStatus.Counts counts) {
        Map<Labels, Long> blocked = new HashMap<>();
        counts.blocked().forEach((port, count) -> {
            String protocol = port.protocol().toLowerCase(Locale.ROOT);
            blocked.put(Labels.of("dport", String.valueOf(port.port()), "protocol", protocol), count);
        });
        return blocked;
    }

    static ObjectNode webPage(PolicyStatus policies) {
        PolicyStatus.Counts counts = policies.counts();
        return Json.object()
                .put("summary", policies.described())
                .put("all", policies.policies())
                .put("isolating", policies.isolating())
                .putPOJO("mistakes", policies.errors())
                .putPOJO(
                        "dropped",
                        counts.dropped().entrySet().stream()
                                .filter(entry -> entry.getValue() > 0)
                                .sorted(Map.Entry.<String, Long>comparingByValue()
                                        .reversed())
                                .map(entry -> Json.object()
                                        .put("reason", entry.getKey())
                                        .put("packets", entry.getValue()))
                                .toList())
                .putPOJO(
                        "blocked",
                        counts.blocked().entrySet().stream()
                                .sorted(Map.Entry.<BlockedPort, Long>comparingByValue()
                                        .reversed())
                                .limit(PORTS)
                                .map(entry -> Json.object()
                                        .put("protocol", entry.getKey().protocol())
                                        .put("port", entry.getKey().port())
                                        .put("connections", entry.getValue()))
                                .toList());
    }
}
