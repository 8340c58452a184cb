package io.fastdp.multicast.plan;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.ImmutableSet;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.HeldPeer;
import io.fastdp.controller.forwarding.HeldPeers;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.controller.forwarding.routing.RoutingTable.PeerEntry;
import io.fastdp.mesh.MeshView;
import io.fastdp.mesh.peer.PeerName;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the peers that may receive broadcasts through each neighbour. Pure; not thread-safe.
 *
 * <p>The mesh's current {@link BroadcastTree} is not enough, because other nodes may still forward by earlier routes.
 * They learn of a change at different times, and they keep their routes to and from a peer whose agent is away
 * ({@link HeldPeers}). While such a peer's connections close one by one, its route passes through several neighbours,
 * and the last of them need not be the one that still delivers. So this class remembers each peer's former next hops.
 */
final class DownstreamPeers {
    /** How long a peer still counts as behind its former next hop: several times as long as gossip takes. */
    static final Duration REROUTE_GRACE = Duration.ofSeconds(5);

    /** How long other nodes forward to a peer that the mesh has lost; see {@link HeldPeers}. */
    static final Duration HOLD = Duration.ofMinutes(5);

    private static final Duration NEVER = ChronoUnit.FOREVER.getDuration();

    /** A peer that is, or has been, on or behind a neighbour. */
    private record Route(PeerName peer, PeerName nextHop) {}

    private enum Status {
        /** This node forwards by the route, or the frames of a held peer may still take it. */
        IN_USE,
        /** The mesh has another route to the peer. */
        REPLACED,
        /** The mesh has lost the peer. */
        LOST
    }

    /** @param until when the route is forgotten, unless it is in use then */
    private record Lease(Status status, Duration until) {}

    private Map<Route, Lease> routes = Map.of();

    /** The held peers that the mesh has not reached since this agent started. Their former next hops are unknown. */
    private Set<PeerName> neverReached = Set.of();

    private @Nullable Inputs inputs;
    private Duration nextExpiry = NEVER;
    private ImmutableListMultimap<PeerName, PeerName> certain = ImmutableListMultimap.of();

    /**
     * The peers on or behind each neighbour. A neighbour has no entry if those peers are in doubt, or if the agent of
     * one of them is away. The work is repeated only if the routes have changed, or a former route has expired.
     */
    ImmutableListMultimap<PeerName, PeerName> update(MeshView view, ForwardingState state, Duration now) {
        if (inputs == null || !inputs.areThoseOf(view, state) || now.compareTo(nextExpiry) >= 0) {
            Inputs next = new Inputs(view, state);
            inputs = next;
            neverReached = neverReached(next);
            track(next, now);
            certain = certain(next);
        }
        return certain;
    }

    private Set<PeerName> neverReached(Inputs in) {
        Set<PeerName> peers = new HashSet<>(in.held.byName().keySet());
        for (Route route : routes.keySet()) {
            if (!neverReached.contains(route.peer())) {
                peers.remove(route.peer());
            }
        }
        peers.removeIf(in::reaches);
        return peers;
    }

    private void track(Inputs in, Duration now) {
        Set<Route> current = in.currentRoutes();
        Set<PeerName> relayedToForHeld = new HashSet<>();
        for (HeldPeer held : in.held.byName().values()) {
            relayedToForHeld.addAll(held.entry().broadcastTo());
        }
        Set<PeerName> relayedTo = new HashSet<>(relayedToForHeld);
        in.live.peers().values().forEach(entry -> relayedTo.addAll(entry.broadcastTo()));
        Set<Route> all = new HashSet<>(routes.keySet());
        all.addAll(current);
        Map<Route, Lease> kept = new HashMap<>();
        nextExpiry = NEVER;
        for (Route route : all) {
            boolean inUse =
                    current.contains(route) || in.isHeld(route.peer()) || relayedToForHeld.contains(route.nextHop());
            Status status = !in.reaches(route.peer()) ? Status.LOST : inUse ? Status.IN_USE : Status.REPLACED;
            Lease lease = routes.get(route);
            if (lease == null || lease.status() != status) {
                lease = new Lease(status, now.plus(status == Status.LOST ? HOLD : REROUTE_GRACE));
            }
            // Our own frames go straight to a held neighbour, so only relayed frames need its other routes.
            boolean needless = in.departed.contains(route.peer())
                    || (in.isHeldNeighbour(route.peer()) && !relayedTo.contains(route.nextHop()));
            if (status == Status.LOST && !current.contains(route) && needless) {
                continue;
            }
            if (inUse) {
                kept.put(route, lease);
            } else if (now.compareTo(lease.until()) < 0) {
                kept.put(route, lease);
                nextExpiry = Comparators.min(nextExpiry, lease.until());
            }
        }
        routes = kept;
    }

    private ImmutableListMultimap<PeerName, PeerName> certain(Inputs in) {
        if (!neverReached.stream().allMatch(in::isHeldNeighbour)) {
            return ImmutableListMultimap.of();
        }
        Set<PeerName> neighbours = new HashSet<>(in.view.routes().broadcast(in.view.self()));
        for (PeerEntry entry : in.live.peers().values()) {
            PeerName inView = in.view.routes().unicast(entry.name()).orElse(PeerName.UNKNOWN);
            if (!inView.equals(entry.nextHop())) {
                // The forwarding state is older or newer than the view.
                neighbours.remove(inView);
                neighbours.remove(entry.nextHop());
            }
        }
        for (Route route : routes.keySet()) {
            if (in.isHeld(route.peer()) || !in.reaches(route.peer())) {
                neighbours.remove(route.nextHop());
            }
        }
        ImmutableListMultimap.Builder<PeerName, PeerName> peers = ImmutableListMultimap.builder();
        for (Route route : routes.keySet()) {
            if (neighbours.contains(route.nextHop())) {
                peers.put(route.nextHop(), route.peer());
            }
        }
        return peers.orderKeysBy(PeerName::compareTo)
                .orderValuesBy(PeerName::compareTo)
                .build();
    }

    /** The view of the mesh, and the parts of the forwarding state that concern routes. */
    private record Inputs(MeshView view, RoutingTable live, HeldPeers held, ImmutableSet<PeerName> departed) {
        Inputs(MeshView view, ForwardingState state) {
            this(view, state.live(), state.held(), state.endpoints().departed());
        }

        @SuppressWarnings("ReferenceEquality") // Comparing the contents would cost as much as the work that it saves.
        boolean areThoseOf(MeshView other, ForwardingState state) {
            return view == other
                    && live == state.live()
                    && held == state.held()
                    && departed.equals(state.endpoints().departed());
        }

        Set<Route> currentRoutes() {
            Set<Route> current = new HashSet<>();
            BroadcastTree.peersByNeighbour(view).forEach((nextHop, peer) -> current.add(new Route(peer, nextHop)));
            live.peers().forEach((peer, entry) -> current.add(new Route(peer, entry.nextHop())));
            held.byName()
                    .forEach(
                            (peer, it) -> current.add(new Route(peer, it.entry().nextHop())));
            return current;
        }

        boolean reaches(PeerName peer) {
            return view.routes().reaches(peer);
        }

        boolean isHeld(PeerName peer) {
            return held.byName().containsKey(peer);
        }

        boolean isHeldNeighbour(PeerName peer) {
            HeldPeer it = held.byName().get(peer);
            return it != null && it.entry().nextHop().equals(peer);
        }
    }
}
