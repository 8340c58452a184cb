package io.fastdp.controller.forwarding;

import com.google.common.collect.ImmutableMap;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.forwarding.Effect.Log.Level;
import io.fastdp.controller.forwarding.learning.LearnedMacs;
import io.fastdp.controller.forwarding.learning.LearnedState;
import io.fastdp.controller.forwarding.learning.LearnedState.Detour;
import io.fastdp.controller.forwarding.learning.MacRange;
import io.fastdp.controller.forwarding.learning.ReactiveFlowMatch;
import io.fastdp.controller.forwarding.learning.ReactiveFlows;
import io.fastdp.controller.forwarding.learning.UnknownSenderLimiter;
import io.fastdp.controller.forwarding.learning.UnknownSenderLimiter.Sender;
import io.fastdp.controller.forwarding.learning.UnknownUnicastLimiter;
import io.fastdp.controller.forwarding.learning.UnknownUnicastLimiter.Destination;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.path.VxlanPath;
import io.fastdp.controller.forwarding.routing.TunnelId;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.odp.Action;
import io.fastdp.odp.TunnelKey;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Handles a frame that matched no flow of the openvswitch datapath (a miss). It decides where the frame is forwarded,
 * and records what the frame reveals, so that later frames get a flow. Misses are rare between fastdp peers, which
 * announce their containers' MAC addresses in advance. Pure.
 */
final class FlowMissHandler {
    private final ForwardingState state;
    private final ActionBuilder builder;
    private final ReactiveFlowPolicy reactive;
    private final MissedFrame frame;
    private final Duration now;

    private FlowMissHandler(ForwardingState state, MissedFrame frame, Duration now) {
        this.state = state;
        this.builder = new ActionBuilder(state);
        this.reactive = new ReactiveFlowPolicy(state, builder);
        this.frame = frame;
        this.now = now;
    }

    static Transition decide(ForwardingState state, MissedFrame frame, Duration now) {
        Transition seen = sender(state, frame, now);
        return remembered(new FlowMissHandler(seen.next(), frame, now).decide(), frame, now)
                .after(seen.effects());
    }

    /** Learns the vport of a container from its frame, where the datapath is the bridge. */
    private static Transition sender(ForwardingState state, MissedFrame frame, Duration now) {
        return state.ports().isDirect() && state.ports().isOfContainers(frame) && !frame.isDelivered()
                ? LocalEndpointHandler.seen(state, ImmutableMap.of(frame.source(), frame.inPort()), now)
                : Transition.to(state);
    }

    /** Plans a flow for later frames of this kind, if one is allowed. */
    private static Transition remembered(Transition step, MissedFrame frame, Duration now) {
        ForwardingState next = step.next();
        Optional<ReactiveFlowMatch> flow = new ReactiveFlowPolicy(next, new ActionBuilder(next)).flowFor(frame);
        if (flow.isEmpty()) {
            return step;
        }
        ReactiveFlows flows = next.learning().reactiveFlows().with(flow.get(), account(next, frame), now);
        return new Transition(next.withLearning(next.learning().withReactiveFlows(flows)), step.effects());
    }

    /**
     * Returns whose share a frame uses. A container can make up any number of MAC addresses, so all that the bridge has
     * merely seen have one share together.
     */
    private static MacAddress account(ForwardingState state, MissedFrame frame) {
        LocalEndpoint local = state.endpoints().local().get(frame.source());
        boolean isKnown =
                local == null ? !state.ports().isOfContainers(frame) : local.origin() != LocalEndpoint.Origin.SEEN;
        return isKnown ? frame.source() : MacAddress.ZERO;
    }

    private Transition decide() {
        if (frame.isDelivered()) {
            return frame.destination().isGroup() ? send(state, builder.deliver(frame)) : flood(builder.deliver(frame));
        }
        if (state.ports().isOfContainers(frame)) {
            return fromContainers();
        }
        if (frame.inPort().equals(state.ports().sleeve())) {
            return send(state, builder.deliver(frame));
        }
        Optional<TunnelKey> tunnel = frame.tunnel();
        return tunnel.isPresent() && state.ports().isVxlan(frame.inPort())
                ? fromTunnel(tunnel.get())
                : Transition.to(state);
    }

