package io.fastdp.controller.forwarding;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import io.fastdp.controller.forwarding.learning.FrameKind;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.path.NextHop;
import io.fastdp.controller.forwarding.path.VxlanPath;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.controller.forwarding.routing.TunnelId;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.netlink.MacAddress;
import io.fastdp.odp.Action;
import io.fastdp.odp.TunnelKey;
import io.fastdp.odp.VportNumber;
import io.fastdp.sleeve.forwarder.SleevePlan;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Computes the openvswitch actions that send frames to a peer, given one {@link ForwardingState}. The actions serve
 * both for flows and for single frames that missed the flow table, so a missed frame takes the same path as later ones.
 * Confined to one thread.
 */
public final class ActionBuilder {
    /** Outer TTL of every frame. */
    private static final int TTL = 64;

    private final ForwardingState state;
    private final RoutingTable routes;
    private final Map<PeerName, Optional<NextHop>> nextHops;

    public ActionBuilder(ForwardingState state) {
        this(state, new HashMap<>());
    }

    private ActionBuilder(ForwardingState state, Map<PeerName, Optional<NextHop>> nextHops) {
        this.nextHops = nextHops;
        this.state = state;
        this.routes = state.routingTable();
    }

    /** A builder for another state, which takes over the unchanged next hops. This one must not be used afterwards. */
    public ActionBuilder advanceTo(ForwardingState next) {
        next.links().neighboursChangedSince(state.links()).forEach(nextHops::remove);
        return new ActionBuilder(next, nextHops);
    }

    public RoutingTable routingTable() {
        return routes;
    }

    public Optional<ShortId> shortId(PeerName peer) {
        return peer.equals(state.self())
                ? Optional.of(routes.self())
                : routes.peer(peer)
                        .map(RoutingTable.PeerEntry::shortId)
                        .or(() -> state.links().to(peer).flatMap(NeighbourConnection::shortId));
    }

    /** The peer that owns a short id; this node is included. */
    Optional<PeerName> owner(ShortId shortId) {
        return shortId.equals(routes.self())
                ? Optional.of(state.self())
                : routes.owner(shortId)
                        .map(RoutingTable.PeerEntry::name)
                        .or(() -> state.links().ownerAmongNeighbours(shortId));
    }

    /** The path to the next hop towards a destination. */
    public Optional<NextHop> nextHopTowards(PeerName destination) {
        return routes.peer(destination).flatMap(entry -> nextHop(entry.nextHop()));
    }

    public Optional<NextHop> nextHop(PeerName neighbour) {
        Optional<NextHop> known = nextHops.get(neighbour);
        if (known != null) {
            return known;
        }
        Optional<NextHop> found = state.links().nextHop(neighbour);
        // Only a neighbour's entry is removed when it leaves.
        found.ifPresent(any -> nextHops.put(neighbour, found));
        return found;
    }

    public Optional<VxlanPath> path(PeerName neighbour) {
        return state.links().path(neighbour);
    }

    /** Whether the VXLAN path to a neighbour leads to this address. */
    boolean isAt(PeerName neighbour, InetAddress address) {
        return path(neighbour).filter(link -> link.remote().equals(address)).isPresent();
    }

    /** Sends frames for {@code destination} to its next hop; empty if there is none. */
    public List<Action> towards(PeerName source, PeerName destination) {
        return nextHopTowards(destination)
                .map(hop -> via(hop, source, destination))
                .orElse(List.of());
    }

    /** Encapsulates for {@code destination}, or sends frames to the sleeve thread. */
    public List<Action> via(NextHop hop, PeerName source, PeerName destination) {
        return hop instanceof NextHop.Tunnel tunnel
                ? tunnel(source, destination, tunnel.link())
                : toSleeve(source, destination);
    }

    /**
     * Sends a copy to each next hop, addressed to that hop. The order is fixed, so that a flow does not change when a
     * neighbour leaves and returns. One copy for all neighbours on sleeve goes to its thread, last, since it gets tags.
     */
    List<Action> broadcast(PeerName source, ImmutableSet<PeerName> nextHops) {
        List<Action> actions = new ArrayList<>(broadcastInKernel(source, nextHops));
        if (!sleeveHops(nextHops).isEmpty()) {
            actions.addAll(toSleeve(source, state.self()));
        }
        return actions;
    }

    /** Like {@link #broadcast}, but only for neighbours that are reached over VXLAN. */
    List<Action> broadcastInKernel(PeerName source, ImmutableSet<PeerName> nextHops) {
        List<Action> actions = new ArrayList<>();
        for (PeerName next : ImmutableSortedSet.copyOf(nextHops)) {
            nextHop(next).flatMap(NextHop::inKernel).ifPresent(link -> actions.addAll(tunnel(source, next, link)));
        }
        return actions;
    }

