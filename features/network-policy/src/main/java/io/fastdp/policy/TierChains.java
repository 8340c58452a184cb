package io.fastdp.policy;

import static io.fastdp.netlink.nft.NftVerdict.ACCEPT;
import static io.fastdp.netlink.nft.NftVerdict.RETURN;
import static io.fastdp.netlink.nft.NftVerdict.goTo;
import static io.fastdp.netlink.nft.NftVerdict.jump;
import static io.fastdp.policy.TierMark.ALLOWED;

import io.fastdp.firewall.table.HookPriority;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.policy.model.PolicyType;
import io.fastdp.policy.table.Chain;
import io.fastdp.policy.table.Field;
import io.fastdp.policy.table.Match;
import io.fastdp.policy.table.Rule;
import io.fastdp.policy.table.RuleAction;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Builds the fixed chains that evaluate new connections while the cluster has a ClusterNetworkPolicy (ADR 67). Stateless.
 *
 * <p>Ordered rules make several lookups, and a commit between two of them can give a result that neither the old nor the
 * new policies have. So each packet is evaluated twice, and a third time if the results differ. A commit can disturb only
 * one of those evaluations.
 *
 * <p>These are the chains for egress. Ingress has the first seven too, without the jump to {@code hold}.
 *
 * <pre>
 * chain egress-tiers            jump egress-vote; allowed → goto egress-allowed; goto egress-refused
 * chain egress-vote             jump egress-evaluate; allowed → goto egress-confirm
 *                               jump egress-evaluate; allowed → goto egress-evaluate
 * chain egress-confirm          jump egress-evaluate; allowed → return; jump egress-evaluate
 * chain egress-evaluate         clear the result; go to the chain in the map egress-evaluation4 or 6
 * chain egress-allowed          clear the marks; in deny-subjects → goto open; stray → goto egress-lookup; accept
 * chain egress-refused          not held yet → jump hold; denied → goto deny-egress; goto refuse-egress
 * chain deny-egress             stray → drop or reset; log, count and drop
 * chain egress-input            from node-subjects → goto egress-to-node
 * chain egress-to-node          established or exempt → accept; jump egress-vote
 *                               allowed → goto egress-to-node-allowed; jump egress-refused; drop
 * chain egress-to-node-allowed  clear the marks; accept
 * </pre>
 */
record TierChains(FilterChains filter, Set<IpVersion> families) {

    private static final String TO_NODE = "egress-to-node";

    /** The chain that gives its verdict to a packet of a local pod. */
    static String entry(PolicyType type) {
        return type + "-tiers";
    }

    /** The map whose one element leads to the chain that evaluates a packet once. */
    static String evaluation(PolicyType type, IpVersion family) {
        return type + "-evaluation" + family.number();
    }

    /** The set of the local pods to which a Deny rule applies, in either direction. */
    static String denySubjects(IpVersion family) {
        return "deny-subjects" + family.number();
    }

    /** The set of the local pods whose connections to their own node are evaluated. */
    static String nodeSubjects(IpVersion family) {
        return "node-subjects" + family.number();
    }

    /** The name of the chain and the counter for connections that a Deny rule matches. */
    static String denial(PolicyType type) {
        return "deny-" + type;
    }

    private static String vote(PolicyType type) {
        return type + "-vote";
    }

    private static String refused(PolicyType type) {
        return type + "-refused";
    }

    /** @param beforeRefusal rules for the packets that are about to be refused */
    List<Chain> chains(PolicyType type, List<Rule> beforeRefusal) {
        String once = type + "-evaluate";
        String confirm = type + "-confirm";
        String allowed = type + "-allowed";
        Rule evaluate = Rule.of(jump(once));
        List<Rule> refusal = new ArrayList<>(beforeRefusal);
        refusal.add(Rule.of(goTo(denial(type)), TierMark.DENIED.isSet()));
        refusal.add(Rule.of(goTo(FilterChains.refusal(type))));
        return List.of(
                Chain.of(once, evaluate(type)),
                Chain.of(
                        vote(type),
                        List.of(
                                evaluate,
                                Rule.of(goTo(confirm), ALLOWED.isSet()),
                                evaluate,
                                Rule.of(goTo(once), ALLOWED.isSet()))),
                Chain.of(confirm, List.of(evaluate, Rule.of(RETURN, ALLOWED.isSet()), evaluate)),
                Chain.of(
                        entry(type),
                        List.of(
                                Rule.of(jump(vote(type))),
                                Rule.of(goTo(allowed), ALLOWED.isSet()),
                                Rule.of(goTo(refused(type))))),
                Chain.of(allowed, allowed(type)),
                Chain.of(refused(type), refusal),
                FilterChains.refusing(denial(type), type + " by a Deny rule", FilterChains.unloggedRefusals(type)));
    }

    private List<Rule> evaluate(PolicyType type) {
        List<Rule> rules = new ArrayList<>(List.of(Rule.of(TierMark.BEGIN)));
        for (IpVersion family : families) {
            rules.add(Rule.of(
                    new RuleAction.Dispatch(List.of(Field.ZERO), evaluation(type, family)),
                    Match.is(Field.IP_VERSION, PacketField.valueOf(family).octets()[0])));
        }
        return rules;
    }

    /** Stray packets are treated as under NetworkPolicy alone, for which a subject of a Deny counts as isolated. */
    private List<Rule> allowed(PolicyType type) {
        List<Rule> rules = new ArrayList<>(List.of(Rule.of(TierMark.END)));
        for (IpVersion family : families) {
            rules.add(
                    Rule.of(goTo(FilterChains.OPEN), Match.in(denySubjects(family), FilterChains.field(type, family))));
        }
        rules.addAll(FilterChains.ifStray(goTo(FilterChains.lookup(type))));
        rules.add(Rule.of(ACCEPT));
        return rules;
    }

    /** The chains for packets from a pod to its own node, which are not forwarded. */
    List<Chain> toOwnNode() {
        List<Rule> input = families.stream()
                .map(family -> Rule.of(goTo(TO_NODE), Match.in(nodeSubjects(family), Field.source(family))))
                .toList();
        List<Rule> rules = new ArrayList<>(FilterChains.established());
        families.forEach(family -> rules.addAll(filter.exemptions(PolicyType.EGRESS, family, ACCEPT)));
        // A cache such as NodeLocal DNSCache turns conntrack off, so that none of an allowed packet's flags matter
        // here.
        String allowed = TO_NODE + "-allowed";
        rules.addAll(List.of(
                Rule.of(jump(vote(PolicyType.EGRESS))),
                Rule.of(goTo(allowed), ALLOWED.isSet()),
                Rule.of(jump(refused(PolicyType.EGRESS))),
                Rule.of(NftVerdict.DROP)));
        return List.of(
                Chain.at(NftHook.INPUT, HookPriority.POLICY_TO_NODE, "egress-input", input),
                Chain.of(TO_NODE, rules),
                Chain.of(allowed, List.of(Rule.of(TierMark.END), Rule.of(ACCEPT))));
    }
}
