package io.fastdp.policy;

import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.PolicyDropChains;
import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.policy.table.Chain;
import io.fastdp.policy.table.Field;
import io.fastdp.policy.table.Match;
import io.fastdp.policy.table.Rule;
import io.fastdp.policy.table.SetSpec;
import io.fastdp.policy.table.Table;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * Builds the nftables table that keeps pods from spoofing their source address, by which network policies identify
 * them. The table drops a frame from a pod's bridge port unless its source is an address of that pod. It does not check
 * the ports of containers that are not pods, nor the port that leads to other nodes. Stateless.
 *
 * <p>IPv6 link-local addresses are a special case, because policies cannot attribute them to pods. The table therefore
 * keeps pods that a policy isolates from using them for connections.
 *
 * <p>The table also has the {@link MulticastChains}. Its other chains are:
 *
 * <pre>
 * chain sources        from another node → accept; from a blocked sender → jump egress-multicast
 *                      port and source match → accept; a pod's port → goto from-pod
 * chain from-pod       ARP from the pod's address or from none, and RARP → accept
 *                      from a link-local address → accept, or goto between-pods if limited; goto refuse-source
 * chain unrouted       to a blocked receiver → jump ingress-multicast
 *                      from or to a link-local address → goto between-pods
 * chain between-pods   neighbour discovery or multicast → accept; from or to an isolated pod → drop
 * chain refuse-source  log, count and drop
 * </pre>
 */
record AntiSpoofingTable(CompilerSettings settings) {

    /** Begins the names of the ports that lead to other nodes. No container's port has the hyphen. */
    private static final String AGENT_PORTS = "vethwe-";

    private static final String PODS = "pod-links";
    private static final String ISOLATED = "isolated-links";
    private static final String LIMITED = "limited-links";
    private static final String SOURCES = "link-sources";
    private static final String UNROUTED = "unrouted6";
    private static final String FROM_POD = "from-pod";
    private static final String BETWEEN = "between-pods";
    private static final String REFUSE = PolicyDropChains.FORGED_SOURCE;

    /**
     * The table of the family {@code bridge}.
     *
     * @param pods the containers that belong to pods
     * @param isolated those of them that a policy selects, or that are unknown
     * @param limited those of the isolated ones that may be denied connections to their own node
     */
    Table table(
            Collection<AttachedContainer> pods,
            Set<AttachedContainer> isolated,
            Set<AttachedContainer> limited,
            MulticastChains multicast) {
        List<SetSpec> sets = new ArrayList<>(List.of(
                links(PODS, pods),
                links(ISOLATED, isolated),
                SetSpec.ofRanges(
                        UNROUTED,
                        List.of(FilterChains.range("::/128"), FilterChains.range("fe80::/10")),
                        FieldType.IPV6_ADDRESS)));
        sets.addAll(multicast.sets());
        for (IpVersion family : IpVersion.values()) {
            sets.add(sources(family, pods));
        }
        if (!limited.isEmpty()) {
            sets.add(links(LIMITED, limited));
        }
        List<Chain> chains = new ArrayList<>(chains(!limited.isEmpty(), multicast));
        chains.addAll(multicast.chains());
        // The hook costs every frame time, so it exists only while it can drop one.
        if (!isolated.isEmpty() || settings.multicast() == MulticastMode.FORBIDDEN) {
            chains.add(Chain.at(NftHook.FORWARD, HookPriority.POLICY_UNROUTED, "unrouted", forwarded(multicast)));
        }
        return Table.of(PolicyState.GUARD, List.of(REFUSE, MulticastChains.REFUSE), sets, chains);
    }

    static SetSpec links(String name, Collection<AttachedContainer> of) {
        List<FieldValue> links =
                of.stream().map(each -> Field.INCOMING_LINK.value(each.link())).toList();
        return SetSpec.of(name, links, FieldType.INTERFACE_INDEX);
    }

    /** The allowed pairs of bridge port and source address. */
    private static SetSpec sources(IpVersion family, Collection<AttachedContainer> pods) {
        List<FieldValue> keys = pods.stream()
                .flatMap(pod -> pod.addresses().stream()
                        .filter(address -> IpVersion.of(address) == family)
                        .map(address ->
                                FieldValue.joined(Field.INCOMING_LINK.value(pod.link()), FieldValue.address(address))))
                .toList();
        return SetSpec.of(SOURCES + family.number(), keys, FieldType.INTERFACE_INDEX, FieldType.address(family));
    }

