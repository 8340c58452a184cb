package io.fastdp.controller.forwarding;

import io.fastdp.controller.forwarding.learning.FrameKind;
import io.fastdp.controller.forwarding.learning.MacRange;
import io.fastdp.controller.forwarding.learning.ReactiveFlowMatch;
import io.fastdp.controller.forwarding.learning.ReactiveFlowMatch.OverlayPath;
import io.fastdp.controller.forwarding.learning.UnknownUnicastLimiter;
import io.fastdp.controller.forwarding.learning.UnknownUnicastLimiter.Destination;
import io.fastdp.controller.forwarding.routing.TunnelId;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.odp.Action;
import io.fastdp.odp.FlowKey;
import io.fastdp.odp.TunnelKey;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether the agent installs an openvswitch flow in response to a frame that missed the flow table, and
 * computes the actions of such a reactive flow. The same rules apply to the missed frame and to the flow, so that later
 * frames take the path of the first one. Pure.
 *
 * <p>The flow's match is widened to cover other frames that need the same actions. It never overlaps a flow that {@code
 * FlowPlanner} installs in advance. Frames to unknown addresses get no reactive flow: see {@link
 * UnknownUnicastLimiter}.
 */
public record ReactiveFlowPolicy(ForwardingState state, ActionBuilder builder) {

    /** Whether a source address on our bridge belongs to a container of another peer, as that peer announces. */
    boolean isForged(MacAddress source) {
        return state.endpoints().remote().containsKey(source)
                && !state.endpoints().local().containsKey(source);
    }

    /** The flow for further frames like a missed one, if there should be any. */
    Optional<ReactiveFlowMatch> flowFor(MissedFrame frame) {
        if (!frame.kind().canBeMatched() || frame.isHeartbeat() || frame.isDelivered()) {
            return Optional.empty();
        }
        return state.ports().isOfContainers(frame)
                ? fromContainers(frame)
                : frame.tunnel().flatMap(tunnel -> passage(tunnel).flatMap(passage -> fromTunnel(frame, passage)));
    }

    private Optional<ReactiveFlowMatch> fromContainers(MissedFrame frame) {
        MacAddress destination = frame.destination();
        if (isForged(frame.source())) {
            return Optional.of(ReactiveFlowMatch.fromContainers(
                    MacRange.exactly(frame.source()), MacRange.exactly(destination), frame.kind()));
        }
        if (!isKnown(destination) || hasProactiveFlow(destination, frame.kind())) {
            return Optional.empty();
        }
        // Tagged frames are not marked as switched, since such a flow would need the VLAN's number.
        return Optional.of(
                state.ports().isDirect() && frame.kind().isTagged()
                        ? ReactiveFlowMatch.fromVport(frame.inPort(), equivalentRange(destination), frame.kind())
                        : ReactiveFlowMatch.fromContainers(MacRange.ANY, equivalentRange(destination), frame.kind()));
    }

    private boolean isKnown(MacAddress destination) {
        return destination.isGroup()
                || builder.toLocalContainer(destination).isPresent()
                || state.peerOf(destination).isPresent();
    }

    private boolean isDropped(MacAddress destination) {
        return state.learning().unknown().dropped().all().contains(new Destination(destination, false));
    }

    /** Whether a proactive flow matches frames of a kind from the bridge to a known destination. */
    private static boolean hasProactiveFlow(MacAddress destination, FrameKind kind) {
        if (kind.isTagged()) {
            return false;
        }
        return !MacRange.HIGH_UNIVERSAL_GROUP.contains(destination)
                || kind.isUsual()
                || (destination.equals(MacRange.SPANNING_TREE) && kind.equals(FrameKind.PLAIN));
    }

    /** The destinations that share this one's actions; spanning tree differs from its neighbouring addresses. */
    private static MacRange equivalentRange(MacAddress destination) {
        if (MacRange.LOCAL_GROUP.contains(destination)) {
            return MacRange.LOCAL_GROUP;
        }
        return MacRange.LOW_UNIVERSAL_GROUP.contains(destination)
                ? MacRange.LOW_UNIVERSAL_GROUP
                : MacRange.exactly(destination);
    }

    private Optional<OverlayPath> passage(TunnelKey tunnel) {
        TunnelId id = TunnelId.of(tunnel.id());
        Optional<PeerName> source = builder.owner(id.source());
        Optional<PeerName> destination = builder.owner(id.destination());
        Optional<PeerName> from = state.links().neighbours().stream()
                .filter(peer -> builder.isAt(peer, tunnel.src()))
                .findFirst();
        return source.isPresent() && destination.isPresent() && from.isPresent()
                ? Optional.of(new OverlayPath(source.get(), destination.get(), from.get()))
                : Optional.empty();
    }

