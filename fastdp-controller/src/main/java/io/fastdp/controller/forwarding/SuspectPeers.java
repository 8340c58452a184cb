package io.fastdp.controller.forwarding;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.fastdp.mesh.MeshView;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.ConnectionSummary;
import io.fastdp.mesh.topology.PeerDescription;
import io.fastdp.mesh.topology.Topology;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The peers that the mesh still reaches, although their agents may be gone. Immutable.
 *
 * <p>The connections of a dead or isolated agent time out up to half a minute apart. Meanwhile the topology offers
 * detours over the remaining ones. A peer proves that such a detour works by reporting the lost connection itself. Until
 * then it is suspect, and so is every peer that can be reached only through suspect ones.
 *
 * @param view the view from which the other components follow
 * @param halfOpen the connections that have ended at only one end
 * @param names the suspect peers
 */
record SuspectPeers(Optional<MeshView> view, ImmutableSet<HalfOpen> halfOpen, ImmutableSet<PeerName> names) {
    static final SuspectPeers NONE = new SuspectPeers(Optional.empty(), ImmutableSet.of(), ImmutableSet.of());

    /** A connection that has ended at {@code closedAt}, while {@code openAt} still reports it as established. */
    record HalfOpen(PeerName openAt, PeerName closedAt) {
        boolean isIn(Topology topology) {
            return reportsEstablished(topology, openAt, closedAt)
                    && topology.peer(closedAt)
                            .filter(it -> it.connectionTo(openAt).isEmpty())
                            .isPresent();
        }
    }

    /** @param disconnected neighbours that this node has lost, which no earlier view shows if its agent has restarted */
    SuspectPeers updatedFor(MeshView next, Set<PeerName> disconnected) {
        if (!next.routes().hasOneSidedConnection()) {
            return new SuspectPeers(Optional.of(next), ImmutableSet.of(), ImmutableSet.of());
        }
        Set<HalfOpen> found = new HashSet<>(halfOpen);
        disconnected.forEach(peer -> found.add(new HalfOpen(peer, next.self())));
        view.ifPresent(before -> addEnded(before, next, found));
        found.removeIf(it -> it.openAt().equals(next.self()) || !(it.isIn(next.topology()) || isReopening(it, next)));
        Set<PeerName> silent = found.stream().map(HalfOpen::openAt).collect(Collectors.toSet());
        return new SuspectPeers(Optional.of(next), ImmutableSet.copyOf(found), unreachableWithout(silent, next));
    }

    /**
     * Whether a new connection is not established yet, and the suspect peer has reported nothing since the last view. Its
     * other connections may then be those of its previous process, which prove no detour.
     */
    private boolean isReopening(HalfOpen ended, MeshView next) {
        Topology topology = next.topology();
        return halfOpen.contains(ended)
                && topology.peer(ended.closedAt())
                        .flatMap(it -> it.connectionTo(ended.openAt()))
                        .filter(it -> !it.established())
                        .isPresent()
                && view.flatMap(before -> before.topology().peer(ended.openAt()))
                        .equals(topology.peer(ended.openAt()));
    }

    /** A new connection is one-sided for a moment too, so only those count that both ends have reported before. */
    private static void addEnded(MeshView before, MeshView next, Set<HalfOpen> found) {
        for (PeerDescription peer : next.topology().peers()) {
            if (before.topology()
                    .peer(peer.name())
                    .filter(was -> !was.equals(peer))
                    .isPresent()) {
                Set<PeerName> wasApart = new HashSet<>(before.routes().notAdjacentTo(peer.name()));
                next.routes().notAdjacentTo(peer.name()).stream()
                        .filter(other -> !wasApart.contains(other)
                                && before.topology().peer(other).isPresent())
                        .forEach(other -> found.add(new HalfOpen(other, peer.name())));
            }
        }
    }

    private static ImmutableSet<PeerName> unreachableWithout(Set<PeerName> silent, MeshView view) {
        if (silent.isEmpty()) {
            return ImmutableSet.of();
        }
        Topology topology = view.topology();
        Set<PeerName> unreached = new HashSet<>(view.routes().unicastTable().keySet());
        unreached.remove(view.self());
        unreached.removeAll(silent);
        Deque<PeerName> queue = new ArrayDeque<>();
        view.routes().broadcast(view.self()).stream().filter(unreached::remove).forEach(queue::add);
        while (!queue.isEmpty() && !unreached.isEmpty()) {
            PeerName at = queue.remove();
            for (ConnectionSummary each : topology.peer(at).orElseThrow().connectionsTo(unreached::contains)) {
                if (each.established() && reportsEstablished(topology, each.remote(), at)) {
                    unreached.remove(each.remote());
                    queue.add(each.remote());
                }
            }
        }
        return Sets.union(silent, unreached).immutableCopy();
    }

    private static boolean reportsEstablished(Topology topology, PeerName peer, PeerName remote) {
        return topology.peer(peer)
                .flatMap(it -> it.connectionTo(remote))
                .filter(ConnectionSummary::established)
                .isPresent();
    }
}
