package io.fastdp.policy;

import io.fastdp.policy.model.ClusterPolicy;
import io.fastdp.policy.model.ClusterRule;
import io.fastdp.policy.model.PolicyType;

/**
 * The rule of a ClusterNetworkPolicy that is the first of its tier to match a connection. Immutable.
 *
 * @param index the rule's zero-based index in the policy
 * @param name the rule's name, or blank
 * @param isPeerUnknown whether it matches only because the other end is neither a known pod nor a node
 */
public record ClusterMatch(
        ClusterPolicy.Tier tier,
        String policy,
        PolicyType type,
        int index,
        String name,
        ClusterRule.Action action,
        boolean isPeerUnknown) {
    static ClusterMatch of(ClusterPolicy policy, PolicyType type, ClusterRule rule, boolean isPeerUnknown) {
        int index = rule.match().index();
        return new ClusterMatch(
                policy.tier(), policy.name().name(), type, index, rule.name(), rule.action(), isPeerUnknown);
    }

    /** What the rule does to the connection, as a phrase for the operator. */
    public String outcome() {
        return switch (action) {
            case ACCEPT -> "accepted by " + this;
            case PASS -> "passed on by " + this;
            case DENY -> "denied by " + this + (isPeerUnknown ? ", because the other end is no known pod or node" : "");
        };
    }

    @Override
    public String toString() {
        return tier + " policy " + policy + " spec." + type + "[" + index + "]"
                + (name.isEmpty() ? "" : " (" + name + ")");
    }
}
