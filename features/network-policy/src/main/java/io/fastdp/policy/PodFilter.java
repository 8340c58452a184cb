package io.fastdp.policy;

import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.NetworkPolicy;
import io.fastdp.policy.model.PolicyType;
import io.fastdp.policy.table.Chain;
import io.fastdp.policy.table.ContentHash;
import io.fastdp.policy.table.Rule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The nftables verdicts and chains that enforce the network policies of one pod, for egress and ingress. Immutable.
 *
 * @param policies the policies that isolate the pod in either direction
 */
record PodFilter(Set<NamespacedName> policies, Side egress, Side ingress) {
    /**
     * One direction.
     *
     * @param verdict for connections of the pod
     * @param target the chain to which the verdict jumps, shared by all pods with these policies; empty if the target
     *     is a fixed chain
     * @param policyChains the policy chains to which {@code target} jumps
     */
    record Side(boolean isIsolated, NftVerdict verdict, Optional<Chain> target, List<PolicyChain> policyChains) {
        private static Side of(boolean isIsolated, NftVerdict verdict) {
            return new Side(isIsolated, verdict, Optional.empty(), List.of());
        }
    }

    Side side(PolicyType type) {
        return type == PolicyType.EGRESS ? egress : ingress;
    }

    /**
     * Compiles and caches the rules of pods. A pod's entry is valid until the pod or a policy in its namespace changes,
     * and a policy's chain until the policy changes. Confined to one thread.
     */
    static final class Compiler {
        /** The inputs from which a pod's rules are compiled. */
        private record Inputs(
                ActivePod member,
                List<NetworkPolicy> namespacePolicies,
                Set<IpVersion> families,
                List<NodeSourceAddress> nodes,
                Set<NamespacedName> refused) {}

        private record CacheEntry(Inputs inputs, PodFilter isolation) {}

        private record Compiled(
                NetworkPolicy policy, Set<IpVersion> families, List<NodeSourceAddress> nodes, PolicyChain chain) {}

        private final CompilerSettings settings;
        private Map<NamespacedName, CacheEntry> pods = new HashMap<>();
        private Map<NamespacedName, CacheEntry> usedPods = new HashMap<>();
        /** By the names of their chains, without the version. */
        private final Map<String, Compiled> policies = new HashMap<>();

        Compiler(CompilerSettings settings) {
            this.settings = settings;
        }

        /**
         * The rules of a pod.
         *
         * @param namespacePolicies the policies of its namespace
         * @param nodes the other nodes, for {@code ipBlock} peers
         * @param refused policies that the kernel rejects; the pods that they isolate get no connections in that
         *     direction
         */
        PodFilter of(
                ActivePod member,
                List<NetworkPolicy> namespacePolicies,
                Set<IpVersion> families,
                List<NodeSourceAddress> nodes,
                Set<NamespacedName> refused) {
            NamespacedName name = member.pod().name();
            Inputs inputs = new Inputs(member, namespacePolicies, families, nodes, refused);
            CacheEntry known = pods.get(name);
            if (known == null || !known.inputs().equals(inputs)) {
                known = new CacheEntry(inputs, isolation(inputs));
            }
            usedPods.put(name, known);
            return known.isolation();
        }

        /** Evicts pods that were not requested since the last call, and policies whose chain is not among these. */
        void sweep(Set<String> chains) {
            pods = usedPods;
            usedPods = new HashMap<>();
            policies.values()
                    .removeIf(each -> !chains.contains(each.chain().chain().name()));
        }

        private PodFilter isolation(Inputs inputs) {
            List<NetworkPolicy> isolating = inputs.namespacePolicies().stream()
                    .filter(policy ->
                            policy.subjects().matches(inputs.member().pod().labels()))
                    .toList();
            Set<NamespacedName> names = new HashSet<>();
            isolating.forEach(policy -> names.add(policy.name()));
            return new PodFilter(
                    names, side(PolicyType.EGRESS, isolating, inputs), side(PolicyType.INGRESS, isolating, inputs));
        }