    /** The next hops of a broadcast that are reached over sleeve. */
    public ImmutableList<SleevePlan.Hop> sleeveHops(ImmutableSet<PeerName> nextHops) {
        if (nextHops.isEmpty()) {
            return ImmutableList.of();
        }
        ImmutableList.Builder<SleevePlan.Hop> hops = ImmutableList.builder();
        for (PeerName next : nextHops) {
            if (nextHop(next).orElse(null) instanceof NextHop.OverSleeve sleeve) {
                hops.add(new SleevePlan.Hop(next, sleeve.connection()));
            }
        }
        return hops.build();
    }

    List<Action> tunnel(PeerName source, PeerName destination, VxlanPath via) {
        Optional<TunnelId> id = tunnelId(source, destination);
        var vport = state.ports().vxlanFor(via);
        return id.isPresent() && vport.isPresent()
                ? encapsulate(id.get(), via, new Action.Output(vport.get()))
                : List.of();
    }

    public Optional<TunnelId> tunnelId(PeerName source, PeerName destination) {
        return shortId(source).flatMap(from -> shortId(destination).map(to -> new TunnelId(from, to)));
    }

    static List<Action> encapsulate(TunnelId id, VxlanPath via, Action.Output output) {
        TunnelKey.Builder key = TunnelKey.builder()
                .id(id.value())
                .src(via.local())
                .dst(via.remote())
                .ttl(TTL);
        // IPv6 has no don't-fragment bit and no header checksum, so the UDP checksum is used.
        return List.of(new Action.SetTunnel((via.isIpv6() ? key.csum() : key.dontFragment()).build()), output);
    }

    /** Sends broadcasts, and frames to unknown addresses, to all peers, after the given actions for this node. */
    public List<Action> floodToPeers(List<Action> here) {
        return concat(here, broadcast(state.self(), routes.ownBroadcastTo()));
    }

    /** Actions for frames from one local container to another; empty if the destination is not known to be local. */
    public Optional<List<Action>> toLocalContainer(MacAddress destination) {
        if (access() instanceof ContainerPorts.Bridged) {
            return state.endpoints().local().containsKey(destination) ? Optional.of(List.of()) : Optional.empty();
        }
        return station(destination).map(vport -> List.of(new Action.Output(vport)));
    }

    /** Delivers one frame from another peer to local containers. */
    List<Action> deliver(MissedFrame frame) {
        return access().deliver(station(frame.destination()), frame.inPort());
    }

    /** The vport of a local container, if each has one. */
    Optional<VportNumber> station(MacAddress mac) {
        return state.learning().stations().locationOf(mac);
    }

    /**
     * Delivers a broadcast of another peer to local containers, and relays it to the next peers. It never returns to the neighbour
     * from which it came (split horizon), or it would loop while the two nodes have different trees.
     */
    public List<Action> deliverAndRelay(RoutingTable.PeerEntry peer, Optional<PeerName> from, List<Action> delivery) {
        ImmutableSet<PeerName> onward = from.filter(peer.broadcastTo()::contains)
                .map(hop -> Sets.difference(peer.broadcastTo(), Set.of(hop)).immutableCopy())
                .orElse(peer.broadcastTo());
        return concat(delivery, broadcast(peer.name(), onward));
    }

    /**
     * Adds our own tunnel id to containers' frames that have service tags, so that these do not pass for another peer's
     * id.
     */
    List<Action> ofContainers(FrameKind kind, List<Action> actions) {
        int last = actions.size() - 1;
        return last >= 0 && kind.hasServiceTag() && actions.get(last).equals(sleeve())
                ? concat(actions.subList(0, last), tagged(new TunnelId(routes.self(), routes.self())))
                : actions;
    }

    /**
     * The sleeve thread knows the route of local containers' frames; those of other peers get tags with their tunnel
     * id.
     */
    private List<Action> toSleeve(PeerName source, PeerName destination) {
        return source.equals(state.self())
                ? List.of(sleeve())
                : tunnelId(source, destination).map(this::tagged).orElse(List.of());
    }

    private List<Action> tagged(TunnelId id) {
        return concat(id.push(), List.of(sleeve()));
    }

    private static List<Action> concat(List<Action> first, List<Action> then) {
        return ImmutableList.<Action>builder().addAll(first).addAll(then).build();
    }

    private Action sleeve() {
        return new Action.Output(state.ports().sleeve());
    }

    public ContainerPorts access() {
        return state.ports().access();
    }
}
