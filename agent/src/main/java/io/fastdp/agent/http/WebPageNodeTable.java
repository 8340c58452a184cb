package io.fastdp.agent.http;

import io.fastdp.agent.feature.FeatureSnapshot;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.base.json.JsonObject;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.NatReport;
import io.fastdp.diagnostics.report.PeerReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.RouterReport.HeldPeer;
import io.fastdp.feature.FeatureStatus;
import io.fastdp.ipam.AllocatorStatus;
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
    List<JsonObject> all() {
        List<JsonObject> all = new ArrayList<>();
        status.router().peers().forEach(peer -> all.add(node(peer)));
        Set<String> gone = new HashSet<>(addresses.keySet());
        gone.addAll(held.keySet());
        gone.removeAll(peers.keySet());
        gone.stream().sorted().forEach(name -> all.add(gone(name)));
        return all;
    }

    private JsonObject node(PeerReport peer) {
        JsonObject fields = new JsonObject().with("name", peer.name()).with("nickname", peer.nickName());
        String self = status.router().name();
        if (peer.name().equals(self)) {
            fields.with("way", "self");
        } else {
            connection(peer.name())
                    .ifPresentOrElse(connection -> neighbour(fields, connection), () -> relayed(fields, peer));
            nat.flatMap(report -> report.waitingFor(peer.name()))
                    .ifPresent(node -> fields.with("noTunnel", node.reason()));
        }
        Neighbours to = neighbours(peer.name());
        List<String> missing = missing(peer);
        fields.with("connected", to.count()).with("missing", missing.size());
        if (!missing.isEmpty()) {
            fields.with("missingNames", missing.subList(0, Math.min(SHOWN, missing.size())));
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

    private void neighbour(JsonObject fields, ConnectionReport connection) {
        fields.with("way", MetricsSample.overlayOrState(connection)).with("address", connection.address());
        connection.attributes().ifPresent(attributes -> {
            attributes.encrypted().ifPresent(encrypted -> fields.with("encrypted", encrypted));
            attributes.mtu().ifPresent(mtu -> fields.with("mtu", mtu));
            attributes.reason().ifPresent(reason -> fields.with("reason", reason));
        });
        connection.fallback().ifPresent(kind -> fields.with("fallback", kind.label()));
        connection.wireGuard().ifPresent(endpoint -> fields.with("wireguard", endpoint));
        notes.apply(connection).forEach(note -> note.fields().forEach(fields::with));
        history.since(MetricsSample.stateKey(connection))
                .ifPresent(time -> fields.with("since", time.getEpochSecond()));
    }

    private void relayed(JsonObject fields, PeerReport peer) {
        String via = routes.getOrDefault(peer.name(), "");
        PeerReport next = peers.get(via);
        if (next == null || via.equals(peer.name())) {
            fields.with("way", "none");
        } else {
            fields.with("way", "relayed").with("via", shown(next));
        }
    }

    private JsonObject gone(String name) {
        HeldPeer kept = held.get(name);
        JsonObject fields = new JsonObject()
                .with("name", name)
                .with("nickname", kept == null ? owners.getOrDefault(name, "") : kept.nickName())
                .with("way", kept == null ? "gone" : "held");
        if (kept != null) {
            fields.with("address", kept.address()).with("left", kept.secondsLeft());
        }
        return withAddresses(fields, name);
    }

    private JsonObject withAddresses(JsonObject fields, String name) {
        return fields.with("addresses", addresses.getOrDefault(name, 0L));
    }

    private static String shown(PeerReport peer) {
        return peer.nickName().isEmpty() ? peer.name() : peer.nickName();
    }
}
