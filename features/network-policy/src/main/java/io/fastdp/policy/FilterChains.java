package io.fastdp.policy;

import static io.fastdp.netlink.IpProtocols.TCP;

import io.fastdp.firewall.table.PacketChannel;
import io.fastdp.firewall.table.PolicyDropChains;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.policy.model.AddressParser;
import io.fastdp.policy.model.PolicyType;
import io.fastdp.policy.table.Chain;
import io.fastdp.policy.table.Field;
import io.fastdp.policy.table.Match;
import io.fastdp.policy.table.Ranges.Range;
import io.fastdp.policy.table.Rule;
import io.fastdp.policy.table.RuleAction;
import io.fastdp.policy.table.SetSpec;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Builds the fixed nftables chains of network policy enforcement, which do not depend on any policy. They take new
 * connections from {@link BaseChains} and look them up in verdict maps, which have an entry for each local pod.
 * Stateless.
 *
 * <p>While the cluster has a ClusterNetworkPolicy, {@link TierChains} evaluates the connections of local pods instead of
 * the verdict maps, and also those to their own node.
 *
 * <p>Except for {@code egress-known}, the chains for egress have counterparts for ingress:
 *
 * <pre>
 * chain egress-new             exempt → accept; a local pod → its verdict in egress-pods, or goto egress-tiers
 *                              another address of this node's ranges → goto refuse-unknown-egress; accept
 * chain egress-known           exempt or a local pod → return; in this node's ranges → goto refuse-unknown-egress
 * chain egress-lookup          a local pod → its verdict in egress-pods
 * chain refuse-egress          stray → drop or reset; hairpin → accept; log, count and drop
 * chain refuse-unknown-egress  log, count and drop
 * chain open                   invalid → goto refuse-stray; goto allowed
 * chain allowed                of a migrated guest → accept; TCP without SYN → goto reset-stray; accept
 * chain neighbour-discovery    on the link → accept; routed → goto refuse-stray
 * chain refuse-stray           count and drop
 * chain reset-stray            count; from a migrated guest → drop; answer with a TCP reset
 * </pre>
 */
record FilterChains(CompilerSettings settings) {
    private static final int TCP_SYN = 2;
    private static final int TCP_ACK = 16;

    /** For pods that policies isolate in the other direction only. */
    static final String OPEN = "open";

    static final String KNOWN_SOURCES = "egress-known";

    /** Counts and drops packets that belong to no connection and cannot start one. */
    private static final String STRAY = PolicyDropChains.STRAY;

    /** For connections that a rule allows to a pod. */
    private static final String ALLOWED = "allowed";

    /**
     * For non-SYN packets of TCP connections that the kernel no longer tracks. The sender gets a reset instead of a
     * timeout.
     */
    private static final String RESET = PolicyDropChains.RESET_STRAY;

    private static final Match TO_BROADCAST = Match.is(Field.DESTINATION_TYPE, Field.BROADCAST_ADDRESS);

    private static final String GROUPS = "groups";
    private static final String SELVES = "selves";

    /** The chain for connections that no rule allows. */
    static String refusal(PolicyType type) {
        return "refuse-" + type;
    }

    /** The chain for connections of unknown pods. */
    static String unknown(PolicyType type) {
        return "refuse-unknown-" + type;
    }

    /** The map from addresses of this node's pods to verdicts. */
    static String map(PolicyType type, IpVersion family) {
        return type + "-pods" + family.number();
    }

    /**
     * The regular chains that do not depend on policies.
     *
     * @param own names of the sets of addresses that only pods of this node can have
     * @param hasTiers whether the table has the chains of {@link TierChains}
     * @param broadcasters the name of the set of the pods that may broadcast to their subnet in spite of their policies
     */
    List<Chain> chains(
            Collection<IpVersion> families,
            Map<IpVersion, String> own,
            boolean hasTiers,
            Optional<String> broadcasters) {
        List<Chain> chains = new ArrayList<>();
        for (PolicyType type : PolicyType.values()) {
            List<Rule> opened = new ArrayList<>();
            if (type == PolicyType.EGRESS) {
                broadcasters.ifPresent(set -> opened.add(subnetBroadcast(set)));
            }
            opened.addAll(dispatch(type, families, own, hasTiers));
            if (type == PolicyType.INGRESS) {
                for (IpVersion family : IpVersion.values()) {
                    opened.add(Rule.of(RuleAction.Label.clearIn(Field.service(family)), labelled(family)));
                }
            }
            opened.add(Rule.of(NftVerdict.ACCEPT));
            chains.add(Chain.of(opened(type), opened));
            if (hasTiers) {
                chains.add(Chain.of(
                        lookup(type),
                        families.stream().map(family -> lookup(type, family)).toList()));
            }
            chains.add(refusing(refusal(type), type.toString(), exceptions(type, families)));
            chains.add(refusing(unknown(type), type + " of an unknown pod", unknownExceptions(type)));
        }
        chains.add(Chain.of(OPEN, open(List.of())));
        chains.add(NeighbourDiscovery.chain(NftVerdict.goTo(STRAY)));
        chains.add(Chain.of(STRAY, List.of(Rule.of(new RuleAction.Count(STRAY)), Rule.of(NftVerdict.DROP))));
        return chains;
    }

