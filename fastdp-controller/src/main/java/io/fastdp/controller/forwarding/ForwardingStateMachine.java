package io.fastdp.controller.forwarding;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.fastdp.controller.forwarding.Effect.Log.Level;
import io.fastdp.controller.forwarding.learning.LearnedState;
import io.fastdp.controller.forwarding.learning.UnknownSenderLimiter;
import io.fastdp.controller.forwarding.path.ConnectionEncryption;
import io.fastdp.controller.forwarding.path.FallbackReason;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.path.NeighbourPaths;
import io.fastdp.controller.forwarding.path.NextHop;
import io.fastdp.controller.forwarding.path.SleeveState;
import io.fastdp.controller.forwarding.plan.FlowPlanner;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.controller.forwarding.routing.RoutingTable.PeerEntry;
import io.fastdp.mesh.connection.CloseReason;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.odp.Action;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Makes the agent's forwarding decisions. For each event it computes the next {@link ForwardingState} and the actions
 * to carry out ({@link Effect}). Pure.
 *
 * <p>It tracks the mesh's topology, the connections with their heartbeats, the locations of MAC addresses, and the
 * peers that stay routable while their agents are down. {@link FlowPlanner} derives flows from the state, and {@link
 * FlowMissHandler} handles single missed frames.
 */
public final class ForwardingStateMachine {
    private final ForwardingState state;
    private final Duration now;

    private ForwardingStateMachine(ForwardingState state, Duration now) {
        this.state = state;
        this.now = now;
    }

    /**
     * Handles one event.
     *
     * @param now time since the agent started, from a monotonic clock
     */
    public static Transition decide(ForwardingState state, AgentEvent event, Duration now) {
        return OverlayChoiceReporter.withChoices(state.links(), new ForwardingStateMachine(state, now).on(event));
    }

    private Transition on(AgentEvent event) {
        return switch (event) {
            case AgentEvent.MeshChanged it -> onMeshChanged(it);
            case AgentEvent.ConnectionPrepared(var neighbour) -> VxlanPortPolicy.prepared(state, neighbour, now);
            case AgentEvent.ConnectionConfirmed it -> onConnectionConfirmed(it);
            case AgentEvent.KeyAgreed(long id, var theirs) -> onEncryption(id, it -> it.agreed(theirs));
            case AgentEvent.KeyGenerated(long id, var ours) -> onEncryption(id, it -> it.renewed(ours));
            case AgentEvent.AssociationsUsed it -> RekeyPolicy.used(state, it, now);
            case AgentEvent.AssociationsInstalled it -> onAssociationsInstalled(it);
            case AgentEvent.EncryptionRefused it -> onEncryptionRefused(it);
            case AgentEvent.FastdpFailed(long id, var reason) -> onConnection(id, it -> excluded(state, it, reason));
            case AgentEvent.SleeveEstablished(long id) -> onSleeve(id, SleeveState::establish);
            case AgentEvent.SleeveFailed(long id, var reason) -> onConnection(id, it -> withoutSleeve(it, reason));
            case AgentEvent.SleeveUnanswered it -> onSleeveUnanswered(it);
            case AgentEvent.SleeveVerified it -> onSleeveVerified(it);
            case AgentEvent.FrameLearned it -> onFrameLearned(it);
            case AgentEvent.FrameRelayed it -> onFrameRelayed(it);
            case AgentEvent.HeartbeatArrived it -> onHeartbeatArrived(it);
            case AgentEvent.HeartbeatCountRequested it -> onHeartbeatCountRequested(it);
            case AgentEvent.HeartbeatCountReported(long id, int count) -> update(id, it -> it.answered(count, now));
            case AgentEvent.PathMeasured(long id, int fits) -> update(id, it -> it.measured(fits));
            case AgentEvent.HeartbeatAcknowledged it -> onHeartbeatAcknowledged(it);
            case AgentEvent.ConnectionStopped(long id, var reason) ->
                onConnection(id, it -> Transition.to(settle(stopped(it, reason))));
            case AgentEvent.PathsRevoked it -> onPathsRevoked(it);
            case AgentEvent.FrameMissed(var frame) -> FlowMissHandler.decide(state, frame, now);
            case AgentEvent.EndpointsChanged it -> onEndpointsChanged(it);
            case AgentEvent.LocalsListed it -> LocalEndpointHandler.listed(state, it, now);
            case AgentEvent.LocalSeen(var macs) -> onLocal(it -> it.seen(macs));
            case AgentEvent.LocalUnseen(var mac) -> onLocal(it -> it.unseen(mac));
            case AgentEvent.BridgeAddressed(var addresses) -> onLocal(it -> it.bridgeAddressed(addresses));
            case AgentEvent.AttachedListed(var attached) -> onLocal(it -> it.attached(attached));
            case AgentEvent.VportsListed it -> LocalEndpointHandler.listed(state, it, now);
            case AgentEvent.VxlanVportOpened(int udpPort, var vport) -> onPorts(it -> it.withVxlan(udpPort, vport));
            case AgentEvent.BridgeVportOpened(var vport) ->
                onPorts(it -> it.withAccess(new ContainerPorts.Bridged(vport)));
            case AgentEvent.SleeveVportOpened(var vport) -> onPorts(it -> it.withSleeve(vport));
            case AgentEvent.VportLost it -> onVportLost(it);
            case AgentEvent.FlowsUsed it -> onFlowsUsed(it);
            case AgentEvent.Tick _ -> onTick();
        };
    }

