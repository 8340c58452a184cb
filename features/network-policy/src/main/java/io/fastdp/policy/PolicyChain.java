package io.fastdp.policy;

import com.google.common.collect.Lists;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.policy.model.ClusterPolicy;
import io.fastdp.policy.model.NetworkPolicy;
import io.fastdp.policy.model.Policy;
import io.fastdp.policy.model.PolicyType;
import io.fastdp.policy.model.Protocol;
import io.fastdp.policy.table.Chain;
import io.fastdp.policy.table.ContentHash;
import io.fastdp.policy.table.Field;
import io.fastdp.policy.table.Match;
import io.fastdp.policy.table.Ranges;
import io.fastdp.policy.table.Ranges.Range;
import io.fastdp.policy.table.Rule;
import io.fastdp.policy.table.RuleAction;
import io.fastdp.policy.table.SetSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * The nftables chain compiled from the ingress or the egress rules of one policy. That of a NetworkPolicy accepts what the
 * policy allows, and that of a cluster policy returns a {@link TierMark}. Immutable.
 *
 * <p>The peers ({@code from} or {@code to}) of a policy rule are collected in nftables sets. For each such set, the
 * chain has one nftables rule per protocol and one for the named ports. A policy rule thus needs only a few nftables
 * rules, however many peers and ports it has.
 *
 * <p>The chain's name ends with a hash of its rules, so an edited policy gets a new chain. If the chain were changed in
 * place, a pod that the edit newly selects could be filtered by the old rules (ADR 40).
 *
 * @param ranges the interval sets that the chain refers to, whose elements do not depend on pods; equal sets have the
 *     same name in all chains
 * @param podSets the sets of pod addresses or named ports that the chain refers to, by set name; their elements change
 *     with the pods
 */
record PolicyChain(Chain chain, List<SetSpec> ranges, Map<String, PodSetDefinition> podSets) {
    /** The kernel's limit on a chain name, minus our prefix and the version. */
    private static final int MAX_NAME_LENGTH = 200;

    /** The prefix of the names of {@link #replies} chains. */
    static final String REPLIES_PREFIX = "answers-";

    /** Compiles one direction of a policy. */
    static PolicyChain of(
            NetworkPolicy policy, PolicyType type, Collection<IpVersion> families, List<NodeSourceAddress> nodes) {
        // A bridge address stands for its node only as a source.
        RuleCompiler compiler = new RuleCompiler(type, families, type == PolicyType.INGRESS ? nodes : List.of());
        policy.rules(type).orElse(List.of()).forEach(compiler::add);
        return compiler.chain(name(policy, type));
    }

    /** Compiles one direction of a cluster policy, for the packets of one family. */
    static PolicyChain of(ClusterPolicy policy, PolicyType type, IpVersion family, ClusterNodes nodes) {
        RuleCompiler compiler = new RuleCompiler(type, List.of(family), List.of());
        policy.rules(type).forEach(rule -> compiler.add(rule, nodes));
        return compiler.chain(name(policy, type));
    }

    /** The name of a policy's chain without its version. */
    static String name(Policy policy, PolicyType type) {
        String name = type + "/" + policy.name();
        return name.length() <= MAX_NAME_LENGTH
                ? name
                : type + "-"
                        + ContentHash.of(
                                List.of(policy.name().namespace(), policy.name().name()));
    }

    /** This chain of a NetworkPolicy as a part of the tiers: it returns a mark instead of accepting. */
    PolicyChain marking() {
        RuleAction allow = TierMark.ALLOWED.set(NftVerdict.RETURN);
        List<Rule> rules = chain.rules().stream()
                .map(rule -> new Rule(rule.matches(), allow))
                .toList();
        return new PolicyChain(Chain.of("marking-" + chain.name(), rules), ranges, podSets);
    }

    /** The mirror image of this chain: it accepts the TCP reply packets of the connections that this chain allows. */
    PolicyChain replies() {
        List<Rule> rules = chain.rules().stream()
                .filter(rule -> rule.matches().stream().allMatch(PolicyChain::appliesToReplies))
                .map(rule -> new Rule(
                        rule.matches().stream().map(PolicyChain::reversed).toList(),
                        new RuleAction.Decide(NftVerdict.ACCEPT)))
                .toList();
        return new PolicyChain(Chain.of(REPLIES_PREFIX + chain.name(), rules), ranges, podSets);
    }

    /** False for matches on other protocols, and on the node label, which replies do not carry. */
    private static boolean appliesToReplies(Match match) {
        return !(match instanceof Match.Bits)
                && !(match instanceof Match.Between between
                        && between.field() == Field.PROTOCOL
                        && between.first() != Protocol.TCP.number());
    }

    private static Match reversed(Match match) {
        return switch (match) {
            case Match.In in -> new Match.In(Lists.transform(in.key(), Field::reversed), in.set());
            case Match.Between(Field field, int first, int last) -> new Match.Between(field.reversed(), first, last);
            default -> match;
        };
    }

    /** A set named after its elements. It never changes: other ranges give another set. */
    static SetSpec ranges(String prefix, Collection<Range> any, FieldType key) {
        List<String> texts = new ArrayList<>();
        for (Range range : Ranges.union(any)) {
            texts.add(range.first().toString());
            texts.add(range.last().toString());
        }
        return SetSpec.ofRanges(prefix + "-" + ContentHash.of(texts), any, key);
    }
}