    /** One node's ranges include the broadcast address of the subnet, which is no unknown pod. */
    private static List<Rule> unknownExceptions(PolicyType type) {
        return type == PolicyType.INGRESS ? List.of(Rule.of(NftVerdict.ACCEPT, TO_BROADCAST)) : List.of();
    }

    /** Accepts the broadcast address of a subnet, which is not in {@link #groups}. */
    private static Rule subnetBroadcast(String senders) {
        return Rule.of(
                NftVerdict.ACCEPT,
                new Match.IsNot(Field.PROTOCOL, TCP),
                Match.in(senders, Field.IPV4_SOURCE),
                TO_BROADCAST);
    }

    /**
     * Adds the chains that decide on a TCP segment whose connection is not tracked. A migrated guest brings such connections along. Its segment is
     * accepted where a SYN would be, and conntrack picks the connection up. Any other segment of it is dropped without a reset.
     */
    static void addPickupChains(TableParts table, Collection<IpVersion> families, List<InetAddress> guests) {
        List<Rule> allowed = new ArrayList<>();
        List<Rule> reset = new ArrayList<>(List.of(Rule.of(new RuleAction.Count(STRAY))));
        for (IpVersion family : guests.isEmpty() ? List.<IpVersion>of() : families) {
            String set = table.add(TableParts.addresses("guests" + family.number(), guests, family));
            allowed.add(Rule.of(NftVerdict.ACCEPT, Match.in(set, Field.source(family))));
            allowed.add(Rule.of(NftVerdict.ACCEPT, Match.in(set, Field.destination(family))));
            reset.add(Rule.of(NftVerdict.DROP, Match.in(set, Field.source(family))));
        }
        allowed.addAll(List.of(nonSyn(RESET), Rule.of(NftVerdict.ACCEPT)));
        reset.add(Rule.of(new RuleAction.Reset(Field.IPV4_DESTINATION)));
        reset.add(Rule.of(new RuleAction.Reset(Field.IPV6_DESTINATION)));
        table.add(Chain.of(ALLOWED, allowed));
        table.add(Chain.of(RESET, reset));
    }

    /**
     * The chain that replaces {@code egress-new} while that would accept all local pods. It only refuses unknown pods, and
     * returns all other packets.
     */
    Chain knownSources(Collection<IpVersion> families, Map<IpVersion, String> own) {
        List<Rule> rules = new ArrayList<>();
        for (IpVersion family : families) {
            rules.addAll(exemptions(PolicyType.EGRESS, family, NftVerdict.RETURN));
            rules.add(Rule.of(NftVerdict.RETURN, isLocal(PolicyType.EGRESS, family)));
        }
        rules.addAll(refuseOwn(PolicyType.EGRESS, own));
        return Chain.of(KNOWN_SOURCES, rules);
    }

    /** The names of the drop counters, which equal those of their chains. */
    static Set<String> counters() {
        return Set.of(
                STRAY,
                refusal(PolicyType.EGRESS),
                refusal(PolicyType.INGRESS),
                unknown(PolicyType.EGRESS),
                unknown(PolicyType.INGRESS));
    }

    /** The chain that gives its verdict to a new connection. */
    static String opened(PolicyType type) {
        return type + "-new";
    }

