package io.fastdp.policy;

import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.policy.table.Chain;
import io.fastdp.policy.table.Field;
import io.fastdp.policy.table.Match;
import io.fastdp.policy.table.Rule;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the rules that exempt IPv6 neighbour discovery from policies, and MLD, which bridges need in order to forward
 * it. Only messages that stay on the link are exempt, so that their ICMPv6 types are no way to other destinations.
 * Stateless.
 */
final class NeighbourDiscovery {
    private static final String CHAIN = "neighbour-discovery";

    private static final int MLD_QUERY = 130;
    private static final int MLD_DONE = 132;
    private static final int ROUTER_SOLICITATION = 133;
    private static final int NEIGHBOUR_SOLICITATION = 135;
    private static final int NEIGHBOUR_ADVERTISEMENT = 136;
    private static final int REDIRECT = 137;
    private static final int MLD2_REPORT = 143;

    /** Proves that no router has forwarded the message (RFC 4861, section 3.1). */
    private static final int ON_LINK = 255;

    private static final int GROUP = 0xff;
    private static final int LINK_LOCAL_GROUP = 0xff02;
    private static final int LINK_LOCAL_UNICAST = 0xfe80;

    private static final Match IS_ICMP = Match.is(Field.PROTOCOL, IpProtocols.ICMPV6);

    private NeighbourDiscovery() {}

    /** Rules that give a verdict to the exempt messages. */
    static List<Rule> rules(NftVerdict verdict) {
        Match isDiscovery = types(ROUTER_SOLICITATION, REDIRECT);
        Match isOnLink = Match.is(Field.HOP_LIMIT, ON_LINK);
        Match toGroup = Match.is(Field.IPV6_DESTINATION_BEGIN, GROUP);
        Match hasOneHop = Match.is(Field.HOP_LIMIT, 1);
        return List.of(
                Rule.of(verdict, IS_ICMP, isDiscovery, isOnLink, toPrefix(LINK_LOCAL_GROUP)),
                Rule.of(verdict, IS_ICMP, isDiscovery, isOnLink, toPrefix(LINK_LOCAL_UNICAST)),
                Rule.of(
                        verdict,
                        IS_ICMP,
                        types(NEIGHBOUR_SOLICITATION, NEIGHBOUR_ADVERTISEMENT),
                        isOnLink,
                        new Match.IsNot(Field.IPV6_DESTINATION_BEGIN, GROUP)),
                Rule.of(verdict, IS_ICMP, types(MLD_QUERY, MLD_DONE), hasOneHop, toGroup),
                Rule.of(verdict, IS_ICMP, types(MLD2_REPORT, MLD2_REPORT), hasOneHop, toGroup));
    }

    /** The one rule that other packets pass in the filter table. */
    static Rule jump() {
        return Rule.of(NftVerdict.jump(CHAIN), IS_ICMP, types(MLD_QUERY, MLD2_REPORT));
    }

    /**
     * The target of {@link #jump}. A pod can hand a solicitation to another node's bridge, which would route it without
     * knowing the pod's policies. So every node drops the discovery messages that it routes.
     */
    static Chain chain(NftVerdict refusal) {
        List<Rule> rules = new ArrayList<>(rules(NftVerdict.ACCEPT));
        rules.add(Rule.of(
                refusal, IS_ICMP, types(ROUTER_SOLICITATION, REDIRECT), new Match.IsNot(Field.HOP_LIMIT, ON_LINK)));
        return Chain.of(CHAIN, rules);
    }

    private static Match types(int first, int last) {
        return new Match.Between(Field.ICMPV6_TYPE, first, last);
    }

    private static Match toPrefix(int firstGroup) {
        return Match.is(Field.IPV6_DESTINATION_PREFIX, firstGroup);
    }
}
