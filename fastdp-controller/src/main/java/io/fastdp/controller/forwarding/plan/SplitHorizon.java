package io.fastdp.controller.forwarding.plan;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.SetMultimap;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.plan.TunnelPlan.Role;
import io.fastdp.controller.forwarding.plan.TunnelPlan.Tunnel;
import io.fastdp.controller.forwarding.routing.TunnelId;
import io.fastdp.mesh.peer.PeerName;
import java.net.InetAddress;
import java.util.Optional;

/**
 * The broadcasts that a node with VXLAN devices must refuse, because it would copy them back to the neighbour that has sent
 * them. They arrive only while the two nodes disagree about a third one's tree, and would then loop (ADR 7). Immutable.
 */
public record SplitHorizon(ImmutableSet<Arrival> refused) {
    public static final SplitHorizon NONE = new SplitHorizon(ImmutableSet.of());

    /** The packets of one sender to one VXLAN device. */
    public record Arrival(InetAddress sender, int udpPort, TunnelId id) {}

    /** Leaves out neighbours that share an address behind NAT, because one of them may be the right sender. */
    public static SplitHorizon of(ForwardingState state, TunnelPlan plan) {
        SetMultimap<InetAddress, PeerName> neighbours = state.links().connections().values().stream()
                .collect(ImmutableSetMultimap.toImmutableSetMultimap(
                        each -> each.link().remote(), each -> each.link().peer()));
        ImmutableSet.Builder<Arrival> refused = ImmutableSet.builder();
        plan.tunnels().forEach((id, tunnel) -> {
            if (tunnel.is(Role.DELIVERS)) {
                tunnel.onward()
                        .forEach(copy -> Optional.ofNullable(plan.tunnels().get(copy))
                                .flatMap(Tunnel::remote)
                                .filter(address -> neighbours.get(address).size() <= 1)
                                .ifPresent(address -> refused.add(new Arrival(address, tunnel.udpPort(), id))));
            }
        });
        return new SplitHorizon(refused.build());
    }
}
