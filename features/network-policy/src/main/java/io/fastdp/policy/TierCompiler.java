package io.fastdp.policy;

import static io.fastdp.netlink.nft.NftVerdict.CONTINUE;
import static io.fastdp.netlink.nft.NftVerdict.RETURN;
import static io.fastdp.netlink.nft.NftVerdict.goTo;
import static io.fastdp.netlink.nft.NftVerdict.jump;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.policy.model.ClusterPolicy;
import io.fastdp.policy.model.ClusterPolicy.Tier;
import io.fastdp.policy.model.ClusterRule;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.PodSelector;
import io.fastdp.policy.model.PolicyType;
import io.fastdp.policy.table.Chain;
import io.fastdp.policy.table.ContentHash;
import io.fastdp.policy.table.Field;
import io.fastdp.policy.table.Match;
import io.fastdp.policy.table.Rule;
import io.fastdp.policy.table.RuleAction;
import io.fastdp.policy.table.SetSpec;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Compiles the chains that evaluate a packet once: the Admin tier, NetworkPolicy, and the Baseline tier. They leave a
 * {@link TierMark}, and {@link TierChains} acts on it. Confined to one thread.
 *
 * <p>A tier jumps to the chain of each policy whose set of local subjects has the pod, so the number of rules does not
 * depend on how policies overlap. These chains and sets are named after their content. One map element leads to them, and
 * replacing it switches all of them at once.
 *
 * <p>For each direction and IP version, with shortened names:
 *
 * <pre>
 * chain evaluation       the local pod is unknown → refuse; the peer is unknown → mark that
 *                        jump admin; passed → undecided; decided → return
 *                        NetworkPolicy isolates the pod → goto the chain of those policies
 *                        jump baseline; denied → return; mark as allowed
 * chain admin, baseline  for each policy: a subject → jump to its chain; decided → return
 * </pre>
 */
final class TierCompiler {
    private static final PodSetDefinition ALL_PODS = new PodSetDefinition.Selected(List.of(PodSelector.ALL));

    /**
     * A pod of this node.
     *
     * @param filter the rules of its NetworkPolicies
     * @param policies the cluster policies of which it is a subject
     */
    record Subject(ActivePod pod, PodFilter filter, List<ClusterPolicy> policies) {
        boolean has(Predicate<ClusterPolicy> which) {
            return policies.stream().anyMatch(which);
        }
    }

    /**
     * The inputs of one compilation.
     *
     * @param known the local addresses whose policies are known
     * @param network the names of the sets of the pod network, as far as it is known
     * @param refused the policies that the kernel rejects, which deny everything instead
     */
    record Inputs(
            List<Subject> subjects,
            List<InetAddress> known,
            Set<IpVersion> families,
            Map<IpVersion, String> network,
            Set<NamespacedName> refused) {}

    /** @param nodes the version of the nodes, if the chain depends on them */
    private record Compiled(Object source, long nodes, PolicyChain chain) {}

    private final ClusterNodes nodes;
    private Map<String, Compiled> cache = new HashMap<>();
    private Map<String, Compiled> used = new HashMap<>();

    TierCompiler(ClusterNodes nodes) {
        this.nodes = nodes;
    }

    /** Adds the maps of {@link TierChains#evaluation}, and all that they lead to. */
    void addTo(TableParts table, Inputs inputs) {
        for (PolicyType type : PolicyType.values()) {
            for (IpVersion family : inputs.families()) {
                NftVerdict first = goTo(new Evaluation(table, inputs, type, family).compile());
                table.add(SetSpec.ofMap(
                        TierChains.evaluation(type, family),
                        ImmutableSortedMap.of(Field.ZERO.value(0), first),
                        Field.ZERO.type()));
            }
        }
        evictUnused();
    }

    /** Forgets the chains that were not needed since the last call. */
    void evictUnused() {
        cache = used;
        used = new HashMap<>();
    }

    private PolicyChain cached(String key, Object source, long nodesVersion, Supplier<PolicyChain> compiler) {
        Compiled known = used.getOrDefault(key, cache.get(key));
        if (known == null || known.nodes() != nodesVersion || !known.source().equals(source)) {
            known = new Compiled(source, nodesVersion, compiler.get());
        }
        used.put(key, known);
        return known.chain();
    }

    /** The chains of one direction and one family. */
    private final class Evaluation {
        private final TableParts table;
        private final Inputs inputs;
        private final PolicyType type;
        private final IpVersion family;
        private final Field pod;

        private Evaluation(TableParts table, Inputs inputs, PolicyType type, IpVersion family) {
            this.table = table;
            this.inputs = inputs;
            this.type = type;
            this.family = family;
            this.pod = FilterChains.field(type, family);
        }