    /**
     * Rules that accept the packets of tracked connections, except a SYN. Conntrack calls a SYN established if it still
     * has the entry of an earlier connection between the same ports.
     */
    static List<Rule> established() {
        Match established = Match.anyBit(Field.CONNECTION_STATE, Field.ESTABLISHED);
        return List.of(
                // This saves the match on TCP: the next rule accepts other protocols whatever that octet holds.
                Rule.of(NftVerdict.ACCEPT, lacksFlag(TCP_SYN), established),
                Rule.of(NftVerdict.ACCEPT, new Match.IsNot(Field.PROTOCOL, TCP), established),
                Rule.of(NftVerdict.ACCEPT, established, Match.is(Field.PROTOCOL, TCP), hasFlag(TCP_ACK)),
                Rule.of(NftVerdict.ACCEPT, Match.anyBit(Field.CONNECTION_STATE, Field.RELATED)));
    }

    /** Rules that give a verdict to all packets that {@link #established} would not accept, and to a few that it would. */
    static List<Rule> unlessEstablished(NftVerdict verdict) {
        return List.of(
                Rule.of(verdict, new Match.IsNot(Field.CONNECTION_STATE, Field.ESTABLISHED)),
                Rule.of(verdict, hasFlag(TCP_SYN)));
    }

    private static Match hasFlag(int flag) {
        return Match.anyBit(Field.TCP_FLAGS, flag);
    }

    private static Match lacksFlag(int flag) {
        return Match.noBit(Field.TCP_FLAGS, flag);
    }

    private List<Rule> dispatch(
            PolicyType type, Collection<IpVersion> families, Map<IpVersion, String> own, boolean hasTiers) {
        List<Rule> rules = new ArrayList<>();
        for (IpVersion family : families) {
            rules.addAll(exemptions(type, family, NftVerdict.ACCEPT));
            Match isLocal = isLocal(type, family);
            if (hasTiers) {
                rules.add(Rule.of(NftVerdict.goTo(TierChains.entry(type)), isLocal));
            } else {
                rules.add(lookup(type, family));
                // On older kernels a lookup can miss an element while a transaction replaces it.
                rules.add(Rule.of(NftVerdict.goTo(unknown(type)), isLocal));
            }
        }
        rules.addAll(refuseOwn(type, own));
        return rules;
    }

    private static Match isLocal(PolicyType type, IpVersion family) {
        return Match.in(SELVES + family.number(), field(type, family), field(type, family));
    }

    /** Rules that refuse the rest of this node's addresses, which belong to no known pod. */
    private static List<Rule> refuseOwn(PolicyType type, Map<IpVersion, String> own) {
        return own.entrySet().stream()
                .map(set ->
                        Rule.of(NftVerdict.goTo(unknown(type)), Match.in(set.getValue(), field(type, set.getKey()))))
                .toList();
    }

    /** The chain that only looks a local pod up in the verdict maps. */
    static String lookup(PolicyType type) {
        return type + "-lookup";
    }

    private static Rule lookup(PolicyType type, IpVersion family) {
        return Rule.of(new RuleAction.Dispatch(List.of(field(type, family)), map(type, family)));
    }

    /** Rules that give a verdict to the packets that these chains do not evaluate. They accept neighbour discovery at once. */
    List<Rule> exemptions(PolicyType type, IpVersion family, NftVerdict verdict) {
        List<Rule> rules = new ArrayList<>();
        if (family == IpVersion.IPV6) {
            rules.add(NeighbourDiscovery.jump());
        }
        // MulticastChains has checked the sender. Groups are in no verdict map, so ingress needs no such rule.
        if (type == PolicyType.EGRESS && settings.multicast() != MulticastMode.FORBIDDEN) {
            rules.add(Rule.of(
                    verdict,
                    // Saves the interval set lookup for nearly all packets.
                    new Match.Between(Field.destinationFirstOctet(family), firstGroupOctet(family), 255),
                    toGroup(family)));
        }
        return rules;
    }

    /** The lowest first octet of an address in {@link #groups}. */
    static int firstGroupOctet(IpVersion family) {
        return family == IpVersion.IPV4 ? 224 : 255;
    }

    static Match toGroup(IpVersion family) {
        return Match.in(GROUPS + family.number(), Field.destination(family));
    }

    /** The field with the address of the pod whose policies apply. */
    static Field field(PolicyType type, IpVersion family) {
        return type == PolicyType.EGRESS ? Field.source(family) : Field.destination(family);
    }

