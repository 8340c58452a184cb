package io.fastdp.controller.forwarding;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ListMultimap;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.controller.forwarding.routing.RoutingTable.PeerEntry;
import io.fastdp.controller.forwarding.routing.RoutingTable.Relay;
import io.fastdp.mesh.peer.PeerName;
import java.time.Duration;
import java.util.Optional;

/**
 * A peer that stays in the routing table although its agent is down, because its kernel is expected to keep forwarding.
 * This lets agents restart and upgrade without packet loss. Immutable.
 *
 * @param entry its last entry in the routing table
 * @param inOwnBroadcast whether this node sent the broadcasts of its own containers to the peer
 * @param broadcastSources the peers whose broadcasts we relayed to it
 * @param relays the unicast routes that this node relays and that involve the peer as source, destination, previous hop
 *     or next hop
 * @param closed whether the connection to its next hop was closed, so that nothing suggests a fault of its old path
 * @param preferUntil until this time its old path is preferred, even if the mesh knows another path to it
 * @param forgetAt when it is removed from the routing table, unless it is reconnecting then
 */
public record HeldPeer(
        PeerEntry entry,
        boolean inOwnBroadcast,
        ImmutableSet<PeerName> broadcastSources,
        ImmutableList<Relay> relays,
        boolean closed,
        Duration preferUntil,
        Duration forgetAt) {

    /** When the peer is released if nothing changes; this is earlier if the mesh knows another path to it. */
    public Duration releaseAt(ForwardingState state) {
        PeerName name = entry.name();
        Optional<PeerEntry> known = state.live().peer(name);
        if (known.isEmpty()) {
            return isReconnecting(state) ? extendedDeadline() : forgetAt;
        }
        if (known.get().nextHop().equals(entry.nextHop())) {
            return extendedDeadline();
        }
        if (isBypassed(state.mesh())) {
            return forgetAt;
        }
        if (!state.mesh().isSuspect(name)) {
            return leadsBack(state.live()) ? Duration.ZERO : Comparators.min(preferUntil, extendedDeadline());
        }
        return state.endpoints().announcing().contains(name) ? forgetAt : weaveNetDeadline();
    }

    /** Whether a connection that leads to the peer has passed its handshake, here or elsewhere, and gives no route yet. */
    private boolean isReconnecting(ForwardingState state) {
        PeerName hop = entry.nextHop();
        return state.mesh().isInTopology(entry.name())
                || (state.links().to(hop).isPresent() && state.live().peer(hop).isEmpty());
    }

    /** When a peer that is reconnecting is released at the latest. */
    Duration extendedDeadline() {
        return forgetAt.plus(HeldPeers.EXTENSION);
    }

    /**
     * Whether frames take the mesh's detour around a relay that has timed out. The old route is remembered while that
     * relay is suspect, because this node may be the isolated one, and then nobody has learnt of the detour.
     */
    boolean isBypassed(EffectiveRoutes mesh) {
        return !closed && mesh.isSuspect(entry.nextHop()) && mesh.isConfirmed(entry.name());
    }

    /** Whether the old next hop now reaches the peer through this node, so that the old path may be a loop. */
    private boolean leadsBack(RoutingTable live) {
        return !entry.isNeighbour()
                && live.relays().stream()
                        .anyMatch(it -> it.destination().equals(entry.name())
                                && it.from().equals(entry.nextHop()));
    }

    /** When a detour to a suspect peer of Weave Net is taken, as that needs a minute to notice a lost connection. */
    Duration weaveNetDeadline() {
        return forgetAt.minus(HeldPeers.LINGER).plus(HeldPeers.PREFER);
    }

    /**
     * Whether the mesh reaches the peer on its old path. A connection must carry frames to the next hop, since the mesh's
     * view may be older than the end of the old connection.
     */
    public boolean isConnected(ForwardingState state) {
        return state.live()
                        .peer(entry.name())
                        .filter(it -> it.nextHop().equals(entry.nextHop()))
                        .isPresent()
                && state.links().isTakenOver(entry.nextHop());
    }

    /** Prefers the old path anew, because a returning agent opens its connections one by one. */
    HeldPeer returned(Duration now) {
        return preferredUntil(now.plus(closed ? HeldPeers.PREFER : HeldPeers.CONVERGENCE));
    }

    HeldPeer preferredUntil(Duration until) {
        return new HeldPeer(entry, inOwnBroadcast, broadcastSources, relays, closed, until, forgetAt);
    }

    /** Keeps the route and the broadcast trees, and adds the relays that other nodes may have begun to use. */
    HeldPeer heldAgain(HeldPeer later) {
        return new HeldPeer(
                entry,
                inOwnBroadcast,
                broadcastSources,
                later.relays,
                closed || later.closed,
                Comparators.max(preferUntil, later.preferUntil),
                forgetAt);
    }

    /**
     * The entry to forward by. Once the mesh reaches this peer on another path, the other nodes flood its broadcasts along
     * the new tree. The old tree may point the opposite way, which would make a loop.
     */
    PeerEntry entryOver(RoutingTable live, boolean confirmed) {
        Optional<PeerEntry> known = live.peer(entry.name());
        if (known.isEmpty() || !confirmed) {
            return entry;
        }
        return live.peer(entry.nextHop()).isEmpty()
                ? entry.withBroadcastsOf(known.get())
                : entry.withBroadcastTo(known.get().broadcastTo());
    }

    static HeldPeer of(Context context, PeerEntry entry, boolean closed, Duration now) {
        PeerName name = entry.name();
        Trees trees = context.settled.routes.peers().containsKey(name) ? context.settled : context.current;
        return new HeldPeer(
                trees.routes.peer(name).map(entry::withBroadcastsOf).orElse(entry),
                entry.isNeighbour() && trees.routes.ownBroadcastTo().contains(name),
                entry.isNeighbour() ? ImmutableSet.copyOf(trees.sources.get(name)) : ImmutableSet.of(),
                ImmutableList.copyOf(context.relays.get(name)),
                closed,
                closed ? now.plus(HeldPeers.PREFER) : now,
                now.plus(HeldPeers.LINGER));
    }

    /** The broadcast trees of a routing table, with the peers whose broadcasts each neighbour gets from this node. */
    private static final class Trees {
        private final RoutingTable routes;
        private final ListMultimap<PeerName, PeerName> sources = ArrayListMultimap.create();

        Trees(RoutingTable routes) {
            this.routes = routes;
            routes.peers().values().forEach(peer -> peer.broadcastTo().forEach(next -> sources.put(next, peer.name())));
        }
    }

    /** Broadcasts and relays, indexed by peer: a relay between a hundred peers has ten thousand pairs. */
    static final class Context {
        private final Trees current;
        private final Trees settled;
        private final ListMultimap<PeerName, Relay> relays = ArrayListMultimap.create();

        /** @param settled gives the broadcast trees for the peers that it has */
        Context(RoutingTable current, RoutingTable settled) {
            this.current = new Trees(current);
            this.settled = new Trees(settled);
            current.relays().forEach(relay -> relay.peers().forEach(peer -> relays.put(peer, relay)));
        }
    }
}
