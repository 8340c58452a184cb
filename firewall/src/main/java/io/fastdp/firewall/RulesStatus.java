package io.fastdp.firewall;

import io.fastdp.netlink.IpVersion;

/**
 * The status of the host's firewall rules, as {@code fastdp status} shows it. Immutable.
 *
 * @param backend the backend that holds the rules, or a note that they are not installed yet
 * @param problem what is wrong with the rules; blank if nothing is
 */
public record RulesStatus(String backend, String problem) {
    /** Combines this status, for IPv4, with that for IPv6. */
    RulesStatus and(RulesStatus ipv6) {
        String more = ipv6.problem.isEmpty() || ipv6.problem.equals(problem)
                ? ""
                : (problem.isEmpty() ? "" : "; ") + "IPv6: " + ipv6.problem;
        return new RulesStatus(
                ipv6.backend.equals(backend) ? backend : backend + ", IPv6 " + ipv6.backend, problem + more);
    }

    /** Returns the backend and its problem on one line. */
    @Override
    public String toString() {
        return problem.isEmpty() ? backend : backend + " (" + problem + ")";
    }

    /** Returns the suffix that log lines append to the word "rules". */
    static String logSuffix(IpVersion family) {
        return family == IpVersion.IPV4 ? "" : " for IPv6";
    }
}