    private Transition fromContainers() {
        MacAddress destination = frame.destination();
        if (reactive.isForged(frame.source())) {
            return forged();
        }
        if (destination.equals(MacRange.SPANNING_TREE)) {
            return Transition.to(state);
        }
        Optional<List<Action>> neighbour = builder.toLocalContainer(destination);
        if (neighbour.isPresent()) {
            return send(state, neighbour.get());
        }
        Optional<PeerName> peer = state.peerOf(destination);
        if (peer.isPresent()) {
            List<Action> towards = ofContainers(builder.towards(state.self(), peer.get()));
            return towards.isEmpty() ? flood(towards) : send(state, towards);
        }
        List<Action> everywhere =
                ofContainers(builder.floodToPeers(builder.access().flood(frame.inPort())));
        return destination.isGroup() ? send(state, everywhere) : flood(everywhere);
    }

    private List<Action> ofContainers(List<Action> actions) {
        return builder.ofContainers(frame.kind(), actions);
    }

    /** Floods a frame for an unknown address, or for one whose peer cannot be reached; then there are no actions. */
    private Transition flood(List<Action> everywhere) {
        LearnedState learning = state.learning();
        MacAddress sender = account(state, frame);
        UnknownUnicastLimiter unknown = learning.unknown().counting(sender);
        return unknown.flood(sender, now)
                .map(left -> send(state.withLearning(learning.withUnknown(left)), everywhere))
                .orElseGet(() -> Transition.to(state.withLearning(learning.withUnknown(dropping(unknown)))));
    }

    /** Tagged frames are not dropped, as the flow matches untagged ones only. */
    private UnknownUnicastLimiter dropping(UnknownUnicastLimiter unknown) {
        return frame.kind().isTagged()
                ? unknown
                : unknown.with(new Destination(frame.destination(), frame.isDelivered()), now);
    }

    /**
     * Drops a frame from the bridge whose source address belongs to another peer: a looped frame, or a forged address.
     * Sending it would loop it again. Logged once for each flow that drops later ones. If the address has moved here,
     * the bridge soon reports it.
     */
    private Transition forged() {
        ReactiveFlows known = state.learning().reactiveFlows();
        boolean isNew = reactive.flowFor(frame)
                .filter(flow -> !known.with(flow, frame.source(), now).flows().equals(known.flows()))
                .isPresent();
        String owner = named(state, state.peerOf(frame.source()).orElseThrow());
        String line = "Captured frame from MAC ( " + frame.source() + " ) to ( " + frame.destination()
                + " ) associated with another peer " + owner;
        return isNew ? Transition.to(state, new Effect.Log(Level.ERROR, line)) : Transition.to(state);
    }

    private Transition fromTunnel(TunnelKey tunnel) {
        return state.links().mayComeFrom(tunnel.src(), now) ? ofNeighbour(tunnel) : fromElsewhere(tunnel);
    }

    /** Handles a frame from an address of no neighbour. Only a heartbeat of a new neighbour may be valid. */
    private Transition fromElsewhere(TunnelKey tunnel) {
        UnknownSenderLimiter senders = state.learning().unknownSenders();
        boolean likeHeartbeat =
                MacRange.UNIVERSAL.contains(frame.source()) && MacRange.UNIVERSAL.contains(frame.destination());
        Optional<UnknownSenderLimiter> admitted = likeHeartbeat ? senders.withHeartbeat(now) : Optional.of(senders);
        if (admitted.isEmpty()) {
            return fromUnknownSender(Optional.of(Sender.of(frame.inPort(), tunnel, true)));
        }
        FlowMissHandler rules = new FlowMissHandler(
                state.withLearning(state.learning().withUnknownSenders(admitted.get())), frame, now);
        return frame.isHeartbeat()
                ? rules.ofNeighbour(tunnel)
                : rules.fromUnknownSender(Optional.of(Sender.of(frame.inPort(), tunnel, false)));
    }

    private Transition ofNeighbour(TunnelKey tunnel) {
        TunnelId id = TunnelId.of(tunnel.id());
        Optional<PeerName> source = builder.owner(id.source());
        Optional<PeerName> destination = builder.owner(id.destination());
        if (source.isEmpty() || destination.isEmpty() || state.links().isRefused(tunnel.src())) {
            return Transition.to(state);
        }
        if (frame.isHeartbeat()) {
            return heartbeat(source.get(), tunnel);
        }
        if (source.get().equals(state.self())) {
            return send(state, builder.deliver(frame));
        }
        if (destination.get().equals(state.self())) {
            return deliver(source.get(), tunnel);
        }
        return relay(source.get(), destination.get(), tunnel);
    }