    /** When the next {@link AgentEvent.Tick} is needed if no other event comes first. */
    public static Optional<Duration> nextWake(ForwardingState state, Duration now) {
        return Stream.concat(state.links().nextWake().stream(), state.mesh().nextChange(now).stream())
                .min(Duration::compareTo);
    }

    private Transition onMeshChanged(AgentEvent.MeshChanged event) {
        EffectiveRoutes routes =
                state.mesh().withLive(event.view(), state.links().kept().keySet(), now);
        ForwardingState next = state.withMesh(routes)
                .withHeld(state.held()
                        .afterMeshChange(state.mesh(), routes, state.endpoints().departed(), now)
                        .withBypassedNeighbours(state, routes.live(), now))
                .withLearning(state.learning().withoutDetours());
        return Transition.to(settle(next));
    }

    private Transition onConnectionConfirmed(AgentEvent.ConnectionConfirmed event) {
        return onConnection(event.connection(), neighbour -> {
            NeighbourConnection confirmed = neighbour.confirm(now);
            return HeartbeatMonitor.due(settle(with(confirmed)), now).after(keys(neighbour, confirmed));
        });
    }

    /** Sends our key to the other end once the kernel can decrypt with it and the mesh carries messages. */
    private static List<Effect> keys(NeighbourConnection before, NeighbourConnection after) {
        return after.keyDue(before)
                .<List<Effect>>map(key -> List.of(new Effect.OfferKey(after.connection(), key.offer())))
                .orElse(List.of());
    }

    private Transition onEncryption(long connection, UnaryOperator<ConnectionEncryption> change) {
        return onConnection(
                connection,
                neighbour -> neighbour
                        .encryption()
                        .map(encryption -> Transition.to(with(neighbour.encrypted(change.apply(encryption)))))
                        .orElseGet(() -> Transition.to(state)));
    }

    private Transition onAssociationsInstalled(AgentEvent.AssociationsInstalled event) {
        ForwardingState next = state;
        List<Effect> effects = new ArrayList<>();
        for (NeighbourConnection neighbour : state.links().connections().values()) {
            if (neighbour.encryption().isPresent()) {
                ConnectionEncryption encryption = neighbour.encryption().get();
                NeighbourConnection after =
                        neighbour.encrypted(encryption.installed(neighbour.link(), event.associations(), now));
                effects.addAll(keys(neighbour, after));
                next = next.withLinks(next.links().with(after));
            }
        }
        return HeartbeatMonitor.due(next, now).after(effects);
    }

    private Transition onEncryptionRefused(AgentEvent.EncryptionRefused event) {
        FallbackReason reason = new FallbackReason(FallbackReason.Kind.ENCRYPTION, event.reason());
        Transition step = Transition.to(settle(state.withLinks(state.links().withoutKeys(event.remote()))));
        for (NeighbourConnection neighbour : state.links().connections().values()) {
            if (neighbour.encryption().isPresent() && neighbour.link().remote().equals(event.remote())) {
                step = excluded(step.next(), neighbour, reason).after(step.effects());
            }
        }
        return step;
    }

    private Transition excluded(ForwardingState from, NeighbourConnection neighbour, FallbackReason fallback) {
        if (neighbour.excluded().isPresent()) {
            return Transition.to(from);
        }
        String line = "overlay_switch ->[" + neighbour.peer() + "] fastdp " + fallback.text();
        return Transition.to(
                settle(from.withLinks(from.links().with(neighbour.excluding(fallback)))),
                new Effect.Log(Level.INFO, line));
    }

    private Transition withoutSleeve(NeighbourConnection neighbour, String reason) {
        return Transition.to(
                settle(with(neighbour.with(neighbour.sleeve().fail(reason)))),
                new Effect.Log(Level.INFO, "overlay_switch ->[" + neighbour.peer() + "] sleeve " + reason));
    }

    /** The path is broken only if the other agent is alive, as its answers about VXLAN heartbeats show. */
    private Transition onSleeveUnanswered(AgentEvent.SleeveUnanswered event) {
        return onConnection(
                event.connection(),
                neighbour -> neighbour.heartbeats().isDenied(now)
                        ? withoutSleeve(neighbour, "the peer no longer receives our packets (UDP blocked?)")
                        : Transition.to(state));
    }

