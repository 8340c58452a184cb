package io.fastdp.policy.enforcement;

import io.fastdp.policy.blocked.BlockedPort;
import io.fastdp.policy.blocked.DenyRule;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A snapshot of network policy enforcement on this node, for status pages and metrics. Immutable.
 *
 * @param summary who enforces the policies, or what enforcement is waiting for
 * @param obstacle the reason why the cluster's policies are not enforced, if there is one; pods that they isolate
 *     cannot start meanwhile
 * @param problems the problems that an operator should correct, one line each
 * @param doubts the subset of {@code problems} that may make the actual filtering differ from the current policies,
 *     such as an outage of the API server
 * @param policies the number of network policies in the cluster
 * @param isolating the number of policies that apply to a pod of this node
 * @param errors the number of errors in all policies
 * @param waiting the number of new pods that cannot start until their policies are enforced
 * @param counts counters since the agent started
 */
public record PolicyStatus(
        String summary,
        Optional<String> obstacle,
        List<String> problems,
        List<String> doubts,
        int policies,
        int isolating,
        int errors,
        int waiting,
        Counts counts) {
    /** The prefix of {@code obstacle}. */
    public static final String OBSTACLE = "network policies: ";

    /** The summary where this agent enforces them. */
    public static final String IN_FORCE = "in force";

    public PolicyStatus {
        problems = List.copyOf(problems);
        doubts = List.copyOf(doubts);
    }

    /** A status without doubts. */
    public PolicyStatus(
            String summary,
            Optional<String> obstacle,
            List<String> troubles,
            int policies,
            int isolating,
            int mistakes,
            int waiting,
            Counts counts) {
        this(summary, obstacle, troubles, List.of(), policies, isolating, mistakes, waiting, counts);
    }

    /** Whether this agent enforces the policies. */
    public boolean isInForce() {
        return summary.equals(IN_FORCE);
    }

    /** The summary, with the reason if policies are not enforced. */
    public String described() {
        return obstacle.map(why -> why.replaceFirst("^" + Pattern.quote(OBSTACLE), ""))
                .filter(why -> !why.equals(summary))
                .map(why -> summary + " (" + why + ")")
                .orElse(summary);
    }

    /**
     * The counters of enforcement.
     *
     * @param changes nftables updates that the kernel accepted
     * @param refusals nftables updates that the kernel rejected
     * @param repairs how often tables or sysctls were restored after another program changed them
     * @param faults attempts that failed for another reason
     * @param dropped packets, by the reason for which policies dropped them
     * @param blocked blocked connection attempts by destination port; incomplete if the log's rate limit was exceeded
     * @param denied those of them that a cluster policy denied, by rule
     */
    public record Counts(
            long changes,
            long refusals,
            long repairs,
            long faults,
            Map<String, Long> dropped,
            Map<BlockedPort, Long> blocked,
            Map<DenyRule, Long> denied,
            Names names) {
        public static final Counts NONE = new Counts(0, 0, 0, 0, Map.of(), Map.of(), Map.of(), Names.NONE);

        public Counts {
            dropped = Map.copyOf(dropped);
            blocked = Map.copyOf(blocked);
            denied = Map.copyOf(denied);
        }
    }

    /**
     * The addresses of {@code domainNames}.
     *
     * @param addresses how many are allowed now
     * @param evictions how many were forgotten early, because the table was full
     */
    public record Names(int addresses, long evictions) {
        public static final Names NONE = new Names(0, 0);
    }

    /** The status at startup. */
    public static PolicyStatus starting(String summary) {
        return new PolicyStatus(summary, Optional.empty(), List.of(), 0, 0, 0, 0, Counts.NONE);
    }
}