    private Transition heartbeat(PeerName source, TunnelKey tunnel) {
        Optional<NeighbourConnection> found = HeartbeatMonitor.sender(state, source, ByteBuffer.wrap(frame.bytes()));
        InetAddress from = tunnel.src();
        if (found.isEmpty()) {
            return Transition.to(state);
        }
        return found.get().mayBeAt(from, now)
                ? HeartbeatMonitor.received(state, found.get(), from, now)
                : fromUnknownSender(Optional.empty());
    }

    /** Drops a frame. Given the sender, the kernel drops its next frames. */
    private Transition fromUnknownSender(Optional<Sender> sender) {
        UnknownSenderLimiter before = state.learning().unknownSenders();
        UnknownSenderLimiter after = before.with(sender, now);
        ForwardingState next = state.withLearning(state.learning().withUnknownSenders(after));
        if (after.dropped().equals(before.dropped())) {
            return Transition.to(next);
        }
        String what = sender.orElseThrow().heartbeats() ? "excess heartbeat-like frames" : "VXLAN frames";
        String line = "Dropping " + what + " from "
                + InetAddresses.toAddrString(sender.orElseThrow().remote()) + ": no neighbour has that address";
        return Transition.to(next, new Effect.Log(Level.INFO, line));
    }

    private Transition deliver(PeerName source, TunnelKey tunnel) {
        List<Action> delivery = builder.deliver(frame);
        List<Action> actions = state.endpoints().local().containsKey(frame.destination())
                ? delivery
                : builder.routingTable()
                        .peer(source)
                        .map(peer -> builder.deliverAndRelay(
                                peer, peer.broadcastTo().isEmpty() ? Optional.empty() : previousHop(tunnel), delivery))
                        .orElse(delivery);
        return state.endpoints().announcing().contains(source)
                ? send(state.withLearning(detour(source, tunnel)), actions)
                : learn(source, actions);
    }

    /** Returns empty if several neighbours share the sender's address. */
    private Optional<PeerName> previousHop(TunnelKey tunnel) {
        List<PeerName> senders = state.links()
                .vxlanPaths()
                .filter(path -> path.remote().equals(tunnel.src()))
                .map(VxlanPath::peer)
                .distinct()
                .toList();
        return senders.size() == 1 ? Optional.of(senders.get(0)) : Optional.empty();
    }

    private LearnedState detour(PeerName source, TunnelKey tunnel) {
        return state.links().connections().values().stream()
                .filter(n -> n.link().remote().equals(tunnel.src()))
                .map(n -> new Detour(source, n.link().peer()))
                .findFirst()
                .map(detour -> state.learning().withDetour(detour, now))
                .orElse(state.learning());
    }

    private Transition learn(PeerName source, List<Action> actions) {
        return learn(state, frame.source(), source, now)
                .after(send(state, actions).effects());
    }

    /** Learns the location of a MAC address from a frame of a peer that announces no endpoints. */
    static Transition learn(ForwardingState state, MacAddress mac, PeerName at, Duration now) {
        if (mac.isGroup() || mac.isZero() || state.endpoints().local().containsKey(mac)) {
            return Transition.to(state);
        }
        Optional<PeerName> before = state.peerOf(mac);
        LearnedMacs<PeerName> learned = state.learning().macs().learn(mac, at, now);
        ForwardingState next = state.withLearning(state.learning().withMacs(learned));
        if (before.equals(Optional.of(at))) {
            return Transition.to(next);
        }
        String was = before.map(peer -> " (was at " + named(state, peer) + ")").orElse("");
        String line = "Discovered remote MAC " + mac + " at " + named(state, at) + was;
        return Transition.to(next, new Effect.Log(Level.INFO, line));
    }

    private static String named(ForwardingState state, PeerName peer) {
        return state.links().to(peer).map(n -> n.peer().toString()).orElseGet(peer::toString);
    }

    private Transition relay(PeerName source, PeerName destination, TunnelKey tunnel) {
        boolean back = builder.routingTable()
                .peer(destination)
                .filter(entry -> builder.isAt(entry.nextHop(), tunnel.src()))
                .isPresent();
        return back ? Transition.to(state) : send(state, builder.towards(source, destination));
    }

    private Transition send(ForwardingState next, List<Action> actions) {
        return Transition.sending(next, frame, actions);
    }
}