    private Transition onSleeveVerified(AgentEvent.SleeveVerified event) {
        return onSleeve(event.connection(), sleeve -> sleeve.verified(event.mtu()))
                .after(List.of(new Effect.LogMtu(event.connection(), event.mtu())));
    }

    private Transition onSleeve(long connection, UnaryOperator<SleeveState> change) {
        return update(connection, neighbour -> neighbour.with(change.apply(neighbour.sleeve())));
    }

    private Transition onFrameLearned(AgentEvent.FrameLearned event) {
        return state.endpoints().announcing().contains(event.at())
                ? Transition.to(state)
                : FlowMissHandler.learn(state, event.mac(), event.at(), now);
    }

    private Transition onFrameRelayed(AgentEvent.FrameRelayed event) {
        ActionBuilder builder = new ActionBuilder(state);
        List<Action> actions = event.destination().equals(state.self())
                ? state.routingTable()
                        .peer(event.source())
                        .map(entry -> builder.broadcastInKernel(event.source(), entry.broadcastTo()))
                        .orElse(List.of())
                : builder.nextHopTowards(event.destination())
                        .flatMap(NextHop::inKernel)
                        .map(link -> builder.tunnel(event.source(), event.destination(), link))
                        .orElse(List.of());
        return Transition.sending(state, event.frame(), actions);
    }

    private Transition onHeartbeatArrived(AgentEvent.HeartbeatArrived event) {
        return HeartbeatMonitor.sender(state, event.connectionUid())
                .map(neighbour -> HeartbeatMonitor.received(
                        state, neighbour, neighbour.link().remote(), now))
                .orElseGet(() -> Transition.to(state));
    }

    private Transition onHeartbeatCountRequested(AgentEvent.HeartbeatCountRequested event) {
        return onConnection(
                event.connection(),
                neighbour -> Transition.to(
                        with(neighbour.reported()),
                        new Effect.ReportHeartbeats(
                                neighbour.connection(), neighbour.heartbeats().unanswered())));
    }

    private Transition onHeartbeatAcknowledged(AgentEvent.HeartbeatAcknowledged event) {
        return onConnection(
                event.connection(),
                neighbour -> neighbour.established()
                        ? Transition.to(state)
                        : Transition.to(with(neighbour.acknowledged(now))));
    }

    private ForwardingState stopped(NeighbourConnection neighbour, CloseReason reason) {
        NeighbourPaths rest = state.links().without(neighbour, now);
        PeerName peer = neighbour.link().peer();
        boolean closed = reason == CloseReason.REMOTE_CLOSED || reason == CloseReason.DUPLICATE;
        if (!(closed || reason == CloseReason.TIMEOUT)
                || state.endpoints().departed().contains(peer)
                || !state.links().hasWorkingPath(neighbour)
                || rest.isEstablished(peer)) {
            return state.withLinks(rest);
        }
        RoutingTable effective = state.routingTable();
        List<PeerEntry> behind = effective.peers().values().stream()
                .filter(entry -> entry.nextHop().equals(peer))
                .filter(entry -> !state.endpoints().departed().contains(entry.name()))
                .toList();
        HeldPeers before = closed ? state.held() : state.held().afterTimeout(peer, now);
        return state.withLinks(rest.keeping(new NeighbourPaths.Kept(neighbour.link(), neighbour.encryptsVxlan())))
                .withHeld(before.hold(effective, state.mesh().settled(now), behind, now, closed));
    }

    private Transition onPathsRevoked(AgentEvent.PathsRevoked event) {
        return Transition.to(settle(state.withLinks(state.links().revoking(event.peers()))
                .withHeld(state.held()
                        .without(peer -> event.peers().contains(peer.entry().name())))));
    }

