package io.fastdp.controller.forwarding.plan;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ListMultimap;
import io.fastdp.controller.forwarding.ActionBuilder;
import io.fastdp.controller.forwarding.ActionChunks;
import io.fastdp.controller.forwarding.ContainerPorts;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.ReactiveFlowPolicy;
import io.fastdp.controller.forwarding.learning.FrameKind;
import io.fastdp.controller.forwarding.learning.LearnedState.Detour;
import io.fastdp.controller.forwarding.learning.MacRange;
import io.fastdp.controller.forwarding.learning.ReactiveFlowMatch;
import io.fastdp.controller.forwarding.learning.UnknownSenderLimiter;
import io.fastdp.controller.forwarding.learning.UnknownUnicastLimiter;
import io.fastdp.controller.forwarding.path.NextHop;
import io.fastdp.controller.forwarding.path.VxlanPath;
import io.fastdp.controller.forwarding.plan.FlowPlan.Planned;
import io.fastdp.controller.forwarding.plan.FlowPlan.Purpose;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.controller.forwarding.routing.RoutingTable.PeerEntry;
import io.fastdp.controller.forwarding.routing.RoutingTable.Relay;
import io.fastdp.controller.forwarding.routing.TunnelId;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.odp.Action;
import io.fastdp.odp.FlowMatch;
import io.fastdp.odp.VportNumber;
import io.fastdp.sleeve.forwarder.TunnelTags;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Computes the flows of the openvswitch datapath from the node's forwarding state. The flows are installed in advance,
 * so that frames between known containers never miss the flow table.
 *
 * <p>Each row below is one kind of flow, with its match on the left and its actions on the right. A match starts with
 * the input vport: {@code br} leads to the bridge, {@code vx} is a VXLAN vport, and {@code sl} leads to the sleeve
 * thread, which runs the user-space fallback overlay. P and Q are other peers; n and m are neighbours (directly
 * connected peers). P→Q is the tunnel id (VNI) of frames from P to Q. An endpoint is the MAC address of a container or
 * host, and a group is a multicast or broadcast address.
 *
 * <pre>
 * 1  br, dst = a remote endpoint                 encapsulate us→P, to the next hop towards P
 * 2  br, dst is a group                          encapsulate us→n for each next hop n of our broadcasts
 * 3  vx, P→us from n, dst no group               to the bridge
 * 4  vx, P→us from n, dst is a group             to the bridge, and P→m for each next hop m of P's broadcasts
 * 5  vx, P→Q from n                              encapsulate P→Q, to the next hop towards Q
 * 6  vx, us→P from the next hop towards P        to the bridge: the kernel's own path-MTU reply
 * 7  vx, P→Q from the next hop towards Q         the same for relayed frames: encapsulate Q→P, back towards P
 * 8  vx, n→us from n, both MACs zero             heartbeat, to the agent
 * 9  br, dst = a local endpoint, or STP          drop; the bridge has delivered it already
 * 10 reactive flows                              as the rows above
 * 11 sl                                          to the bridge: the sleeve thread delivers a frame
 * 12 vx, from an address that no neighbour has   drop, except possible heartbeats
 * </pre>
 *
 * <p>If containers are attached directly to the datapath, {@link LocalSwitchingFlows} replaces the bridge. Then {@code
 * br} stands for frames that it has marked as switched. The action "to the bridge" marks a frame as delivered, and so
 * does row 2. Row 9 sends frames to the vport of the local endpoint.
 *
 * <p>For a neighbour that is reached over sleeve, "encapsulate" means "to {@code sl}". In rows 4, 5 and 7 frames get
 * {@link TunnelTags} first, as the sleeve thread cannot tell another peer's frames from those of local containers.
 *
 * <p>With hundreds of next hops, rows 2 and 4 are chains of flows: see {@link ActionChunks}.
 *
 * <p>If too many frames go to unknown addresses, those addresses get a drop flow with the match of row 1: see {@link
 * UnknownUnicastLimiter}.
 *
 * <p>Row 3 must not match heartbeats, which have zero addresses and no EtherType, and row 2 must not match spanning
 * tree. A match cannot exclude a value, and names at most one EtherType. So each of these rows is split into several
 * flows by two bits of the addresses ({@link MacRange}). The ranges that contain heartbeats or spanning tree get one
 * flow each for IPv4, ARP and IPv6. Their other EtherTypes are left to row 10, as are all VLAN-tagged frames, which a
 * flow without a tag does not match: see {@link ReactiveFlowPolicy}.
 *
 * <p>Some peers, such as those that run Weave Net, do not announce their endpoints. For them, rows 3 and 4 are repeated
 * for each learnt source MAC address, so that a new address causes a miss and is learnt too. If this node relays such a
 * peer's broadcasts, row 3 matches only frames to local endpoints. Pure.
 */