    private List<Chain> chains(boolean hasLimited, MulticastChains multicast) {
        return List.of(
                Chain.at(NftHook.PREROUTING, HookPriority.POLICY_SOURCES, "sources", arriving(multicast)),
                Chain.of(FROM_POD, fromPod(hasLimited)),
                Chain.of(BETWEEN, betweenPods()),
                FilterChains.refusing(REFUSE, "source", List.of()));
    }

    /** Every frame passes these rules. One from another node needs no set lookup, and nearly all others need one. */
    private static List<Rule> arriving(MulticastChains multicast) {
        List<Rule> rules = new ArrayList<>(List.of(Rule.of(NftVerdict.ACCEPT, new Match.IncomingPrefix(AGENT_PORTS))));
        rules.addAll(multicast.arriving());
        for (IpVersion family : IpVersion.values()) {
            rules.add(Rule.of(NftVerdict.ACCEPT, isOwn(Field.INCOMING_LINK, Field.source(family), family)));
        }
        rules.add(Rule.of(NftVerdict.goTo(FROM_POD), Match.in(PODS, Field.INCOMING_LINK)));
        return rules;
    }

    /** Matches if an address is one of the pod behind a port. */
    static Match isOwn(Field port, Field address, IpVersion family) {
        return Match.in(SOURCES + family.number(), port, address);
    }

    static Match isUnrouted(Field address) {
        return Match.in(UNROUTED, address);
    }

    private List<Rule> forwarded(MulticastChains multicast) {
        List<Rule> rules = new ArrayList<>(multicast.forwarded());
        rules.add(Rule.of(NftVerdict.goTo(BETWEEN), isUnrouted(Field.IPV6_SOURCE)));
        rules.add(Rule.of(NftVerdict.goTo(BETWEEN), isUnrouted(Field.IPV6_DESTINATION)));
        if (settings.multicast() == MulticastMode.FORBIDDEN) {
            // Pods may still receive multicast, so snooping must hear their reports. They reach only the host.
            rules.add(Rule.of(
                    NftVerdict.DROP,
                    MulticastChains.HAS_GROUP_MAC,
                    MulticastChains.IS_IGMP,
                    Match.in(PODS, Field.INCOMING_LINK)));
        }
        return rules;
    }

    private List<Rule> fromPod(boolean hasLimited) {
        Match arp = Match.is(Field.ETHER_TYPE, EtherTypes.ARP);
        List<Rule> rules = new ArrayList<>(List.of(
                Rule.of(NftVerdict.ACCEPT, arp, Match.in(SOURCES + "4", Field.INCOMING_LINK, Field.ARP_SENDER)),
                // ARP probes, which check whether an address is free.
                Rule.of(NftVerdict.ACCEPT, arp, Match.noBit(Field.ARP_SENDER, -1)),
                // A hypervisor announces a migrated guest by RARP, which claims no IP address.
                Rule.of(NftVerdict.ACCEPT, Match.is(Field.ETHER_TYPE, EtherTypes.RARP))));
        if (hasLimited) {
            // The forward hook does not see the frames for the node itself.
            rules.add(Rule.of(
                    NftVerdict.goTo(BETWEEN), isUnrouted(Field.IPV6_SOURCE), Match.in(LIMITED, Field.INCOMING_LINK)));
        }
        rules.add(Rule.of(NftVerdict.ACCEPT, isUnrouted(Field.IPV6_SOURCE)));
        rules.add(Rule.of(NftVerdict.goTo(REFUSE)));
        return rules;
    }

    private static List<Rule> betweenPods() {
        List<Rule> rules = new ArrayList<>(NeighbourDiscovery.rules(NftVerdict.ACCEPT));
        rules.add(Rule.of(NftVerdict.ACCEPT, FilterChains.toGroup(IpVersion.IPV6)));
        rules.add(Rule.of(NftVerdict.DROP, Match.in(ISOLATED, Field.INCOMING_LINK)));
        rules.add(Rule.of(NftVerdict.DROP, Match.in(ISOLATED, Field.OUTGOING_LINK)));
        return rules;
    }
}
