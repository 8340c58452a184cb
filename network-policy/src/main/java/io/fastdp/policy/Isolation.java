package io.fastdp.policy;

import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.NetworkPolicy;
import io.fastdp.policy.model.PolicyType;
import io.fastdp.policy.table.Chain;
import io.fastdp.policy.table.Digest;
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
 * The compiled policies for the connections of one pod. Immutable.
 *
 * @param policies those that isolate the pod in any direction
 */
record Isolation(Set<NamespacedName> policies, Side egress, Side ingress) {
    /**
     * One direction.
     *
     * @param verdict for connections of the pod
     * @param joined the chain to which the verdict jumps, shared by all pods with these policies; empty if that is a
     *     fixed chain
     * @param asked the chains that this one jumps to
     */
    record Side(NftVerdict verdict, Optional<Chain> joined, List<PolicyChain> asked) {
        private static Side of(NftVerdict verdict) {
            return new Side(verdict, Optional.empty(), List.of());
        }
    }

    Side side(PolicyType type) {
        return type == PolicyType.EGRESS ? egress : ingress;
    }

    /**
     * Compiles isolations and caches them: that of a pod until the pod or a policy of its namespace changes, a policy
     * until it changes. Confined to one thread.
     */
    static final class Source {
        /** The inputs of an isolation. */
        private record Reasons(
                Member member,
                List<NetworkPolicy> among,
                Set<IpFamily> families,
                List<NodeSource> nodes,
                Set<NamespacedName> refused) {}

        private record Known(Reasons reasons, Isolation isolation) {}

        private record Compiled(
                NetworkPolicy policy, Set<IpFamily> families, List<NodeSource> nodes, PolicyChain chain) {}

        private Map<NamespacedName, Known> pods = new HashMap<>();
        private Map<NamespacedName, Known> usedPods = new HashMap<>();
        /** By the names of their chains, without the version. */
        private final Map<String, Compiled> policies = new HashMap<>();

        /**
         * The isolation of a pod.
         *
         * @param among the policies of its namespace
         * @param nodes other nodes, for blocks of addresses
         * @param refused policies that the kernel refuses: pods that they isolate have no connections in that direction
         */
        Isolation of(
                Member member,
                List<NetworkPolicy> among,
                Set<IpFamily> families,
                List<NodeSource> nodes,
                Set<NamespacedName> refused) {
            NamespacedName name = member.pod().name();
            Reasons reasons = new Reasons(member, among, families, nodes, refused);
            Known known = pods.get(name);
            if (known == null || !known.reasons().equals(reasons)) {
                known = new Known(reasons, isolation(reasons));
            }
            usedPods.put(name, known);
            return known.isolation();
        }

        /** Removes pods that were not requested since the last call, and policies without these chains. */
        void sweep(Set<String> chains) {
            pods = usedPods;
            usedPods = new HashMap<>();
            policies.values()
                    .removeIf(each -> !chains.contains(each.chain().chain().name()));
        }

        private Isolation isolation(Reasons reasons) {
            List<NetworkPolicy> isolating = reasons.among().stream()
                    .filter(policy ->
                            policy.subjects().matches(reasons.member().pod().labels()))
                    .toList();
            Set<NamespacedName> names = new HashSet<>();
            isolating.forEach(policy -> names.add(policy.name()));
            return new Isolation(
                    names, side(PolicyType.EGRESS, isolating, reasons), side(PolicyType.INGRESS, isolating, reasons));
        }

        private Side side(PolicyType type, List<NetworkPolicy> all, Reasons reasons) {
            List<NetworkPolicy> isolating = all.stream()
                    .filter(policy -> policy.rules(type).isPresent())
                    .toList();
            if (isolating.isEmpty()) {
                return all.isEmpty() ? Side.of(NftVerdict.ACCEPT) : open(type, all, reasons);
            }
            List<PolicyChain> asked = isolating.stream()
                    .filter(policy -> !policy.rules(type).orElse(List.of()).isEmpty())
                    .map(policy -> chain(policy, type, reasons))
                    .toList();
            if (asked.isEmpty()
                    || isolating.stream().anyMatch(each -> reasons.refused().contains(each.name()))) {
                return Side.of(NftVerdict.goTo(FilterChains.refusal(type)));
            }
            Chain joined = joined(type, asked);
            return new Side(NftVerdict.goTo(joined.name()), Optional.of(joined), asked);
        }

        /**
         * Of a pod that policies isolate only in the other direction. The kernel may have forgotten a connection whose
         * answers come late: they pass if the connection is allowed.
         */
        private Side open(PolicyType type, List<NetworkPolicy> all, Reasons reasons) {
            PolicyType other = type == PolicyType.EGRESS ? PolicyType.INGRESS : PolicyType.EGRESS;
            List<PolicyChain> answers = all.stream()
                    .filter(policy -> !policy.rules(other).orElse(List.of()).isEmpty())
                    .map(policy -> answers(policy, other, reasons))
                    .toList();
            if (answers.isEmpty()
                    || all.stream().anyMatch(each -> reasons.refused().contains(each.name()))) {
                return Side.of(NftVerdict.goTo(FilterChains.OPEN));
            }
            List<String> names =
                    answers.stream().map(each -> each.chain().name()).toList();
            Chain joined = Chain.of(type + "-beside-" + Digest.of(names), FilterChains.open(names));
            return new Side(NftVerdict.goTo(joined.name()), Optional.of(joined), answers);
        }

        /** A chain that jumps to the chain of each policy in turn. */
        private static Chain joined(PolicyType type, List<PolicyChain> policies) {
            List<String> names =
                    policies.stream().map(each -> each.chain().name()).toList();
            List<Rule> rules = new ArrayList<>(FilterChains.beginnings(type));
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
            return Chain.of(type + "-of-" + Digest.of(names), rules);
        }

        private PolicyChain chain(NetworkPolicy policy, PolicyType type, Reasons reasons) {
            return compiled(
                    PolicyChain.name(policy, type),
                    policy,
                    reasons,
                    () -> PolicyChain.of(policy, type, reasons.families(), reasons.nodes()));
        }

        private PolicyChain answers(NetworkPolicy policy, PolicyType type, Reasons reasons) {
            return compiled(
                    PolicyChain.ANSWERS + PolicyChain.name(policy, type),
                    policy,
                    reasons,
                    () -> chain(policy, type, reasons).answers());
        }

        private PolicyChain compiled(
                String name, NetworkPolicy policy, Reasons reasons, Supplier<PolicyChain> compiler) {
            Compiled known = policies.get(name);
            if (known == null
                    || !known.policy().equals(policy)
                    || !known.families().equals(reasons.families())
                    || !known.nodes().equals(reasons.nodes())) {
                known = new Compiled(policy, reasons.families(), reasons.nodes(), compiler.get());
                policies.put(name, known);
            }
            return known.chain();
        }
    }
}
