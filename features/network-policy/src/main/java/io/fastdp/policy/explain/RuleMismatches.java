package io.fastdp.policy.explain;

import io.fastdp.policy.AttemptedConnection;
import io.fastdp.policy.ConnectionVerdict.Miss;
import io.fastdp.policy.PolicyEvaluator;
import io.fastdp.policy.model.NetworkPolicy;
import io.fastdp.policy.model.PolicyType;
import java.util.ArrayList;
import java.util.List;

/**
 * Explains why no rule of a NetworkPolicy matches a blocked connection, such as a rule that allows the peer but not the
 * port. Stateless.
 */
final class RuleMismatches {
    /** The maximum number of rules listed for one policy. */
    private static final int SHOWN = 3;

    private RuleMismatches() {}

    /** Returns a line for each rule that matches the peer or the port only, and for each error in the policy. */
    static List<String> lines(
            PolicyEvaluator evaluator, NetworkPolicy policy, PolicyType type, AttemptedConnection flow) {
        String peer = type == PolicyType.EGRESS ? "destination" : "source";
        List<Miss> all = evaluator.misses(policy, type, flow);
        List<Miss> near =
                all.stream().filter(each -> each.peer() || each.port()).toList();
        List<String> lines = new ArrayList<>();
        near.stream()
                .limit(SHOWN)
                .map(each -> each.rule()
                        + (each.peer()
                                ? ", which allows the " + peer + ", but not the port"
                                : ", which allows the port, but not the " + peer))
                .forEach(lines::add);
        if (near.size() > SHOWN) {
            lines.add(policy.name() + ", of which " + (near.size() - SHOWN) + " more rules allow only one of the two");
        }
        if (near.isEmpty()) {
            lines.add(policy.name()
                    + (all.isEmpty()
                            ? ", which has no " + type + " rule"
                            : ", whose rules allow neither the " + peer + " nor the port"));
        }
        policy.problems().forEach(problem -> lines.add(problem.toString()));
        return lines;
    }
}
