package io.fastdp.policy.model;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A parsed Kubernetes NetworkPolicy. Immutable.
 *
 * @param subjects the selector of the pods that the policy isolates, within the policy's namespace
 * @param rules the rules for each direction, ingress and egress. If a direction is missing from the map, the policy
 *     does not restrict it. If a direction has an empty list, the policy allows no connections in that direction
 * @param problems the errors in the object; the parts with errors allow nothing
 */
public record NetworkPolicy(
        NamespacedName name,
        LabelSelector subjects,
        Map<PolicyType, List<PolicyRule>> rules,
        List<PolicyError> problems)
        implements Policy {
    public NetworkPolicy {
        rules = Map.copyOf(rules);
        problems = List.copyOf(problems);
    }

    /** Stands in for a policy that cannot be read. It isolates all pods of its namespace, and allows nothing. */
    public static NetworkPolicy unreadable(NamespacedName name, String why) {
        String text = "cannot be read, since " + why + PolicyReader.ISOLATES_ALL;
        return new NetworkPolicy(
                name,
                LabelSelector.EVERYTHING,
                Map.of(PolicyType.INGRESS, List.of(), PolicyType.EGRESS, List.of()),
                List.of(new PolicyError(name, "spec", text)));
    }

    /** The rules of a direction; empty if the policy does not isolate its subjects in it. */
    public Optional<List<PolicyRule>> rules(PolicyType type) {
        return Optional.ofNullable(rules.get(type));
    }
}
