package io.fastdp.controller.forwarding;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.fastdp.controller.forwarding.path.FallbackReason;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Decides which VXLAN vports the openvswitch datapath needs: one for this node's own UDP port, and one for each other
 * UDP port that a directly connected peer uses. Since the peers choose those ports, this class limits the number of
 * vports and requests that unused ones be closed. Pure.
 */
final class VxlanPortPolicy {
    /** Each vport is a device and a socket of the kernel; usual networks have one port. */
    static final int LIMIT = 64;

    /** Time after the start during which flows of an earlier agent may contain vports whose paths are not known yet. */
    static final Duration SETTLED = Duration.ofMinutes(1);

    private VxlanPortPolicy() {}

    /** A connection was prepared, and needs the vport of its UDP port. */
    static Transition prepared(ForwardingState state, NeighbourConnection neighbour, Duration now) {
        int udpPort = neighbour.link().udpPort();
        ForwardingState next = state.withLinks(state.links().with(neighbour));
        if (neighbour.excluded().isPresent() || state.ports().vxlan().containsKey(udpPort)) {
            return Transition.to(next);
        }
        Set<Integer> taken =
                Sets.union(state.ports().vxlan().keySet(), state.links().udpPorts(now));
        if (taken.size() >= LIMIT && !taken.contains(udpPort)) {
            FallbackReason full = new FallbackReason(
                    FallbackReason.Kind.NO_DATAPATH, "this node has VXLAN vports for " + LIMIT + " UDP ports already");
            return Transition.to(state.withLinks(state.links().with(neighbour.excluding(full))));
        }
        return Transition.to(next, new Effect.OpenVxlanPort(udpPort));
    }

    /** Closes vports without a path; the flows that contained them ended with their last path. */
    static Transition closeUnused(Transition step, Duration now) {
        if (now.compareTo(SETTLED) < 0) {
            return step;
        }
        ForwardingState state = step.next();
        ImmutableSet<Integer> used = state.links().udpPorts(now);
        ImmutableSet<Integer> spare = state.ports().vxlan().keySet().stream()
                .filter(udpPort -> udpPort != state.ports().ownUdpPort() && !used.contains(udpPort))
                .collect(ImmutableSet.toImmutableSet());
        if (spare.isEmpty()) {
            return step;
        }
        List<Effect> effects = new ArrayList<>(step.effects());
        spare.forEach(udpPort -> effects.add(new Effect.CloseVxlanPort(udpPort)));
        return new Transition(state.withPorts(state.ports().withoutVxlan(spare)), effects);
    }
}
