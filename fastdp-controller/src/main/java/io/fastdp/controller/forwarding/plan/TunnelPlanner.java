package io.fastdp.controller.forwarding.plan;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.fastdp.controller.forwarding.ActionBuilder;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.HeldPeer;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.path.NextHop;
import io.fastdp.controller.forwarding.path.VxlanPath;
import io.fastdp.controller.forwarding.plan.TunnelPlan.Role;
import io.fastdp.controller.forwarding.plan.TunnelPlan.Tunnel;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.controller.forwarding.routing.RoutingTable.PeerEntry;
import io.fastdp.controller.forwarding.routing.TunnelId;
import io.fastdp.mesh.peer.PeerName;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Computes the VXLAN devices ({@link TunnelPlan}) that a node without openvswitch should have. It gets the path to each
 * peer from {@link ActionBuilder}, so frames take the same paths as with openvswitch flows or the user-space overlay.
 * Pure; an instance computes one plan.
 */
final class TunnelPlanner {
    /** Each costs two devices, and many peers of a large cluster are absent while its nodes connect. */
    private static final int MAX_STANDBY_RELAYS = 128;

    private final ForwardingState state;
    private final ActionBuilder builder;
    private final RoutingTable routes;
    private final Map<TunnelId, Tunnel> tunnels = new LinkedHashMap<>();

    /** The destinations of each source whose frames would return to their previous hop. */
    private final SetMultimap<PeerName, PeerName> bounced = LinkedHashMultimap.create();

    TunnelPlanner(ForwardingState state) {
        this.state = state;
        this.builder = new ActionBuilder(state);
        this.routes = builder.routingTable();
    }

    TunnelPlan plan() {
        routes.peers().values().forEach(this::planPeer);
        state.links().connections().values().forEach(this::planNewNeighbour);
        for (RoutingTable.Relay relay : Iterables.concat(routes.relays(), state.drainingRelays())) {
            if (!relay.from().equals(relay.to())) {
                planRelay(relay);
            }
        }
        planStandbyRelays();
        bounced.forEach(this::planSender);
        return new TunnelPlan(ImmutableMap.copyOf(tunnels));
    }

    /**
     * The mesh computes no routes from a peer that it has lost, whose kernel still sends to its last relay. If that relay
     * takes a detour, the frames follow the relay's own, and so may pass this node towards any destination for which it
     * relays. A lost neighbour comes last, because it has most likely reached the destination without a relay.
     */
    private void planStandbyRelays() {
        List<PeerName> sources = state.held().byName().values().stream()
                .map(HeldPeer::entry)
                .filter(entry -> state.live().peer(entry.name()).isEmpty())
                .sorted(Comparator.comparing(PeerEntry::isNeighbour))
                .map(PeerEntry::name)
                .toList();
        if (sources.isEmpty()) {
            return;
        }
        Set<PeerName> destinations = Streams.concat(state.live().relays().stream(), state.drainingRelays().stream())
                .map(RoutingTable.Relay::destination)
                .filter(state.live().peers()::containsKey)
                .collect(ImmutableSortedSet.toImmutableSortedSet(Comparator.naturalOrder()));
        int limit = tunnels.size() + 2 * MAX_STANDBY_RELAYS;
        for (PeerName source : sources) {
            for (PeerName destination : destinations) {
                if (tunnels.size() + 2 > limit) {
                    return;
                }
                planRelayed(source, destination, source);
                planSender(/* source= */ destination, /* destination= */ source);
            }
        }
    }

    /** A device that only sends the frames of the reverse direction, and drops those that it receives. */
    private void planSender(PeerName source, PeerName destination) {
        Optional<VxlanPath> back = sending(source);
        back.ifPresent(path -> put(source, destination, path, back, Set.of(), ImmutableSet.of()));
    }