public final class FlowPlanner {
    private static final MacRange ZERO = MacRange.exactly(MacAddress.ZERO);

    private final ForwardingState state;
    private final ActionBuilder builder;
    private final RoutingTable routes;
    private final EndpointMatches endpoints;
    private final FlowPlan.Builder plan = new FlowPlan.Builder();
    private final Map<PeerName, List<Action>> towards = new HashMap<>();

    private FlowPlanner(ForwardingState state) {
        this.state = state;
        this.builder = new ActionBuilder(state);
        this.routes = builder.routingTable();
        this.endpoints = new EndpointMatches(builder.access());
    }

    /** The flows for a state; {@link IncrementalFlowPlanner} plans a series of states incrementally. */
    public static FlowPlan plan(ForwardingState state) {
        return new IncrementalFlowPlanner().next(state);
    }

    /** The flows that depend on no announced endpoint of another peer, and on no single missed frame. */
    static ImmutableMap<FlowMatch, Planned> ofPaths(ForwardingState state) {
        FlowPlanner planner = new FlowPlanner(state);
        planner.planHeartbeats();
        planner.planLocal();
        planner.planSleeve();
        planner.planBroadcast();
        planner.planPeers();
        planner.planRelays();
        return planner.plan.build();
    }

    /** The flows to learnt addresses, and those for single kinds of missed frames. Other flows win over them. */
    static ImmutableMap<FlowMatch, Planned> ofMisses(ForwardingState state) {
        FlowPlanner planner = new FlowPlanner(state);
        state.learning().macs().byMac().forEach((mac, entry) -> planner.planEndpoint(mac, entry.location()));
        planner.planReactive();
        planner.planUnknownSenders();
        planner.planUnknownDestinations();
        return planner.plan.build();
    }

    /** The flow of row 1 for the endpoints of each peer that can be reached. */
    static Map<PeerName, Planned> towardsPeers(ForwardingState state) {
        ActionBuilder builder = new ActionBuilder(state);
        Map<PeerName, Planned> all = new HashMap<>();
        for (PeerName peer : state.routingTable().peers().keySet()) {
            List<Action> actions = builder.towards(state.self(), peer);
            if (!actions.isEmpty()) {
                all.put(peer, new Planned(actions, Purpose.TO_ENDPOINT));
            }
        }
        return all;
    }

    private void planEndpoint(MacAddress mac, PeerName peer) {
        // Shared by all endpoints of a peer, as there may be thousands.
        List<Action> actions = towards.computeIfAbsent(peer, destination -> builder.towards(state.self(), destination));
        if (!actions.isEmpty()) {
            endpoints.to(mac).ifPresent(match -> plan.add(match, actions, Purpose.TO_ENDPOINT));
        }
    }

    private void planBroadcast() {
        List<Action> actions = builder.floodToPeers(builder.access().flood());
        plan.add(fromContainers(MacRange.LOCAL_GROUP), actions, Purpose.BROADCAST);
        plan.add(fromContainers(MacRange.LOW_UNIVERSAL_GROUP), actions, Purpose.BROADCAST);
        for (int etherType : FrameKind.USUAL) {
            plan.add(fromContainers(MacRange.HIGH_UNIVERSAL_GROUP).etherType(etherType), actions, Purpose.BROADCAST);
        }
    }

    private void planLocal() {
        for (MacAddress mac : state.endpoints().local().keySet()) {
            FlowMatch.Builder match = fromContainers(MacRange.exactly(mac));
            builder.toLocalContainer(mac)
                    .ifPresent(
                            actions -> plan.add(match, actions, actions.isEmpty() ? Purpose.DROP : Purpose.TO_STATION));
        }
        plan.add(fromContainers(MacRange.exactly(MacRange.SPANNING_TREE)).etherTypeAbsent(), List.of(), Purpose.DROP);
        if (builder.access() instanceof ContainerPorts.Direct direct) {
            LocalSwitchingFlows.plan(direct, state.ports(), state.learning().stations(), plan);
        } else {
            plan.add(FlowMatch.builder().inPort(VportNumber.LOCAL).anyEthernet(), List.of(), Purpose.DROP);
        }
    }

    private void planSleeve() {
        VportNumber sleeve = state.ports().sleeve();
        plan.add(builder.access().arriving(sleeve).anyEthernet(), deliver(), Purpose.FROM_SLEEVE);
    }

    private FlowMatch.Builder fromContainers(MacRange destination) {
        return MacRange.ethernet(builder.access().fromContainers(), MacRange.ANY, destination);
    }

