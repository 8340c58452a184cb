package io.fastdp.controller.forwarding;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.path.NeighbourConnection.Carrier;
import io.fastdp.controller.forwarding.path.NeighbourPaths;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.controller.forwarding.routing.RoutingTable.PeerEntry;
import io.fastdp.controller.forwarding.routing.RoutingTable.Relay;
import io.fastdp.mesh.peer.PeerName;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The peers that stay in the routing table for a grace period after the mesh has lost them, or while they are
 * {@linkplain SuspectPeers suspect} (ADR 7). Immutable.
 *
 * <p>The mesh drops a peer as soon as its agent's connections break, which also happens when the agent is upgraded or
 * killed, while its kernel continues to forward. So a peer is held until the mesh knows it again, another peer takes
 * its place, or {@link #LINGER} has passed.
 */
public record HeldPeers(ImmutableMap<PeerName, HeldPeer> byName) {

    /** How long a lost peer is held: longer than any upgrade of a node's agent takes. */
    static final Duration LINGER = NeighbourPaths.HOLD_TIME;

    /** How much longer a peer is held while it reconnects: the time that a new path has for its first heartbeat. */
    static final Duration EXTENSION = Duration.ofMinutes(1);

    /**
     * How long the old path is preferred over a detour of the mesh after a connection was closed, and again after the
     * peer's return. It allows for several attempts to reconnect.
     */
    static final Duration PREFER = Duration.ofSeconds(10);

    /** How long any other old path is preferred after the peer's return, so that the relays of a detour are ready. */
    static final Duration CONVERGENCE = Duration.ofSeconds(2);

    /** No peer is held. */
    static final HeldPeers NONE = new HeldPeers(ImmutableMap.of());

    /** @param settled the routes whose broadcast trees the peers keep; see {@link EffectiveRoutes#settled} */
    HeldPeers hold(
            RoutingTable effective, RoutingTable settled, Collection<PeerEntry> entries, Duration now, boolean closed) {
        if (entries.isEmpty()) {
            return this;
        }
        Map<PeerName, HeldPeer> all = new LinkedHashMap<>(byName);
        HeldPeer.Context context = new HeldPeer.Context(effective, settled);
        for (PeerEntry entry : entries) {
            all.merge(entry.name(), HeldPeer.of(context, entry, closed, now), HeldPeer::heldAgain);
        }
        return new HeldPeers(ImmutableMap.copyOf(all));
    }

    /**
     * Ends the brief preference for the paths through a neighbour whose connection has timed out. They have it if the
     * other end has timed out first, because that looks like a connection that is being replaced.
     */
    HeldPeers afterTimeout(PeerName neighbour, Duration now) {
        return new HeldPeers(ImmutableMap.copyOf(Maps.transformValues(
                byName,
                held -> !held.closed() && held.entry().nextHop().equals(neighbour) ? held.preferredUntil(now) : held)));
    }

    /** Holds the peers that a new view of the mesh has lost or made suspect, and notes those that have returned. */
    HeldPeers afterMeshChange(EffectiveRoutes before, EffectiveRoutes next, Set<PeerName> departed, Duration now) {
        List<PeerEntry> affected = before.routingTable().peers().values().stream()
                .filter(entry -> !departed.contains(entry.name()) && mustHold(entry, before, next))
                .toList();
        Map<PeerName, HeldPeer> all =
                new LinkedHashMap<>(hold(before.routingTable(), before.settled(now), affected, now, false).byName);
        all.replaceAll((name, held) ->
                before.live().peer(name).isEmpty() && next.live().peer(name).isPresent() ? held.returned(now) : held);
        return new HeldPeers(ImmutableMap.copyOf(all));
    }

    /**
     * Briefly holds the neighbours that a new view reaches on a detour although their VXLAN path works. When a connection is
     * replaced, the view without the old one can arrive after the new one carries frames.
     */
    HeldPeers withBypassedNeighbours(ForwardingState before, RoutingTable next, Duration now) {
        RoutingTable routes = before.mesh().routingTable();
        List<PeerEntry> bypassed = routes.peers().values().stream()
                .filter(entry -> entry.isNeighbour() && !before.held().byName().containsKey(entry.name()))
                .filter(entry -> !before.endpoints().departed().contains(entry.name()))
                .filter(entry ->
                        next.peer(entry.name()).filter(it -> !it.isNeighbour()).isPresent())
                .filter(entry -> before.links()
                        .first(entry.name(), it -> it.carrier() == Carrier.FASTDP)
                        .isPresent())
                .toList();
        if (bypassed.isEmpty()) {
            return this;
        }
        Map<PeerName, HeldPeer> all =
                new LinkedHashMap<>(hold(routes, before.mesh().settled(now), bypassed, now, false).byName);
        bypassed.forEach(entry -> all.computeIfPresent(entry.name(), (name, held) -> held.returned(now)));
        return new HeldPeers(ImmutableMap.copyOf(all));
    }

    private boolean mustHold(PeerEntry entry, EffectiveRoutes before, EffectiveRoutes next) {
        PeerName name = entry.name();
        if (next.live().peer(name).isPresent()) {
            return next.isSuspect(name) && !before.isSuspect(name);
        }
        // A detour to a suspect peer is never held, because its relay may have chosen this node in turn.
        boolean unproved = before.isSuspect(name) && !byName.containsKey(name) && !entry.isNeighbour();
        return before.live().peer(name).isPresent() && !unproved;
    }

    HeldPeers without(Predicate<HeldPeer> given) {
        if (byName.values().stream().noneMatch(given)) {
            return this;
        }
        Map<PeerName, HeldPeer> rest = new LinkedHashMap<>(byName);
        rest.values().removeIf(given);
        return new HeldPeers(ImmutableMap.copyOf(rest));
    }

    /**
     * Releases every peer that the mesh knows again, whose short id another peer has taken, that returned with another
     * short id, that has no path, or whose time is up.
     *
     * <p>A peer that was behind a relay is released as soon as it is connected directly, because the relay then stops
     * forwarding for it.
     */
    HeldPeers prune(ForwardingState state, Duration now) {
        RoutingTable live = state.live();
        NeighbourPaths links = state.links();
        if (byName.isEmpty()) {
            return this;
        }
        return without(held -> {
            PeerEntry entry = held.entry();
            Optional<PeerEntry> known = live.peer(entry.name());
            boolean back = held.isConnected(state)
                    ? !state.mesh().isSuspect(entry.name())
                    : known.filter(PeerEntry::isNeighbour).isPresent() && links.isTakenOver(entry.name());
            boolean replaced = live.self().equals(entry.shortId())
                    || live.owner(entry.shortId())
                            .filter(owner -> !owner.name().equals(entry.name()))
                            .isPresent();
            // Weave Net picks a random short id at each start, and frames with the old one are lost.
            boolean renumbered = links.to(entry.name())
                    .flatMap(NeighbourConnection::shortId)
                    .or(() -> known.map(PeerEntry::shortId))
                    .filter(id -> !id.equals(entry.shortId()))
                    .isPresent();
            return back
                    || replaced
                    || renumbered
                    || links.nextHop(entry.nextHop()).isEmpty()
                    || now.compareTo(held.releaseAt(state)) >= 0;
        });
    }

    /** The next time at which {@link #prune} may release a peer without another event. */
    Optional<Duration> nextChange(Duration now) {
        if (byName.isEmpty()) {
            return Optional.empty();
        }
        return byName.values().stream()
                .flatMap(held ->
                        List.of(held.preferUntil(), held.weaveNetDeadline(), held.forgetAt(), held.extendedDeadline())
                                .stream())
                .filter(at -> at.compareTo(now) > 0)
                .min(Duration::compareTo);
    }

    /**
     * The mesh's current routing table, with the held peers added. Broadcasts are relayed to a held peer along the trees
     * that its kernel uses: the current ones if it is confirmed, and otherwise the old ones. A mixture could loop.
     */
    RoutingTable over(RoutingTable live, Predicate<PeerName> confirmed) {
        if (byName.isEmpty()) {
            return live;
        }
        Map<PeerName, PeerEntry> peers = new LinkedHashMap<>(live.peers());
        Set<PeerName> own = new LinkedHashSet<>(live.ownBroadcastTo());
        byName.forEach((name, held) -> peers.put(name, held.entryOver(live, confirmed.test(name))));
        Set<PeerName> absent = Set.copyOf(Sets.filter(byName.keySet(), name -> !confirmed.test(name)));
        peers.replaceAll((name, entry) -> absent.contains(name)
                ? entry
                : entry.withBroadcastTo(
                        Sets.difference(entry.broadcastTo(), absent).immutableCopy()));
        Map<RelayMatch, Relay> relays = new LinkedHashMap<>();
        for (HeldPeer held : byName.values()) {
            PeerName name = held.entry().name();
            if (held.inOwnBroadcast()) {
                own.add(name);
            }
            if (absent.contains(name)) {
                held.broadcastSources().forEach(source -> peers.computeIfPresent(source, (s, e) -> alsoTo(e, name)));
            }
            held.relays().forEach(relay -> addRelay(relay, peers, relays));
        }
        live.relays().forEach(relay -> relays.putIfAbsent(RelayMatch.of(relay), relay));
        return new RoutingTable(
                live.self(),
                ImmutableSet.copyOf(own),
                ImmutableMap.copyOf(peers),
                ImmutableList.copyOf(relays.values()));
    }

    /** The match of a relay's flow: two relays with the same match would be one flow. */
    private record RelayMatch(PeerName source, PeerName destination, PeerName from) {
        static RelayMatch of(Relay relay) {
            return new RelayMatch(relay.source(), relay.destination(), relay.from());
        }

        // Written out, like hashCode, because the methods of records are slow in the JIT compiler that agents use.
        @Override
        public boolean equals(Object other) {
            return other instanceof RelayMatch that
                    && source.equals(that.source)
                    && destination.equals(that.destination)
                    && from.equals(that.from);
        }

        @Override
        public int hashCode() {
            return (source.hashCode() * 31 + destination.hashCode()) * 31 + from.hashCode();
        }
    }

    /**
     * Keeps the old previous hop, from which frames may still arrive. Frames for a peer that the mesh knows again leave
     * by the new path.
     */
    private void addRelay(Relay old, Map<PeerName, PeerEntry> peers, Map<RelayMatch, Relay> relays) {
        PeerEntry destination = peers.get(old.destination());
        if (destination == null || !peers.containsKey(old.source())) {
            return;
        }
        PeerName to = byName.containsKey(destination.name()) ? old.to() : destination.nextHop();
        relays.putIfAbsent(RelayMatch.of(old), new Relay(old.source(), old.destination(), old.from(), to));
    }

    private static PeerEntry alsoTo(PeerEntry entry, PeerName next) {
        Set<PeerName> to = new LinkedHashSet<>(entry.broadcastTo());
        to.add(next);
        return entry.withBroadcastTo(ImmutableSet.copyOf(to));
    }
}