    private void planPeer(PeerEntry peer) {
        PeerName name = peer.name();
        Optional<VxlanPath> sending = sending(name);
        Optional<VxlanPath> path = sending.or(() -> builder.path(name))
                .or(() -> builder.path(peer.unicastFrom()))
                .or(() -> peer.broadcastFrom().flatMap(builder::path));
        if (path.isEmpty()) {
            return;
        }
        Set<Role> roles = EnumSet.of(Role.DELIVERS);
        if (sending.isPresent() && routes.ownBroadcastTo().contains(name)) {
            roles.add(Role.BROADCASTS);
        }
        if (sending.isPresent() && !state.endpoints().announcing().contains(name)) {
            roles.add(Role.FLOODS);
        }
        if (state.links().first(name, each -> each.excluded().isEmpty()).isPresent()) {
            roles.add(Role.HEARTBEATS);
        }
        if (!builder.sleeveHops(peer.broadcastTo()).isEmpty()) {
            roles.add(Role.TO_SLEEVE);
        }
        ImmutableSet.Builder<TunnelId> copies = ImmutableSet.builder();
        for (PeerName next : peer.broadcastTo()) {
            if (sending(next).isPresent()) {
                planRelay(
                        new RoutingTable.Relay(name, next, peer.broadcastFrom().orElse(name), next));
                builder.tunnelId(next, name).ifPresent(copies::add);
            }
        }
        put(name, state.self(), path.get(), sending, roles, copies.build());
    }

    /** Heartbeats must arrive before the mesh has a route to the neighbour. */
    private void planNewNeighbour(NeighbourConnection neighbour) {
        if (neighbour.excluded().isEmpty()) {
            put(
                    neighbour.link().peer(),
                    state.self(),
                    neighbour.link(),
                    Optional.empty(),
                    EnumSet.of(Role.DELIVERS, Role.HEARTBEATS),
                    ImmutableSet.of());
        }
    }

    /** Both directions, since the device of each sends the other's frames. */
    private void planRelay(RoutingTable.Relay relay) {
        planRelayed(relay.source(), relay.destination(), relay.from());
        planRelayed(relay.destination(), relay.source(), relay.to());
    }

    /**
     * Frames never return to their previous hop or their source. A node with openvswitch would take them for the kernel's
     * path-MTU replies, and the source's bridge would then learn its own container's address on the tunnel's port.
     */
    private void planRelayed(PeerName source, PeerName destination, PeerName previousHop) {
        if (routes.peer(destination)
                .map(PeerEntry::nextHop)
                .filter(next -> next.equals(previousHop) || next.equals(source))
                .isPresent()) {
            bounced.put(source, destination);
            return;
        }
        Optional<VxlanPath> back = sending(source);
        Optional<VxlanPath> path =
                back.or(() -> routes.peer(source).map(PeerEntry::nextHop).flatMap(builder::path));
        Optional<NextHop> hop = builder.nextHopTowards(destination);
        if (path.isEmpty() || hop.isEmpty()) {
            return;
        }
        boolean inKernel = hop.get().inKernel().isPresent();
        Optional<TunnelId> id = inKernel ? builder.tunnelId(source, destination) : Optional.empty();
        ImmutableSet<TunnelId> onward =
                id.map(it -> ImmutableSet.of(it.reverse())).orElse(ImmutableSet.of());
        put(source, destination, path.get(), back, inKernel ? Set.of() : Set.of(Role.TO_SLEEVE), onward);
    }

    /** The path of frames to a peer, if the kernel sends them. */
    private Optional<VxlanPath> sending(PeerName peer) {
        return builder.nextHopTowards(peer).flatMap(NextHop::inKernel);
    }

    /** The first device of an id stays. */
    private void put(
            PeerName source,
            PeerName destination,
            VxlanPath path,
            Optional<VxlanPath> sending,
            Set<Role> roles,
            ImmutableSet<TunnelId> onward) {
        Tunnel tunnel = new Tunnel(
                source,
                destination,
                path.local(),
                path.udpPort(),
                sending.map(VxlanPath::remote),
                Sets.immutableEnumSet(roles),
                onward);
        builder.tunnelId(source, destination)
                .filter(id -> !id.isLoop())
                .ifPresent(id -> tunnels.putIfAbsent(id, tunnel));
    }
}