    /** @param answers names of chains that accept reply packets of connections that the kernel no longer tracks */
    static List<Rule> open(List<String> answers) {
        List<Rule> rules = new ArrayList<>(List.of(invalid()));
        answers.forEach(chain -> rules.add(nonSyn(NftVerdict.jump(chain))));
        rules.add(Rule.of(NftVerdict.goTo(ALLOWED)));
        return rules;
    }

    /** The verdict of a policy's rule. */
    static NftVerdict allowed(PolicyType type) {
        return type == PolicyType.EGRESS ? NftVerdict.ACCEPT : NftVerdict.goTo(ALLOWED);
    }

    /**
     * Rules that refuse packets that cannot start a connection. Otherwise a later packet of a terminated connection
     * would create a new conntrack entry, perhaps in a direction that is allowed. A local pod always gets a reset.
     * Other senders get one only from pods that they may reach, so that they cannot scan for the rest.
     */
    static List<Rule> strayPacketRules(PolicyType type, boolean resumes) {
        return type == PolicyType.EGRESS && !resumes ? List.of(invalid(), nonSyn(RESET)) : List.of(invalid());
    }

    /** Rules that give a verdict to the packets that cannot start a connection. */
    static List<Rule> ifStray(NftVerdict verdict) {
        return List.of(new Rule(invalid().matches(), new RuleAction.Decide(verdict)), nonSyn(verdict));
    }

    /** Also packets of healthy connections can be invalid, so these are never reset. */
    private static Rule invalid() {
        return Rule.of(NftVerdict.goTo(STRAY), Match.anyBit(Field.CONNECTION_STATE, Field.INVALID));
    }

    private static Rule nonSyn(String chain) {
        return nonSyn(NftVerdict.goTo(chain));
    }

    private static Rule nonSyn(NftVerdict verdict) {
        return Rule.of(verdict, Match.is(Field.PROTOCOL, TCP), lacksFlag(TCP_SYN));
    }

    /** Rules for packets that are not logged as a blocked connection. */
    static List<Rule> unloggedRefusals(PolicyType type) {
        return List.of(invalid(), nonSyn(type == PolicyType.EGRESS ? RESET : STRAY));
    }

    private static List<Rule> exceptions(PolicyType type, Collection<IpVersion> families) {
        List<Rule> rules = new ArrayList<>(unloggedRefusals(type));
        rules.addAll(hairpin(families));
        return rules;
    }

    /** Accepts hairpin connections, which a pod makes to itself through a Service address. */
    private static List<Rule> hairpin(Collection<IpVersion> families) {
        return families.stream()
                .sorted()
                .map(family -> Rule.of(NftVerdict.ACCEPT, isHairpin(family)))
                .toList();
    }

    static Match isHairpin(IpVersion family) {
        return Match.in(SELVES + family.number(), Field.source(family), Field.destination(family));
    }

    /** The set that matches hairpin packets: each address paired with itself, as source and destination. */
    static SetSpec selves(IpVersion family, Collection<FieldValue> addresses) {
        return SetSpec.of(
                SELVES + family.number(),
                addresses.stream().map(each -> FieldValue.joined(each, each)).toList(),
                FieldType.address(family),
                FieldType.address(family));
    }

    /** A chain that logs the reason, counts and drops, after some exceptions. */
    static Chain refusing(String name, String reason, List<Rule> exceptions) {
        List<Rule> rules = new ArrayList<>(exceptions);
        rules.add(Rule.of(new RuleAction.Log(PacketChannel.BLOCKED_CONNECTIONS.number(), reason)));
        rules.add(Rule.of(new RuleAction.Count(name)));
        rules.add(Rule.of(NftVerdict.DROP));
        return Chain.of(name, rules);
    }

    /** The set of multicast addresses and, for IPv4, the broadcast address. */
    static SetSpec groups(IpVersion family) {
        return SetSpec.ofRanges(GROUPS + family.number(), MulticastRules.groups(family), FieldType.address(family));
    }

    static Range range(String prefix) {
        return Range.of(AddressParser.prefix(prefix).orElseThrow());
    }

    /**
     * Matches a node's own packets.
     */
    static Match labelled(IpVersion family) {
        return Match.anyBit(Field.service(family), RuleAction.Label.bit(Field.service(family)));
    }

    static Match unlabelled(IpVersion family) {
        return Match.noBit(Field.service(family), RuleAction.Label.bit(Field.service(family)));
    }
}
