package io.fastdp.policy.blocked;

import io.fastdp.policy.ClusterMatch;

/**
 * A Deny rule of a cluster policy, as the key under which metrics count the connections that it blocked. Immutable.
 *
 * @param rule the rule's name, or its zero-based index if it has none
 */
public record DenyRule(String tier, String policy, String direction, String rule) {
    /** The number of counters is limited, and further rules share this one. */
    static final DenyRule OTHERS = new DenyRule("", "", "", "");

    static DenyRule of(ClusterMatch match) {
        return new DenyRule(
                match.tier().toString(),
                match.policy(),
                match.type().toString(),
                match.name().isEmpty() ? String.valueOf(match.index()) : match.name());
    }
}