        private Side side(PolicyType type, List<NetworkPolicy> all, Inputs inputs) {
            List<NetworkPolicy> isolating = all.stream()
                    .filter(policy -> policy.rules(type).isPresent())
                    .toList();
            if (isolating.isEmpty()) {
                return all.isEmpty() ? Side.of(/* isIsolated= */ false, NftVerdict.ACCEPT) : open(type, all, inputs);
            }
            List<PolicyChain> asked = isolating.stream()
                    .filter(policy -> !policy.rules(type).orElse(List.of()).isEmpty())
                    .map(policy -> chain(policy, type, inputs))
                    .toList();
            if (asked.isEmpty()
                    || isolating.stream().anyMatch(each -> inputs.refused().contains(each.name()))) {
                return Side.of(/* isIsolated= */ true, NftVerdict.goTo(FilterChains.refusal(type)));
            }
            Chain joined = joined(type, asked, settings.resumes(inputs.member()));
            return new Side(/* isIsolated= */ true, NftVerdict.goTo(joined.name()), Optional.of(joined), asked);
        }

        /**
         * The rules for a direction in which the pod is not isolated, while it is in the other. A conntrack entry may
         * expire before a late reply arrives; such replies pass if the connection is allowed.
         */
        private Side open(PolicyType type, List<NetworkPolicy> all, Inputs inputs) {
            PolicyType other = type == PolicyType.EGRESS ? PolicyType.INGRESS : PolicyType.EGRESS;
            List<PolicyChain> answers = all.stream()
                    .filter(policy -> !policy.rules(other).orElse(List.of()).isEmpty())
                    .map(policy -> answers(policy, other, inputs))
                    .toList();
            if (answers.isEmpty()
                    || all.stream().anyMatch(each -> inputs.refused().contains(each.name()))) {
                return Side.of(/* isIsolated= */ false, NftVerdict.goTo(FilterChains.OPEN));
            }
            List<String> names =
                    answers.stream().map(each -> each.chain().name()).toList();
            Chain joined = Chain.of(type + "-beside-" + ContentHash.of(names), FilterChains.open(names));
            return new Side(/* isIsolated= */ false, NftVerdict.goTo(joined.name()), Optional.of(joined), answers);
        }

        /** A chain that jumps to the chain of each policy in turn. */
        private static Chain joined(PolicyType type, List<PolicyChain> policies, boolean resumes) {
            List<String> names =
                    policies.stream().map(each -> each.chain().name()).toList();
            List<Rule> rules = new ArrayList<>(FilterChains.strayPacketRules(type, resumes));
            List<Rule> jumps =
                    names.stream().map(name -> Rule.of(NftVerdict.jump(name))).toList();
            rules.addAll(jumps);
            if (policies.stream()
                            .flatMap(each -> each.podSets().keySet().stream())
                            .distinct()
                            .count()
                    > 1) {
                // A peer that moves from one set to another between two lookups is in neither. A second pass finds it.
                rules.addAll(jumps);
            }
            rules.add(Rule.of(NftVerdict.goTo(FilterChains.refusal(type))));
            return Chain.of(type + (resumes ? "-resuming" : "") + "-of-" + ContentHash.of(names), rules);
        }

        private PolicyChain chain(NetworkPolicy policy, PolicyType type, Inputs inputs) {
            return compiled(
                    PolicyChain.name(policy, type),
                    policy,
                    inputs,
                    () -> PolicyChain.of(policy, type, inputs.families(), inputs.nodes()));
        }

        private PolicyChain answers(NetworkPolicy policy, PolicyType type, Inputs inputs) {
            return compiled(
                    PolicyChain.REPLIES_PREFIX + PolicyChain.name(policy, type),
                    policy,
                    inputs,
                    () -> chain(policy, type, inputs).replies());
        }

        private PolicyChain compiled(String name, NetworkPolicy policy, Inputs inputs, Supplier<PolicyChain> compiler) {
            Compiled known = policies.get(name);
            if (known == null
                    || !known.policy().equals(policy)
                    || !known.families().equals(inputs.families())
                    || !known.nodes().equals(inputs.nodes())) {
                known = new Compiled(policy, inputs.families(), inputs.nodes(), compiler.get());
                policies.put(name, known);
            }
            return known.chain();
        }
    }
}
