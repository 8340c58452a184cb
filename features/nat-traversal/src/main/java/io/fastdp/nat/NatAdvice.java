package io.fastdp.nat;

import com.google.common.collect.Lists;
import io.fastdp.base.text.Abridged;
import io.fastdp.controller.forwarding.path.FallbackReason;
import io.fastdp.controller.forwarding.routing.FailureCause;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.NatReport;
import io.fastdp.diagnostics.report.RouterReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Decides what {@code fastdp doctor} notes about NAT. Relays and sleeve are slower, but they are no faults there. */
final class NatAdvice {
    private static final int NAMED = 3;

    private NatAdvice() {}

    static List<Finding> notes(AgentReport report) {
        return report.natTraversal()
                .map(NatAdvice::withFlag)
                .orElseGet(() -> withoutFlag(report).stream().toList());
    }

    private static List<Finding> withFlag(NatReport nat) {
        if (nat.error().isPresent()) {
            return List.of(Finding.note(
                    "NAT traversal is off: " + nat.error().get(), "remove that cause, or the flag --nat-traversal"));
        }
        Map<String, List<NatReport.Waiting>> byReason = nat.waiting().stream()
                .filter(node -> !node.advice().isEmpty())
                .collect(Collectors.groupingBy(NatReport.Waiting::code, TreeMap::new, Collectors.toList()));
        return byReason.values().stream()
                .map(nodes -> Finding.note(
                        "no WireGuard tunnel (UDP " + nat.port() + ") leads to " + names(nodes) + ": "
                                + nodes.get(0).reason(),
                        nodes.get(0).advice()))
                .toList();
    }

    private static String names(List<NatReport.Waiting> nodes) {
        return Abridged.join(
                Lists.transform(
                        nodes,
                        node -> node.nickName()
                                + node.relay()
                                        .map(relay -> " (relayed by " + relay + ")")
                                        .orElse(" (over sleeve)")),
                NAMED);
    }

    private static Optional<Finding> withoutFlag(AgentReport report) {
        RouterReport router = report.router();
        boolean usesSleeve = router.connections().stream()
                .filter(ConnectionReport::isEstablished)
                .anyMatch(each -> each.fallback().equals(Optional.of(FallbackReason.Kind.NAT)));
        boolean isRelayed = router.connections().stream()
                .anyMatch(each -> each.cause().equals(Optional.of(FailureCause.BEHIND_NAT)));
        if ((!usesSleeve && !isRelayed) || report.declined().contains("nat-traversal")) {
            return Optional.empty();
        }
        String how = !isRelayed ? "uses sleeve" : usesSleeve ? "uses sleeve and a relay" : "uses a relay";
        return Optional.of(Finding.note(
                "because of NAT, traffic to other nodes " + how + ", which is slower than a direct path in the kernel",
                (report.lacksPassword() ? "set a password, " : "")
                        + "start the agents with --nat-traversal (NAT_TRAVERSAL=1), and open UDP "
                        + (router.portOrDefault() + 2) + " on a node that all others reach"));
    }
}
