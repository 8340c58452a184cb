package io.fastdp.diagnostics.doctor.check;

import com.google.common.net.HostAndPort;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import io.fastdp.diagnostics.doctor.reading.AgentSnapshot;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.IpamReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.mesh.MeshStatus.ConnectionState;
import io.fastdp.mesh.peer.PeerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Creates the {@code fastdp doctor} findings about nodes that own IP address ranges but are not connected to the
 * cluster.
 *
 * <p>{@code fastdp rmpeer} reclaims such ranges, but causes duplicate addresses if the node is still running. A finding
 * therefore advises that command only if this node tries to connect to the other node and no agent responds there,
 * or if a running node has taken over its nickname.
 */
final class UnreachableRangeOwners {
    private static final int MAX_LISTED = 3;

    private UnreachableRangeOwners() {}

    static List<Finding> of(AgentSnapshot agent) {
        Map<String, Long> sizes = new TreeMap<>();
        Map<String, String> names = new HashMap<>();
        for (IpamReport.Entry entry : agent.ipam().map(IpamReport::entries).orElse(List.of())) {
            if (!entry.reachable() && entry.size() > 0 && isLasting(agent, entry.peer())) {
                sizes.merge(entry.peer(), entry.size(), Long::sum);
                names.put(entry.peer(), PeerId.displayName(entry.peer(), entry.nickName()));
            }
        }
        Map<String, String> lastHosts = new HashMap<>();
        agent.router().ifPresent(router -> router.lostPeers().forEach(peer -> lastHosts.put(peer.name(), peer.host())));
        List<String> unanswered = agent.stableConnections().stream()
                .filter(ConnectionCheck::isUnanswered)
                .map(ConnectionReport::address)
                .toList();
        List<Finding> findings = new ArrayList<>();
        sizes.forEach((peer, size) -> {
            String name = names.getOrDefault(peer, peer);
            String owns = " is unreachable and owns " + size + " addresses, which cannot be allocated";
            Finding finding = hasNamesake(agent, peer, name)
                    ? Finding.of(
                            Severity.WARNING,
                            name + " is running, but another peer of that name, " + peer + "," + owns,
                            "if the host was reinstalled or replaced, run `fastdp rmpeer --gone " + peer + "`")
                    : Finding.of(Severity.WARNING, name + owns, advice(peer, lastHosts, unanswered));
            findings.add(finding.identifiedBy(new Problem.Key(ProblemCode.IPAM_OWNER_UNREACHABLE, peer)));
        });
        return findings;
    }

    /** Whether this node, or another peer to which it is connected, has the peer's nickname. */
    private static boolean hasNamesake(AgentSnapshot agent, String peer, String nickName) {
        return agent.router().map(RouterReport::nickName).equals(Optional.of(nickName))
                || agent.connections().stream()
                        .flatMap(each -> each.peer().stream())
                        .anyMatch(each ->
                                each.nickName().equals(nickName) && !each.name().equals(peer));
    }

    /** A starting agent has not reached any peer yet, and one of its first attempts may lead to this one. */
    private static boolean isLasting(AgentSnapshot agent, String peer) {
        boolean wasUnreachable = agent.earlier().flatMap(AgentReport::ipam).stream()
                .flatMap(before -> before.entries().stream())
                .anyMatch(entry -> entry.peer().equals(peer) && !entry.reachable());
        return wasUnreachable
                && agent.connections().stream().noneMatch(each -> each.state() == ConnectionState.CONNECTING);
    }

    private static String advice(String peer, Map<String, String> lastHosts, List<String> unanswered) {
        String last = lastHosts.get(peer);
        List<String> candidates = unanswered.stream()
                .filter(address -> last == null ? !lastHosts.containsValue(host(address)) : last.equals(host(address)))
                .limit(MAX_LISTED)
                .toList();
        if (candidates.isEmpty()) {
            return "it may still be running: start its agent if that is stopped, or run `fastdp connect "
                    + (last == null ? "HOST" : last) + "` and then `fastdp doctor`";
        }
        return "restart it; if it is "
                + (last == null ? "the node at " + String.join(" or ", candidates) + " and " : "")
                + "permanently gone, run `fastdp rmpeer --gone " + peer + "`";
    }

    private static String host(String address) {
        return HostAndPort.fromString(address).getHost();
    }
}
