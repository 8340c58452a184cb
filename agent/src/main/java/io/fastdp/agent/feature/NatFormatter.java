package io.fastdp.agent.feature;

import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.Metrics;
import io.fastdp.base.text.Plural;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.NatReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.nat.NatStatus;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Describes how the other nodes are reached, and NAT traversal, for the report and the metrics. Pure. */
public final class NatFormatter {
    private NatFormatter() {}

    /** Returns empty without the flag. */
    public static Optional<NatReport> report(AgentStatus status) {
        RouterReport router = status.router();
        return status.feature(NatStatus.class)
                .map(nat -> new NatReport(
                        summary(nat, router), nat.error(), router.portOrDefault() + 2, waiting(nat, router)));
    }

    static String summary(NatStatus nat, RouterReport router) {
        if (nat.error().isPresent()) {
            return "off: " + nat.error().get();
        }
        long tunnelled = tunnelled(router);
        return "on; " + Plural.of(tunnelled, "node") + " through WireGuard"
                + (nat.waiting().isEmpty() ? "" : ", " + nat.waiting().size() + " without a tunnel");
    }

    private static long tunnelled(RouterReport router) {
        return router.connections().stream()
                .filter(ConnectionReport::isEstablished)
                .filter(connection -> connection.wireGuard().isPresent())
                .count();
    }

    private static List<NatReport.Waiting> waiting(NatStatus nat, RouterReport router) {
        if (nat.waiting().isEmpty()) {
            return List.of();
        }
        Map<String, String> nickNames = new HashMap<>();
        router.peers().forEach(peer -> nickNames.put(peer.name(), peer.nickName()));
        Map<String, String> nextHops = router.nextHops();
        List<NatReport.Waiting> all = new ArrayList<>();
        nat.waiting().forEach((peer, obstacle) -> {
            String name = peer.toString();
            Optional<String> relay = Optional.ofNullable(nextHops.get(name))
                    .filter(hop -> !hop.equals(name))
                    .map(hop -> nickNames.getOrDefault(hop, hop));
            all.add(new NatReport.Waiting(
                    name,
                    nickNames.getOrDefault(name, name),
                    relay,
                    obstacle.code(),
                    obstacle.text(),
                    obstacle.advice()));
        });
        all.sort(Comparator.comparing(NatReport.Waiting::name));
        return all;
    }

    /** Every agent has this metric, also without NAT traversal. */
    public static MetricSnapshot peersReached(RouterReport router) {
        List<RouterReport.UnicastRoute> routes = router.unicastRoutes().stream()
                .filter(route -> !route.dest().equals(router.name()))
                .toList();
        long relayed = routes.stream()
                .filter(route -> !route.via().equals(route.dest()))
                .count();
        long tunnelled = tunnelled(router);
        long direct = Math.max(0, routes.size() - relayed - tunnelled);
        return Metrics.gauge(
                "fastdp_peers_reached",
                "Other nodes that traffic reaches, by path.",
                Metrics.by("path", Map.of("direct", direct, "wireguard", tunnelled, "relayed", relayed)));
    }
}
