package io.fastdp.controller.kernel;

import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.path.AllowedSenders;
import io.fastdp.controller.forwarding.path.CleartextAllowlist;
import io.fastdp.controller.forwarding.plan.EncryptionPlan;
import io.fastdp.netlink.NetlinkException;
import java.util.Optional;

/**
 * The desired state of the kernel, derived from one version of the node's forwarding state. The {@link
 * KernelProgrammer} applies the components in the order below.
 *
 * @param encryption the IPsec associations and policies
 * @param senders present if a {@link SenderFilter} may refuse unknown senders, in place of the IPsec policies that
 *     {@code encryption} has for that purpose
 * @param tables an action that brings the openvswitch flows or VXLAN devices to their desired state, through the {@link
 *     DataPathReconciler}
 * @param endpoints the remote addresses for which the bridge should have neighbour and forwarding (FDB) entries
 */
public record KernelPlan(
        EncryptionPlan encryption, Optional<AllowedSenders> senders, TableUpdate tables, ReachableEndpoints endpoints) {

    /** A plan for a data path that checks senders itself. */
    public KernelPlan(EncryptionPlan encryption, TableUpdate tables, ReachableEndpoints endpoints) {
        this(encryption, Optional.empty(), tables, endpoints);
    }

    /** Applies a data path's own part of a plan, on the programmer's thread. Skipped if a newer plan is waiting. */
    public interface TableUpdate {
        void apply() throws NetlinkException;
    }

    /** The IPsec for a state's connections, plus the policies that reject cleartext VXLAN from all but these senders. */
    public static EncryptionPlan ipsec(ForwardingState state, CleartextAllowlist senders) {
        return EncryptionPlan.of(state)
                .with(senders.policies(state.ports().vxlan().keySet(), state.links()));
    }
}
