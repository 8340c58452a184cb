package io.fastdp.nat;

import io.fastdp.base.text.Plural;
import io.fastdp.diagnostics.report.NatReport;
import io.fastdp.diagnostics.report.RouterReport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Describes NAT traversal for the status and the report. Pure. */
final class NatFormatter {
    private NatFormatter() {}

    static NatReport report(NatStatus nat, RouterReport router) {
        return new NatReport(summary(nat, router), nat.error(), router.portOrDefault() + 2, waiting(nat, router));
    }

    static String summary(NatStatus nat, RouterReport router) {
        if (nat.error().isPresent()) {
            return "off: " + nat.error().get();
        }
        long tunnelled = router.wireGuardConnections();
        return "on; " + Plural.of(tunnelled, "node") + " through WireGuard"
                + (nat.waiting().isEmpty() ? "" : ", " + nat.waiting().size() + " without a tunnel");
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
        return Collections.unmodifiableList(all);
    }
}
