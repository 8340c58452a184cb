package io.fastdp.controller.kernel;

import com.google.common.collect.ImmutableSet;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.path.AllowedSenders;
import io.fastdp.controller.forwarding.path.CleartextAllowlist;
import io.fastdp.controller.forwarding.plan.CleartextGuardPlan;
import io.fastdp.controller.forwarding.plan.EncryptionPlan;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.xfrm.Network;
import io.fastdp.netlink.xfrm.Policy;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The desired state of the kernel, derived from one version of the node's forwarding state. The {@link
 * KernelProgrammer} applies the components in the order below.
 *
 * @param encryption the IPsec associations and policies
 * @param guard present if a {@link CleartextGuard} is needed
 * @param senders present if a {@link SenderFilter} may refuse unknown senders, in place of the IPsec policies that
 *     {@code encryption} has for that purpose
 * @param tables an action that brings the openvswitch flows or VXLAN devices to their desired state, through the {@link
 *     DataPathReconciler}; it runs on the programmer's thread, and is skipped if a newer plan is waiting
 * @param endpoints the remote addresses for which the bridge should have neighbour and forwarding (FDB) entries
 */
public record KernelPlan(
        EncryptionPlan encryption,
        Optional<CleartextGuardPlan> guard,
        Optional<AllowedSenders> senders,
        NetlinkCalls.Action tables,
        ReachableEndpoints endpoints) {

    /** The plan of a data path that checks senders itself. */
    public static KernelPlan of(
            ForwardingState state,
            CleartextAllowlist cleartext,
            NetlinkCalls.Action tables,
            ReachableEndpoints endpoints) {
        return new KernelPlan(
                ipsec(state, cleartext, cleartext),
                CleartextGuardPlan.of(state, cleartext),
                Optional.empty(),
                tables,
                endpoints);
    }

    /** The IPsec for a state's connections, plus the policies that limit cleartext VXLAN to these senders and receivers. */
    public static EncryptionPlan ipsec(
            ForwardingState state, CleartextAllowlist senders, CleartextAllowlist receivers) {
        Set<Integer> udpPorts = state.ports().vxlan().keySet();
        ImmutableSet.Builder<Policy> limits = ImmutableSet.builder();
        for (Network all : CleartextAllowlist.usesIpv6(state.links())
                ? List.of(Network.ANY, Network.ANY_IPV6)
                : List.of(Network.ANY)) {
            limits.addAll(senders.policies(udpPorts, all)).addAll(receivers.outboundPolicies(udpPorts, all));
        }
        return EncryptionPlan.of(state).with(limits.build());
    }
}
