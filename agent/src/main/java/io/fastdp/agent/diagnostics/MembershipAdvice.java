package io.fastdp.agent.diagnostics;

import io.fastdp.base.text.Abridged;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.kubernetes.peers.ListedPeer;
import io.fastdp.kubernetes.peers.PeerList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Notes who is in the mesh of a Kubernetes cluster besides its nodes. That may be intended, so it is no fault. */
final class MembershipAdvice {
    private static final int NAMED = 5;

    private MembershipAdvice() {}

    static Optional<Finding> strangers(AgentReport report, Set<String> nodes, PeerList list) {
        RouterReport router = report.router();
        Set<String> listed = list.peers().stream()
                .filter(peer -> nodes.contains(peer.nodeName()))
                .map(ListedPeer::peerName)
                .collect(Collectors.toSet());
        List<String> strangers = router.nextHops().keySet().stream()
                .filter(peer -> !peer.equals(router.name()) && !listed.contains(peer))
                .filter(peer -> !isStarting(router.connectionTo(peer), nodes, list))
                .sorted()
                .map(peer -> router.connectionTo(peer)
                        .map(it -> it.remote() + " (peer " + peer + " at " + it.host() + ")")
                        .orElse(peer + " behind a relay"))
                .toList();
        if (strangers.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Finding.note(
                "the mesh has " + (strangers.size() == 1 ? "a peer that is no Node" : "peers that are no Nodes")
                        + " of this cluster: " + Abridged.join(strangers, NAMED),
                "unless that is intended, " + (report.lacksPassword() ? "set a" : "change the")
                        + " password, and reclaim the addresses with `fastdp rmpeer --gone`"));
    }

    /** A new node's agent connects before it enters the list. Any host can claim a nickname, so it counts only until then. */
    private static boolean isStarting(Optional<ConnectionReport> connection, Set<String> nodes, PeerList list) {
        return connection
                .flatMap(ConnectionReport::peer)
                .filter(peer -> nodes.contains(peer.nickName()) && !list.hasNode(peer.nickName()))
                .isPresent();
    }
}
