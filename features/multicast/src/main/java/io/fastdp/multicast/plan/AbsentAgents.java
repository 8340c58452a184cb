package io.fastdp.multicast.plan;

import com.google.common.collect.ImmutableMap;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.Subscription;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the nodes whose agents cannot announce a join: those that the mesh has lost while their kernels still forward,
 * and neighbours that no longer answer heartbeats. Pure.
 */
public final class AbsentAgents {
    private static final Subscription UNKNOWN = Subscription.everything(FloodReason.AGENT_AWAY);

    private AbsentAgents() {}

    /** Returns the subscriptions with those nodes marked as {@link FloodReason#AGENT_AWAY}. They keep their last known groups. */
    public static ImmutableMap<PeerName, Subscription> mark(
            Map<PeerName, Subscription> announced, ForwardingState state) {
        Stream<PeerName> lost = state.held().byName().keySet().stream()
                .filter(peer -> state.live().peer(peer).isEmpty());
        Stream<PeerName> hung = state.links().connections().values().stream()
                .filter(neighbour -> neighbour.heartbeats().isUnresponsive())
                .map(neighbour -> neighbour.peer().name());
        ImmutableMap.Builder<PeerName, Subscription> all =
                ImmutableMap.<PeerName, Subscription>builder().putAll(announced);
        Stream.concat(lost, hung)
                .forEach(peer -> all.put(
                        peer,
                        new Subscription(
                                announced.getOrDefault(peer, UNKNOWN).groups(), Optional.of(FloodReason.AGENT_AWAY))));
        return all.buildKeepingLast();
    }
}
