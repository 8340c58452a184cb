package io.fastdp.policy.model;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A parsed ClusterNetworkPolicy. Immutable.
 *
 * @param priority policies with lower numbers come first in their tier
 * @param subjects the pods to which the rules apply; being one of them isolates nothing
 * @param rules the rules of each direction in their order, of which the first match decides
 */
public record ClusterPolicy(
        NamespacedName name,
        Tier tier,
        int priority,
        PodSelector subjects,
        Map<PolicyType, List<ClusterRule>> rules,
        List<PolicyError> problems)
        implements Policy {
    public static final String KIND = "ClusterNetworkPolicy";
    public static final String GROUP = "policy.networking.k8s.io";
    /** The versions of the API that have these fields, with the preferred one first. */
    public static final List<String> VERSIONS = List.of("v1alpha2", "v1beta1", "v1");

    /** The order of evaluation. The API leaves that of equal priorities open; by name, all nodes have the same. */
    public static final Comparator<ClusterPolicy> ORDER = Comparator.comparing(ClusterPolicy::tier)
            .thenComparingInt(ClusterPolicy::priority)
            .thenComparing(ClusterPolicy::name);

    public ClusterPolicy {
        rules = Map.copyOf(rules);
        problems = List.copyOf(problems);
    }

    /** Stands in for a policy that cannot be read. Not even its Deny rules are known, so it is only reported. */
    public static ClusterPolicy unreadable(NamespacedName name, String why) {
        String text = "cannot be read, since " + why + ". Until this is corrected none of its rules is enforced";
        return new ClusterPolicy(
                name, Tier.ADMIN, 0, PodSelector.ALL, Map.of(), List.of(new PolicyError(name, "spec", text)));
    }

    /** The Admin tier comes before NetworkPolicy, and the Baseline tier after it. */
    public enum Tier {
        ADMIN("Admin"),
        BASELINE("Baseline");

        private final String text;

        Tier(String text) {
            this.text = text;
        }

        /** The value of {@code spec.tier}. */
        @Override
        public String toString() {
            return text;
        }
    }

    public List<ClusterRule> rules(PolicyType type) {
        return rules.getOrDefault(type, List.of());
    }

    /** Whether it has a Deny rule in this direction. */
    public boolean denies(PolicyType type) {
        return rules(type).stream().anyMatch(rule -> rule.action() == ClusterRule.Action.DENY);
    }

    public boolean hasDomainNames() {
        return destinations(DomainName.class).findAny().isPresent();
    }

    public boolean selectsNodes() {
        return destinations(NodeSelector.class).findAny().isPresent();
    }

    /** The peers of one kind in all egress rules. */
    public <T extends PolicyPeer> Stream<T> destinations(Class<T> kind) {
        return rules(PolicyType.EGRESS).stream()
                .flatMap(rule -> rule.match().peers().stream())
                .filter(kind::isInstance)
                .map(kind::cast);
    }
}
