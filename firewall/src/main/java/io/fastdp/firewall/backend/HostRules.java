package io.fastdp.firewall.backend;

import io.fastdp.ipam.address.Cidr;
import java.util.List;
import java.util.Optional;

/**
 * The firewall rules of one IP family that a backend must install, in the chains that Weave Net uses. Immutable.
 *
 * @param input the rules for packets to this host, in any order
 * @param forward the rules for forwarded packets, in order
 * @param expose the rules of the chain {@link #EXPOSE}, which accepts packets to the container subnets in which the
 *     host has an address, and directly routed packets; absent if the chain must not exist
 * @param bridged the rules that exempt bridged frames from the NAT rules of other programs, such as Docker. They work
 *     only if they precede those rules, so they have no effect in the agent's separate nftables table
 * @param nat the rules of the chain {@link #NAT}, in order
 * @param owned the members of the address set {@link #OWNED}: the container address ranges that IPAM has assigned to
 *     this node. Packets to them are not masqueraded. Absent if the set must not exist
 */
public record HostRules(
        List<FilterRule> input,
        List<FilterRule> forward,
        Optional<List<FilterRule>> expose,
        List<FilterRule> bridged,
        List<FilterRule> nat,
        Optional<List<Cidr>> owned) {
    /** The chain that accepts packets to exposed networks. */
    public static final String EXPOSE = "WEAVE-EXPOSE";
    /** The agent's chain in the nat table. */
    public static final String NAT = "WEAVE";
    /**
     * The policy controller's chain for packets to containers. The names of its other chains begin with the same word.
     */
    public static final String POLICY = "WEAVE-NPC";
    /** The policy controller's chain for packets from containers. */
    public static final String POLICY_EGRESS = "WEAVE-NPC-EGRESS";
    /** The set of ranges that this node owns. */
    public static final String OWNED = "weaver-no-masq-local";

    /** The comment that identifies the rule for the control port, whichever port it contains. */
    public static final String CONTROL_PORT_COMMENT = "Block non-local access to Weave Net control port";

    /** The comment that identifies the rules for the DNS server, whatever their device and address. */
    public static final String DNS_COMMENT = "Allow queries to the fastdp name server";

    public HostRules {
        input = List.copyOf(input);
        forward = List.copyOf(forward);
        expose = expose.map(List::copyOf);
        bridged = List.copyOf(bridged);
        nat = List.copyOf(nat);
        owned = owned.map(List::copyOf);
    }
}
