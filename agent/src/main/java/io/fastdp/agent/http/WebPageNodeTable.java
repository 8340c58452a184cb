package io.fastdp.agent.http;

import io.fastdp.agent.feature.FeatureSnapshot;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.base.json.Json;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.NatReport;
import io.fastdp.diagnostics.report.PeerReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.RouterReport.HeldPeer;
import io.fastdp.feature.FeatureStatus;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.mesh.peer.PeerId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/**
 * Builds the node table of the web status page: how each node is reached from this one, which nodes it is connected to,
 * and how many addresses it owns.
 */
final class WebPageNodeTable {
    /** The maximum number of node names in one list. */
    private static final int SHOWN = 20;

    private final AgentStatus status;
    private final MetricsHistory history;
    private final Function<ConnectionReport, List<FeatureStatus.ConnectionNote>> notes;
    private final Optional<NatReport> nat;
    private final Map<String, PeerReport> peers;
    private final Map<String, String> routes;
    private final Map<String, HeldPeer> held;
    private final Map<String, Long> addresses = new HashMap<>();
    private final Map<String, String> owners = new HashMap<>();
    private final Map<String, Neighbours> neighbours = new HashMap<>();
    private final Map<String, String> neighbourAddresses = new HashMap<>();

    WebPageNodeTable(AgentStatus status, MetricsHistory history) {
        this.status = status;
        this.history = history;
        notes = FeatureSnapshot.connectionNotes(status);
        nat = FeatureSnapshot.sections(status).get(NatReport.SECTION);
        RouterReport router = status.router();
        peers = byName(router.peers(), PeerReport::name);
        held = byName(router.heldPeers(), HeldPeer::name);
        routes = router.nextHops();
        status.host().ipam().stream()
                .flatMap(ipam -> ipam.entries().stream())
                .forEach((AllocatorStatus.Entry entry) -> {
                    addresses.merge(entry.peer().toString(), entry.size(), Long::sum);
                    owners.put(entry.peer().toString(), entry.nickName());
                });
        router.peers().forEach(this::addConnections);
        Optional.ofNullable(peers.get(router.name()))
                .ifPresent(self ->
                        self.links().forEach(link -> neighbourAddresses.putIfAbsent(link.name(), link.address())));
    }

    private static <T> Map<String, T> byName(List<T> all, Function<T, String> name) {
        return all.stream().collect(Collectors.toMap(name, each -> each, (a, b) -> a));
    }

    /** A connection counts if either end reports it, so one end's gossip may lag. */
    private void addConnections(PeerReport peer) {
        Neighbours ours = neighbours(peer.name());
        for (PeerReport.Link link : peer.links()) {
            if (link.established()) {
                Neighbours theirs = neighbours(link.name());
                ours.connected().set(theirs.number());
                theirs.connected().set(ours.number());
            }
        }
    }

    private Neighbours neighbours(String name) {
        return neighbours.computeIfAbsent(name, key -> new Neighbours(neighbours.size(), new BitSet()));
    }

    /** A node's number, and the numbers of the nodes that it is connected to. 500 nodes have 250 000 such pairs. */
    private record Neighbours(int number, BitSet connected) {
        int count() {
            return connected.cardinality();
        }
    }

    /** All nodes, including held peers and departed peers that still own addresses. */
    List<ObjectNode> all() {
        List<ObjectNode> all = new ArrayList<>();
        status.router().peers().forEach(peer -> all.add(node(peer)));
        Set<String> gone = new HashSet<>(addresses.keySet());
        gone.addAll(held.keySet());
        gone.removeAll(peers.keySet());
        gone.stream().sorted().forEach(name -> all.add(gone(name)));
        return all;
    }

    private ObjectNode node(PeerReport peer) {
        ObjectNode fields = Json.object().put("name", peer.name()).put("nickname", peer.nickName());
        String self = status.router().name();
        if (peer.name().equals(self)) {
            fields.put("way", "self");
        } else {
            connection(peer.name())
                    .ifPresentOrElse(connection -> neighbour(fields, connection), () -> relayed(fields, peer));
            nat.flatMap(report -> report.waitingFor(peer.name()))
                    .ifPresent(node -> fields.put("noTunnel", node.reason()));
        }
        Neighbours to = neighbours(peer.name());
        List<String> missing = missing(peer);
        fields.put("connected", to.count()).put("missing", missing.size());
        if (!missing.isEmpty()) {
            fields.putPOJO("missingNames", missing.subList(0, Math.min(SHOWN, missing.size())));
        }
        return withAddresses(fields, peer.name());
    }

    /**
     * The nodes that this peer should be connected to but is not. A missing connection is attributed to the end with
     * fewer connections, so that one isolated node does not flag all others.
     */
    private List<String> missing(PeerReport peer) {
        Neighbours to = neighbours(peer.name());
        boolean isSelf = peer.name().equals(status.router().name()); // shown in the other nodes' rows
        if (isSelf || !status.router().settings().peerDiscovery() || to.count() == peers.size() - 1) {
            return List.of();
        }
        return status.router().peers().stream()
                .filter(other -> !other.name().equals(peer.name())
                        && !to.connected().get(neighbours(other.name()).number()))
                .filter(other -> neighbours(other.name()).count() >= to.count())
                .map(WebPageNodeTable::shown)
                .toList();
    }

    private Optional<ConnectionReport> connection(String peer) {
        String address = neighbourAddresses.get(peer);
        return status.router().connections().stream()
                .filter(connection ->
                        connection.wireGuard().orElse(connection.address()).equals(address))
                .findFirst();
    }

    private void neighbour(ObjectNode fields, ConnectionReport connection) {
        fields.put("way", MetricsSample.overlayOrState(connection)).put("address", connection.address());
        connection.attributes().ifPresent(attributes -> {
            attributes.encrypted().ifPresent(encrypted -> fields.put("encrypted", encrypted));
            attributes.mtu().ifPresent(mtu -> fields.put("mtu", mtu));
            attributes.reason().ifPresent(reason -> fields.put("reason", reason));
        });
        connection.fallback().ifPresent(kind -> fields.put("fallback", kind.label()));
        connection.wireGuard().ifPresent(endpoint -> fields.put("wireguard", endpoint));
        notes.apply(connection).forEach(note -> note.fields().forEach(fields::putPOJO));
        history.since(MetricsSample.stateKey(connection)).ifPresent(time -> fields.put("since", time.getEpochSecond()));
    }

    private void relayed(ObjectNode fields, PeerReport peer) {
        String via = routes.getOrDefault(peer.name(), "");
        PeerReport next = peers.get(via);
        if (next == null || via.equals(peer.name())) {
            fields.put("way", "none");
        } else {
            fields.put("way", "relayed").put("via", shown(next));
        }
    }

    private ObjectNode gone(String name) {
        HeldPeer kept = held.get(name);
        ObjectNode fields = Json.object()
                .put("name", name)
                .put("nickname", kept == null ? owners.getOrDefault(name, "") : kept.nickName())
                .put("way", kept == null ? "gone" : "held");
        if (kept != null) {
            fields.put("address", kept.address()).put("left", kept.secondsLeft());
        }
        return withAddresses(fields, name);
    }

    private ObjectNode withAddresses(ObjectNode fields, String name) {
        return fields.put("addresses", addresses.getOrDefault(name, 0L));
    }

    private static String shown(PeerReport peer) {
        return PeerId.displayName(peer.name(), peer.nickName());
    }
}
