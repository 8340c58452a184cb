package io.fastdp.agent.http;

import io.fastdp.agent.status.AgentStatus;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.NatReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.nat.NatStatus;
import io.fastdp.nat.tunnel.Obstacle;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Describes how the other nodes are reached, and NAT traversal, for the report and the metrics. Pure. */
final class NatFormatter {
    private NatFormatter() {}

    /** Returns empty without the flag. */
    static Optional<NatReport> report(AgentStatus status) {
        RouterReport router = status.router();
        return status.features()
                .nat()
                .map(nat -> new NatReport(
                        summary(nat, router), nat.error(), router.portOrDefault() + 2, waiting(nat, router)));
    }

    private static String summary(NatStatus nat, RouterReport router) {
        if (nat.error().isPresent()) {
            return "off: " + nat.error().get();
        }
        long tunnelled = tunnelled(router);
        return "on; " + tunnelled + (tunnelled == 1 ? " node" : " nodes") + " through WireGuard"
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

    static List<MetricSnapshot> metrics(AgentStatus status) {
        RouterReport router = status.router();
        List<RouterReport.UnicastRoute> routes = router.unicastRoutes().stream()
                .filter(route -> !route.dest().equals(router.name()))
                .toList();
        long relayed = routes.stream()
                .filter(route -> !route.via().equals(route.dest()))
                .count();
        long tunnelled = tunnelled(router);
        long direct = Math.max(0, routes.size() - relayed - tunnelled);
        List<MetricSnapshot> metrics = new ArrayList<>(List.of(Metrics.gauge(
                "fastdp_peers_reached",
                "Other nodes that traffic reaches, by path.",
                Metrics.by("path", Map.of("direct", direct, "wireguard", tunnelled, "relayed", relayed)))));
        status.features().nat().ifPresent(nat -> {
            Map<String, Long> waiting = new HashMap<>();
            List.of(Obstacle.values()).forEach(obstacle -> waiting.put(obstacle.code(), 0L));
            nat.waiting().values().forEach(obstacle -> waiting.merge(obstacle.code(), 1L, Long::sum));
            metrics.add(Metrics.gauge(
                    "fastdp_nat_traversal_active",
                    "Whether NAT traversal works on this node (1) or not (0).",
                    nat.error().isEmpty() ? 1 : 0));
            metrics.add(Metrics.gauge(
                    "fastdp_nat_traversal_waiting",
                    "Nodes to which a WireGuard tunnel is wanted but missing, by reason.",
                    Metrics.by("reason", waiting)));
        });
        return metrics;
    }
}