    private void planPeers() {
        Set<PeerName> announcing = state.endpoints().announcing();
        ListMultimap<PeerName, MacAddress> learned = ArrayListMultimap.create();
        state.learning().macs().byMac().forEach((mac, entry) -> learned.put(entry.location(), mac));
        for (PeerEntry peer : routes.peers().values()) {
            planPathMtu(peer);
            for (PeerName from : arrivals(peer)) {
                if (announcing.contains(peer.name())) {
                    planAnnouncing(peer, from);
                } else {
                    learned.get(peer.name()).forEach(mac -> planLearned(peer, from, mac));
                }
            }
        }
    }

    /** The neighbours from which a peer's frames may come. It may use a direct path that this node does not use. */
    private Set<PeerName> arrivals(PeerEntry peer) {
        Set<PeerName> from = new LinkedHashSet<>();
        from.add(peer.unicastFrom());
        peer.broadcastFrom().ifPresent(from::add);
        from.add(peer.name());
        for (Detour detour : state.learning().detours().keySet()) {
            if (detour.source().equals(peer.name())) {
                from.add(detour.from());
            }
        }
        return from;
    }

    private void planAnnouncing(PeerEntry peer, PeerName from) {
        fromPeer(peer, from, MacRange.LOCAL, MacRange.UNICAST)
                .ifPresent(match -> plan.add(match, deliver(), Purpose.FROM_PEER));
        fromPeer(peer, from, MacRange.UNIVERSAL, MacRange.LOCAL_UNICAST)
                .ifPresent(match -> plan.add(match, deliver(), Purpose.FROM_PEER));
        for (int etherType : FrameKind.USUAL) {
            fromPeer(peer, from, MacRange.UNIVERSAL, MacRange.UNIVERSAL_UNICAST)
                    .ifPresent(match -> plan.add(match.etherType(etherType), deliver(), Purpose.FROM_PEER));
        }
        planBroadcastFrom(peer, from, MacRange.ANY);
    }

    private void planLearned(PeerEntry peer, PeerName from, MacAddress mac) {
        for (MacRange destination : delivered(peer)) {
            fromPeer(peer, from, MacRange.exactly(mac), destination)
                    .ifPresent(match -> plan.add(match, deliver(), Purpose.FROM_PEER));
        }
        planBroadcastFrom(peer, from, MacRange.exactly(mac));
    }

    /**
     * The destinations of frames that are delivered here, from a peer that announces no endpoints. Such a peer also
     * sends frames for addresses that it does not know, which must be relayed like its broadcasts: those miss, and
     * {@code FlowMissHandler} relays them.
     */
    private List<MacRange> delivered(PeerEntry peer) {
        return peer.broadcastTo().isEmpty()
                ? List.of(MacRange.UNICAST)
                : state.endpoints().local().keySet().stream()
                        .map(MacRange::exactly)
                        .toList();
    }

    private void planBroadcastFrom(PeerEntry peer, PeerName from, MacRange source) {
        fromPeer(peer, from, source, MacRange.GROUP)
                .ifPresent(match -> plan.add(
                        match,
                        builder.deliverAndRelay(peer, Optional.of(from), deliver()),
                        Purpose.BROADCAST_FROM_PEER));
    }

    private List<Action> deliver() {
        return builder.access().deliver();
    }

    private Optional<FlowMatch.Builder> fromPeer(PeerEntry peer, PeerName from, MacRange source, MacRange destination) {
        return fromTunnel(new TunnelId(peer.shortId(), routes.self()), from)
                .map(match -> MacRange.ethernet(match, source, destination));
    }

    private void planPathMtu(PeerEntry peer) {
        fromTunnel(new TunnelId(routes.self(), peer.shortId()), peer.nextHop())
                .ifPresent(match -> plan.add(match.anyEthernet(), deliver(), Purpose.PATH_MTU));
    }

    private void planRelays() {
        for (Relay relay : routes.relays()) {
            if (!relay.from().equals(relay.to())) {
                builder.tunnelId(relay.source(), relay.destination()).ifPresent(id -> planRelay(relay, id));
            }
        }
    }

    private void planRelay(Relay relay, TunnelId id) {
        fromTunnel(id, relay.from())
                .ifPresent(match ->
                        relay(match, builder.nextHop(relay.to()), relay.source(), relay.destination(), Purpose.RELAY));
        fromTunnel(id, relay.to())
                .ifPresent(match -> relay(
                        match,
                        builder.nextHopTowards(relay.source()),
                        relay.destination(),
                        relay.source(),
                        Purpose.PATH_MTU_RELAY));
    }

