package io.fastdp.policy.enforcement;

import io.fastdp.firewall.ExternalPolicyMode;
import io.fastdp.policy.blocked.BlockedPort;
import io.fastdp.policy.blocked.DenyRule;
import io.fastdp.policy.model.NamespacedName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Describes the state of a {@link PolicyEnforcer} and its parts for the operator. Confined to the enforcer's thread. */
record PolicyStatusBuilder(
        PolicyEnforcer enforcer,
        TableWriter writer,
        NpcHandover handover,
        PolicyErrorReporter errors,
        EnforcementPreconditions preconditions) {

    /**
     * Returns the current status.
     *
     * @param fault why the last attempt failed; blank if it succeeded
     * @param faults number of failed attempts
     * @param waiting number of new pods that cannot start yet
     * @param dropped packets by reason
     * @param blocked connections by destination
     * @param denied connections by rule
     */
    PolicyStatus build(
            String fault,
            long faults,
            int waiting,
            Map<String, Long> dropped,
            Map<BlockedPort, Long> blocked,
            Map<DenyRule, Long> denied) {
        List<String> doubts = doubts();
        return new PolicyStatus(
                summary(),
                obstacle(fault).map(why -> PolicyStatus.OBSTACLE + why),
                problems(doubts),
                doubts,
                enforcer.policies().size(),
                enforcer.isEnforcing() ? enforcer.policiesInForce().size() : 0,
                errors.all().size(),
                waiting,
                new PolicyStatus.Counts(
                        writer.changes(),
                        writer.refusals(),
                        writer.repairs() + preconditions.repairs(),
                        faults,
                        dropped,
                        blocked,
                        denied,
                        enforcer.names().counts()));
    }

    private String summary() {
        return switch (enforcer.phase()) {
            case WAITING -> "waiting for " + enforcer.missingInput();
            case IDLE -> "the cluster has none";
            case OTHER ->
                "enforced by " + ExternalPolicyMode.CONTROLLER + " of pod "
                        + handover.other().map(NamespacedName::toString).orElse("");
            case ENFORCING -> enforcer.obstacle().isPresent() ? "not in force" : PolicyStatus.IN_FORCE;
        };
    }

    private Optional<String> obstacle(String fault) {
        if (!fault.isEmpty()) {
            return Optional.of(fault);
        }
        return enforcer.phase() == Phase.WAITING ? Optional.of(summary()) : enforcer.obstacle();
    }

    private List<String> doubts() {
        List<String> doubts = new ArrayList<>();
        writer.refused()
                .forEach(policy -> doubts.add("the kernel rejects the rules of network policy " + policy
                        + ": pods that it isolates have no connections"));
        doubts.addAll(enforcer.watches().doubts(enforcer::policiesInForce));
        if (enforcer.phase() == Phase.OTHER && enforcer.policies().stream().anyMatch(NamespacedName::isClusterScoped)) {
            doubts.add("ClusterNetworkPolicy objects are not enforced on this node while "
                    + ExternalPolicyMode.CONTROLLER + " runs");
        }
        return doubts;
    }

    private List<String> problems(List<String> doubts) {
        List<String> problems = new ArrayList<>(errors.summary());
        problems.addAll(doubts);
        if (enforcer.isEnforcing()) {
            problems.addAll(enforcer.names().problems());
        }
        if (!handover.lastError().isEmpty()) {
            problems.add(handover.lastError());
        }
        return problems;
    }
}