    private Optional<ReactiveFlowMatch> fromTunnel(MissedFrame frame, OverlayPath passage) {
        FrameKind kind = frame.kind();
        boolean forUs =
                !passage.source().equals(state.self()) && passage.destination().equals(state.self());
        if (!forUs) {
            // The actions for relayed frames depend only on their path.
            return kind.isTagged()
                    ? Optional.of(ReactiveFlowMatch.fromTunnel(passage, MacRange.ANY, MacRange.ANY, kind))
                    : Optional.empty();
        }
        MacRange unicast =
                state.ports().isDirect() && kind.isTagged() ? MacRange.exactly(frame.destination()) : MacRange.UNICAST;
        MacRange destination = frame.destination().isGroup() ? MacRange.GROUP : unicast;
        if (!state.endpoints().announcing().contains(passage.source())) {
            // Contains the source, like all flows of such a peer, so that a new address is a miss.
            return kind.isTagged() && isLearnt(frame.source(), passage.source())
                    ? Optional.of(
                            ReactiveFlowMatch.fromTunnel(passage, MacRange.exactly(frame.source()), destination, kind))
                    : Optional.empty();
        }
        return kind.isTagged()
                ? Optional.of(ReactiveFlowMatch.fromTunnel(passage, MacRange.ANY, destination, kind))
                : untagged(frame, passage);
    }

    /** For universal addresses the rows contain the type, since heartbeats have addresses of zero and no type. */
    private static Optional<ReactiveFlowMatch> untagged(MissedFrame frame, OverlayPath passage) {
        MacAddress destination = frame.destination();
        boolean unnamed = frame.kind().type().equals(FlowKey.EtherType.ABSENT);
        if (!MacRange.UNIVERSAL.contains(frame.source())
                || !MacRange.UNIVERSAL_UNICAST.contains(destination)
                || frame.kind().isUsual()
                || (unnamed && destination.isZero())) {
            return Optional.empty();
        }
        return Optional.of(ReactiveFlowMatch.fromTunnel(
                passage,
                MacRange.UNIVERSAL,
                unnamed ? MacRange.exactly(destination) : MacRange.UNIVERSAL_UNICAST,
                frame.kind()));
    }

    private boolean isLearnt(MacAddress source, PeerName peer) {
        return state.learning().macs().locationOf(source).filter(peer::equals).isPresent();
    }

    /**
     * The current actions of a flow; empty if it must not exist, because the state has changed or its destination
     * cannot be reached.
     */
    public Optional<List<Action>> actions(ReactiveFlowMatch flow) {
        return flow.tunnel().isPresent()
                ? fromTunnel(flow, flow.tunnel().get())
                : fromContainers(flow, flow.destination().value())
                        .map(actions -> builder.ofContainers(flow.kind(), actions));
    }

    private Optional<List<Action>> fromContainers(ReactiveFlowMatch flow, MacAddress destination) {
        if (flow.isForged()) {
            boolean proactive =
                    (isKnown(destination) || isDropped(destination)) && hasProactiveFlow(destination, flow.kind());
            return isForged(flow.source().value()) && !proactive ? Optional.of(List.of()) : Optional.empty();
        }
        if (destination.equals(MacRange.SPANNING_TREE)) {
            return Optional.of(List.of());
        }
        if (destination.isGroup()) {
            ContainerPorts access = builder.access();
            return Optional.of(
                    builder.floodToPeers(flow.vport().map(access::flood).orElseGet(access::flood)));
        }
        return builder.toLocalContainer(destination)
                .or(() -> state.peerOf(destination)
                        .map(peer -> builder.towards(state.self(), peer))
                        .filter(actions -> !actions.isEmpty()));
    }

    private Optional<List<Action>> fromTunnel(ReactiveFlowMatch flow, OverlayPath passage) {
        if (!isReached(passage.source()) || !isReached(passage.destination())) {
            return Optional.empty();
        }
        if (passage.source().equals(state.self())) {
            return delivery(flow, passage);
        }
        if (!passage.destination().equals(state.self())) {
            return builder.routingTable()
                    .peer(passage.destination())
                    .filter(entry -> !entry.nextHop().equals(passage.from()))
                    .map(entry -> builder.towards(passage.source(), passage.destination()))
                    .filter(actions -> !actions.isEmpty());
        }
        boolean announcing = state.endpoints().announcing().contains(passage.source());
        boolean valid = announcing
                ? !flow.source().isExact()
                : flow.source().isExact() && isLearnt(flow.source().value(), passage.source());
        if (!valid) {
            return Optional.empty();
        }
        return builder.routingTable()
                .peer(passage.source())
                .flatMap(peer -> delivery(flow, passage)
                        .map(delivery -> flow.destination().value().isGroup()
                                ? builder.deliverAndRelay(peer, Optional.of(passage.from()), delivery)
                                : delivery));
    }

    /** Delivers frames to local containers. Rows for frames marked as delivered match untagged ones only. */
    private Optional<List<Action>> delivery(ReactiveFlowMatch flow, OverlayPath passage) {
        MacAddress destination = flow.destination().value();
        if (!state.ports().isDirect() || !flow.kind().isTagged()) {
            return Optional.of(builder.access().deliver());
        }
        return destination.isGroup()
                ? builder.path(passage.from()).flatMap(state.ports()::vxlanFor).map(builder.access()::flood)
                : builder.toLocalContainer(destination);
    }

    private boolean isReached(PeerName peer) {
        return peer.equals(state.self()) || builder.routingTable().peer(peer).isPresent();
    }
}