        /** Returns the name of the first chain. */
        private String compile() {
            ListMultimap<ClusterPolicy, InetAddress> subjects = MultimapBuilder.treeKeys(ClusterPolicy.ORDER)
                    .arrayListValues()
                    .build();
            for (Subject each : inputs.subjects()) {
                each.policies().stream()
                        .filter(policy -> !policy.rules(type).isEmpty())
                        .forEach(policy -> subjects.putAll(policy, each.pod().addresses()));
            }
            List<Rule> rules = new ArrayList<>();
            rules.add(Rule.of(goTo(FilterChains.unknown(type)), new Match.NotIn(pod, set(inputs.known()))));
            if (inputs.network().containsKey(family)
                    && subjects.keySet().stream()
                            .flatMap(policy -> policy.rules(type).stream())
                            .anyMatch(ClusterRule::deniesUnknownPeers)) {
                rules.add(markUnknownPeer());
            }
            rules.add(Rule.of(jump(tier(Tier.ADMIN, subjects))));
            rules.add(Rule.of(TierMark.UNDECIDED.set(CONTINUE), TierMark.PASSED.isSet()));
            rules.add(Rule.of(RETURN, TierMark.IS_DECIDED));
            rules.add(toNetworkPolicies());
            rules.add(Rule.of(jump(tier(Tier.BASELINE, subjects))));
            rules.add(Rule.of(RETURN, TierMark.DENIED.isSet()));
            rules.add(Rule.of(TierMark.ALLOWED.set(RETURN)));
            return chain("evaluation", rules);
        }

        private Rule markUnknownPeer() {
            Field peer = pod.reversed();
            table.podSets().put(ALL_PODS.name(), ALL_PODS);
            String bridges = table.add(TableParts.addresses("bridges" + family.number(), nodes.bridges(), family));
            return Rule.of(
                    new RuleAction.Mark(TierMark.UNKNOWN_PEER, TierMark.UNKNOWN_PEER, CONTINUE),
                    new Match.NotIn(peer, PodSets.nameOf(ALL_PODS.name(), family)),
                    Match.in(inputs.network().getOrDefault(family, ""), peer),
                    new Match.NotIn(peer, bridges),
                    new Match.IsNot(
                            type == PolicyType.EGRESS ? Field.DESTINATION_TYPE : Field.SOURCE_TYPE, Field.OWN_ADDRESS));
        }

        private String tier(Tier tier, ListMultimap<ClusterPolicy, InetAddress> subjects) {
            List<Rule> rules = new ArrayList<>();
            subjects.asMap().forEach((policy, addresses) -> {
                if (policy.tier() == tier) {
                    Match isSubject = Match.in(set(addresses), pod);
                    rules.add(
                            inputs.refused().contains(policy.name())
                                    ? Rule.of(TierMark.DENIED.set(RETURN), isSubject)
                                    : Rule.of(jump(table.add(chainOf(policy))), isSubject));
                    rules.add(Rule.of(RETURN, TierMark.IS_DECIDED));
                }
            });
            return chain(tier == Tier.ADMIN ? "admin" : "baseline", rules);
        }

        private PolicyChain chainOf(ClusterPolicy policy) {
            return cached(
                    PolicyChain.name(policy, type) + "/" + family,
                    policy,
                    policy.selectsNodes() ? nodes.version() : 0,
                    () -> PolicyChain.of(policy, type, family, nodes));
        }

        /** NetworkPolicy decides about every packet of a pod that it isolates, so the Baseline tier does not see these. */
        private Rule toNetworkPolicies() {
            List<InetAddress> isolated = new ArrayList<>();
            ListMultimap<String, InetAddress> subjects =
                    MultimapBuilder.treeKeys().arrayListValues().build();
            for (Subject each : inputs.subjects()) {
                PodFilter.Side side = each.filter().side(type);
                if (side.isIsolated()) {
                    isolated.addAll(each.pod().addresses());
                    for (PolicyChain policy : side.policyChains()) {
                        String name = policy.chain().name();
                        subjects.putAll(
                                table.add(cached(name, name, 0, policy::marking)),
                                each.pod().addresses());
                    }
                }
            }
            RuleAction allow = TierMark.ALLOWED.set(RETURN);
            List<Rule> rules = new ArrayList<>(List.of(Rule.of(allow, FilterChains.isHairpin(family))));
            subjects.asMap().forEach((chain, addresses) -> {
                rules.add(Rule.of(jump(chain), Match.in(set(addresses), pod)));
                rules.add(Rule.of(RETURN, TierMark.IS_DECIDED));
            });
            if (type == PolicyType.EGRESS) {
                rules.add(Rule.of(allow, Match.is(Field.DESTINATION_TYPE, Field.OWN_ADDRESS)));
            }
            return Rule.of(goTo(chain("isolated", rules)), Match.in(set(isolated), pod));
        }

        private String set(Collection<InetAddress> addresses) {
            List<FieldValue> keys = addresses.stream()
                    .filter(address -> IpVersion.of(address) == family)
                    .map(FieldValue::address)
                    .sorted()
                    .toList();
            String name = "local" + family.number() + "-"
                    + ContentHash.of(keys.stream().map(FieldValue::toString).toList());
            table.sets().computeIfAbsent(name, key -> SetSpec.of(name, keys, FieldType.address(family)));
            return name;
        }

        private String chain(String role, List<Rule> rules) {
            String hash = ContentHash.of(rules.stream().map(Rule::toString).toList());
            return table.add(Chain.of(type + "-" + role + family.number() + "-" + hash, rules));
        }
    }
}
