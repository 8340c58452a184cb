package io.fastdp.policy;

import static io.fastdp.netlink.nft.NftVerdict.DROP;
import static io.fastdp.netlink.nft.NftVerdict.RETURN;
import static io.fastdp.netlink.nft.NftVerdict.goTo;

import io.fastdp.firewall.table.MulticastBlocks;
import io.fastdp.firewall.table.PolicyDropChains;
import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.policy.table.Chain;
import io.fastdp.policy.table.Field;
import io.fastdp.policy.table.Match;
import io.fastdp.policy.table.Rule;
import io.fastdp.policy.table.SetSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Builds the parts of the {@link AntiSpoofingTable} that enforce {@link MulticastRules}. They are in the family {@code
 * bridge}, because only its hooks see the port to which a copy goes. Immutable.
 *
 * <p>Linux accepts a datagram for a group or a broadcast address whatever the frame's MAC address is, so the rules check
 * both addresses. The broadcast address of a pod's subnet is not known here, so a receiver gets only the packets for its
 * own addresses.
 *
 * <pre>
 * chain egress-multicast          ARP, RARP, IGMP, MLD or neighbour discovery → return; to a group → goto refuse-multicast
 * chain refuse-multicast          log, count and drop
 * chain ingress-multicast         to the pod's address, ARP, IGMP, MLD or neighbour discovery → return
 *                                 to a group → drop; goto refuse-other-destination
 * chain refuse-other-destination  drop
 * </pre>
 *
 * @param senders the pods that may not send
 * @param receivers the pods that may not receive
 */
record MulticastChains(Set<AttachedContainer> senders, Set<AttachedContainer> receivers) {
    /** The name of the chain and the counter for the frames that a pod may not send. */
    static final String REFUSE = "refuse-multicast";

    static final Match IS_IGMP = Match.is(Field.PROTOCOL, 2);

    /** The multicast bit of a MAC address, which broadcast has too. */
    static final Match HAS_GROUP_MAC = Match.anyBit(Field.FRAME_DESTINATION_BEGIN, 1);

    private static final Match HAS_UNICAST_MAC = Match.noBit(Field.FRAME_DESTINATION_BEGIN, 1);
    private static final Match IS_ARP = Match.is(Field.ETHER_TYPE, EtherTypes.ARP);

    private static final String EGRESS = "egress-multicast";
    private static final String INGRESS = "ingress-multicast";

    List<SetSpec> sets() {
        return List.of(
                AntiSpoofingTable.links(MulticastBlocks.SENDERS.setName(), senders),
                AntiSpoofingTable.links(MulticastBlocks.RECEIVERS.setName(), receivers),
                FilterChains.groups(IpVersion.IPV4),
                FilterChains.groups(IpVersion.IPV6));
    }

    /** Rules for the frames of local ports. Unicast from a pod's own address needs no further lookup. */
    List<Rule> arriving() {
        List<Rule> rules = new ArrayList<>();
        if (!senders.isEmpty()) {
            for (IpVersion family : IpVersion.values()) {
                rules.add(Rule.of(
                        NftVerdict.ACCEPT,
                        HAS_UNICAST_MAC,
                        new Match.Between(
                                Field.destinationFirstOctet(family), 0, FilterChains.firstGroupOctet(family) - 1),
                        AntiSpoofingTable.isOwn(Field.INCOMING_LINK, Field.source(family), family)));
            }
            rules.add(
                    Rule.of(NftVerdict.jump(EGRESS), Match.in(MulticastBlocks.SENDERS.setName(), Field.INCOMING_LINK)));
        }
        return rules;
    }

    /** Rules for each copy that the bridge forwards. The frames of the node itself do not pass them. */
    List<Rule> forwarded() {
        return receivers.isEmpty()
                ? List.of()
                : List.of(Rule.of(
                        NftVerdict.jump(INGRESS), Match.in(MulticastBlocks.RECEIVERS.setName(), Field.OUTGOING_LINK)));
    }

    /** A dropped copy is neither logged nor counted, because a flooded frame is rarely meant for the isolated pod. */
    List<Chain> chains() {
        List<Rule> egress = new ArrayList<>(List.of(Rule.of(RETURN, Match.is(Field.ETHER_TYPE, EtherTypes.RARP))));
        egress.addAll(toGroup(goTo(REFUSE)));

        List<Rule> ingress = new ArrayList<>();
        for (IpVersion family : IpVersion.values()) {
            ingress.add(
                    Rule.of(RETURN, AntiSpoofingTable.isOwn(Field.OUTGOING_LINK, Field.destination(family), family)));
        }
        // The chain between-pods decides on these.
        ingress.add(Rule.of(RETURN, AntiSpoofingTable.isUnrouted(Field.IPV6_DESTINATION)));
        ingress.addAll(toGroup(DROP));
        ingress.add(Rule.of(goTo(PolicyDropChains.OTHER_DESTINATION)));

        return List.of(
                Chain.of(EGRESS, egress),
                FilterChains.refusing(REFUSE, "egress to a group", List.of()),
                Chain.of(INGRESS, ingress),
                Chain.of(PolicyDropChains.OTHER_DESTINATION, List.of(Rule.of(DROP))));
    }

    /** Rules that return the messages without which the link would not work, and refuse other frames for groups. */
    private static List<Rule> toGroup(NftVerdict refusal) {
        List<Rule> rules = new ArrayList<>(
                List.of(Rule.of(RETURN, IS_ARP), Rule.of(RETURN, IS_IGMP, FilterChains.toGroup(IpVersion.IPV4))));
        rules.addAll(NeighbourDiscovery.rules(RETURN));
        rules.add(Rule.of(refusal, HAS_GROUP_MAC));
        for (IpVersion family : IpVersion.values()) {
            rules.add(Rule.of(refusal, FilterChains.toGroup(family)));
        }
        return rules;
    }
}