    private void relay(
            FlowMatch.Builder match, Optional<NextHop> hop, PeerName source, PeerName destination, Purpose purpose) {
        hop.map(onward -> builder.via(onward, source, destination))
                .filter(actions -> !actions.isEmpty())
                .ifPresent(actions -> plan.add(match.anyEthernet(), actions, purpose));
    }

    /** Heartbeats have flows so that the kernel's count of misses contains only unplanned frames. A kept path keeps its flow, because a restarted peer's first heartbeat may arrive before a new flow would. */
    private void planHeartbeats() {
        state.links().vxlanPaths().distinct().forEach(this::planHeartbeat);
    }

    private void planHeartbeat(VxlanPath path) {
        Optional<TunnelId> id = builder.tunnelId(path.peer(), state.self());
        Optional<VportNumber> vport = state.ports().vxlanFor(path);
        if (id.isPresent() && vport.isPresent()) {
            FlowMatch.Builder match = MacRange.ethernet(fromTunnel(id.get(), path, vport.get()), ZERO, ZERO)
                    .etherTypeAbsent();
            plan.add(match, List.of(new Action.Userspace(state.ports().upcallPortId())), Purpose.HEARTBEAT);
        }
    }

    private void planReactive() {
        ReactiveFlowPolicy rules = new ReactiveFlowPolicy(state, builder);
        List<ReactiveFlowMatch> planned = new ArrayList<>();
        List<ReactiveFlowMatch> forged = new ArrayList<>();
        for (ReactiveFlowMatch flow : state.learning().reactiveFlows().flows().keySet()) {
            if (flow.isForged()) {
                forged.add(flow);
            } else if (planReactive(flow, rules)) {
                planned.add(flow);
            }
        }
        for (ReactiveFlowMatch flow : forged) {
            // A wider flow that covers a forged frame already exists.
            if (planned.stream().noneMatch(wider -> wider.covers(flow))) {
                planReactive(flow, rules);
            }
        }
    }

    /** Matches any tunnel id. Possible heartbeats, whose addresses are zero, have a flow of their own. */
    private void planUnknownSenders() {
        for (UnknownSenderLimiter.Sender sender :
                state.learning().unknownSenders().dropped().all()) {
            if (sender.heartbeats()) {
                drop(sender, MacRange.UNIVERSAL, MacRange.UNIVERSAL);
            } else {
                drop(sender, MacRange.ANY, MacRange.LOCAL);
                drop(sender, MacRange.LOCAL, MacRange.UNIVERSAL);
            }
        }
    }

    /** Planned last, with the matches of rows 1 and 9, which take precedence as soon as the address is known. */
    private void planUnknownDestinations() {
        for (UnknownUnicastLimiter.Destination to :
                state.learning().unknown().dropped().all()) {
            FlowMatch.Builder match = to.delivered()
                    ? ContainerPorts.Direct.marked(ContainerPorts.Direct.DELIVERED)
                    : builder.access().fromContainers();
            plan.add(MacRange.ethernet(match, MacRange.ANY, MacRange.exactly(to.mac())), List.of(), Purpose.TO_UNKNOWN);
        }
    }

    private void drop(UnknownSenderLimiter.Sender sender, MacRange source, MacRange destination) {
        FlowMatch.Builder match = builder.access().arriving(sender.vport()).tunnel(sender.remote(), sender.local());
        plan.add(MacRange.ethernet(match, source, destination), List.of(), Purpose.FROM_UNKNOWN);
    }

    private boolean planReactive(ReactiveFlowMatch flow, ReactiveFlowPolicy rules) {
        Optional<List<Action>> actions = rules.actions(flow);
        Optional<FlowMatch.Builder> base = flow.tunnel().isPresent()
                ? passing(flow.tunnel().get())
                : Optional.of(flow.vport().map(builder.access()::arriving).orElseGet(builder.access()::fromContainers));
        if (actions.isEmpty() || base.isEmpty()) {
            return false;
        }
        MacRange.ethernet(base.get(), flow.source(), flow.destination());
        plan.add(flow.kind().addTo(base.get()), actions.get(), Purpose.REACTIVE);
        return true;
    }

    private Optional<FlowMatch.Builder> passing(ReactiveFlowMatch.OverlayPath passage) {
        return builder.tunnelId(passage.source(), passage.destination()).flatMap(id -> fromTunnel(id, passage.from()));
    }

    private Optional<FlowMatch.Builder> fromTunnel(TunnelId id, PeerName from) {
        return builder.path(from)
                .flatMap(link -> state.ports().vxlanFor(link).map(vport -> fromTunnel(id, link, vport)));
    }

    private FlowMatch.Builder fromTunnel(TunnelId id, VxlanPath from, VportNumber vport) {
        return builder.access().arriving(vport).tunnel(id.value(), from.remote(), from.local());
    }
}