    private Transition onEndpointsChanged(AgentEvent.EndpointsChanged event) {
        EndpointTable claimed = state.endpoints().withRemote(event.claims(), state.self());
        Set<MacAddress> moved = claimed.local().keySet().stream()
                .filter(mac -> claimed.remote().containsKey(mac) && !isBridge(mac))
                // Claims that were queued before this node announced an arrival still show the address at its old node.
                .filter(mac -> event.claims().isClaimedBy(state.self(), mac)
                        || !claimed.remote()
                                .peerOf(mac)
                                .equals(state.endpoints().remote().peerOf(mac)))
                .collect(ImmutableSet.toImmutableSet());
        List<Effect> effects = new ArrayList<>();
        for (MacAddress mac : moved) {
            String to = requireNonNull(claimed.remote().get(mac)).peer().toString();
            effects.add(new Effect.Log(Level.INFO, "MAC " + mac + " moved from here to " + to));
        }
        EndpointTable endpoints = claimed.yielding(moved);
        if (!moved.isEmpty()) {
            effects.add(new Effect.Announce(endpoints.local()));
        }
        Set<PeerName> departed = endpoints.departed();
        Set<PeerName> announcing = Sets.difference(
                        endpoints.announcing(), state.endpoints().announcing())
                .immutableCopy();
        // A leaving peer's containers send for a moment after it has withdrawn them, and so may have been learnt.
        Set<PeerName> returned = Sets.intersection(announcing, state.endpoints().departed());
        ForwardingState next = state.withEndpoints(endpoints)
                .withLinks(HeartbeatMonitor.answering(state.links(), announcing, now))
                .withHeld(state.held()
                        .without(peer -> departed.contains(peer.entry().name())))
                .withLearning(state.learning()
                        .withMacs(state.learning()
                                .macs()
                                .only(mac -> !claimed.isClaimed(mac, state.self()), peer -> !returned.contains(peer)))
                        .withStations(state.learning().stations().without(moved)));
        return new Transition(settle(next), effects);
    }

    /** The bridge's own address stays here even if another peer claims it. */
    private boolean isBridge(MacAddress mac) {
        LocalEndpoint local = state.endpoints().local().get(mac);
        return local != null && local.origin() == LocalEndpoint.Origin.BRIDGE;
    }

    private Transition onLocal(UnaryOperator<EndpointTable> change) {
        return LocalEndpointHandler.changed(state, change.apply(state.endpoints()));
    }

    private Transition onPorts(UnaryOperator<DatapathPorts> change) {
        return Transition.to(state.withPorts(change.apply(state.ports())));
    }

    /** Keeps the vport's number: the kernel reuses the lowest free one, so existing flows become valid again. */
    private Transition onVportLost(AgentEvent.VportLost event) {
        if (state.ports().access().equals(new ContainerPorts.Bridged(event.number()))) {
            return Transition.to(state, new Effect.OpenBridgePort());
        }
        if (event.number().equals(state.ports().sleeve())) {
            return Transition.to(state, new Effect.OpenSleevePort());
        }
        List<Effect> effects = state.ports().vxlan().entrySet().stream()
                .filter(port -> port.getValue().equals(event.number()))
                .<Effect>map(port -> new Effect.OpenVxlanPort(port.getKey()))
                .toList();
        return new Transition(state, effects);
    }

    private Transition onFlowsUsed(AgentEvent.FlowsUsed event) {
        LearnedState learning = state.learning();
        ForwardingState next = state.withLearning(
                        learning.withMacs(learning.macs().seen(event.addresses(), now))
                                .withReactiveFlows(learning.reactiveFlows().expire(now))
                                .withUnknownSenders(learning.unknownSenders().expire(now))
                                .withUnknown(learning.unknown().expire(now))
                                .expireDetours(now))
                .withLinks(HeartbeatMonitor.used(state.links(), event.destinations(), now));
        return VxlanPortPolicy.closeUnused(
                LocalEndpointHandler.left(next, learning.stations().seen(event.addresses(), now)), now);
    }

    private Transition onTick() {
        return HeartbeatMonitor.due(settle(state.withMesh(state.mesh().expire(now))), now);
    }

    private Transition update(long connection, UnaryOperator<NeighbourConnection> change) {
        return onConnection(connection, neighbour -> Transition.to(with(change.apply(neighbour))));
    }

    private Transition onConnection(long connection, Function<NeighbourConnection, Transition> then) {
        return state.links().connection(connection).map(then).orElseGet(() -> Transition.to(state));
    }

    private ForwardingState with(NeighbourConnection neighbour) {
        return state.withLinks(state.links().with(neighbour));
    }

    /** Releases held peers that need not be held, and the paths and relays that no peer needs. */
    private ForwardingState settle(ForwardingState from) {
        ForwardingState next = release(from);
        return next.withMesh(next.mesh().drainingFrom(state.mesh(), now));
    }

    private ForwardingState release(ForwardingState from) {
        if (from.held().byName().isEmpty()
                && from.links().disconnected().findAny().isEmpty()
                && from.learning().unknownSenders().equals(UnknownSenderLimiter.NONE)) {
            return from; // the usual case, at every tick
        }
        HeldPeers held = from.held().prune(from, now);
        Set<PeerName> needed = held.byName().values().stream()
                .map(peer -> peer.entry().nextHop())
                .collect(ImmutableSet.toImmutableSet());
        NeighbourPaths links = from.links()
                .keepingOnly(needed, now)
                .receivingOnlyFrom(
                        Sets.union(from.live().peers().keySet(), held.byName().keySet()), now);
        return from.withHeld(held).withLinks(links);
    }
}
