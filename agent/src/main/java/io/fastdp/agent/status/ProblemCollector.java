package io.fastdp.agent.status;

import com.google.common.collect.Iterables;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.base.text.Plural;
import io.fastdp.controller.forwarding.path.FallbackReason;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.ipam.AllocatorStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Collects the agent's current problems, such as failed connections and connections that fell back to sleeve, the
 * slower user-space overlay. The problems are shown at the top of {@code /status}, in the status report and on the web
 * status page.
 */
public final class ProblemCollector {
    /** The maximum number of failed connections listed; a partitioned mesh has hundreds. */
    private static final int SHOWN = 3;

    private ProblemCollector() {}

    /** The reason why the agent is not ready, if there is one, and then all problems. */
    public static List<Problem> withNotReadyReason(AgentStatus status) {
        return Stream.concat(status.health().notReadyReason().stream(), of(status).stream())
                .toList();
    }

    public static List<Problem> of(AgentStatus status) {
        return of(status, ConnectionReport::info);
    }

    /**
     * Lists the problems in other words for failed connections.
     *
     * @param error chooses the text that describes a failed connection
     */
    public static List<Problem> of(AgentStatus status, Function<ConnectionReport, String> error) {
        List<Problem> all = new ArrayList<>();
        unconnected(status.router().connections(), error, all);
        sleeveFallbacks(status.router().connections(), all);
        status.host().ipam().ifPresent(ipam -> addresses(ipam, status.health().notReadyReason(), all));
        status.host()
                .rules()
                .filter(rules -> !rules.problem().isEmpty())
                .ifPresent(rules -> all.add(new Problem(ProblemCode.HOST_RULES, "host rules: " + rules)));
        all.addAll(status.health().problems());
        return all;
    }

    private static void unconnected(
            List<ConnectionReport> connections, Function<ConnectionReport, String> error, List<Problem> all) {
        List<ConnectionReport> failed =
                connections.stream().filter(ConnectionReport::isFault).toList();
        for (ConnectionReport each : Iterables.limit(failed, SHOWN)) {
            String text = "no connection to " + each.address() + ": " + error.apply(each);
            all.add(new Problem(ProblemCode.CONNECTION_FAILED, text).about(each.address()));
        }
        if (failed.size() > SHOWN) {
            String text = (failed.size() - SHOWN) + " more connections failed: 'fastdp status connections'";
            all.add(new Problem(ProblemCode.CONNECTION_FAILED, text));
        }
    }

    private static void sleeveFallbacks(List<ConnectionReport> connections, List<Problem> all) {
        List<ConnectionReport> live =
                connections.stream().filter(ConnectionReport::isEstablished).toList();
        List<ConnectionReport> slow = live.stream()
                .filter(c -> c.overlay().equals(Optional.of("sleeve")))
                .filter(c -> c.fallbackText().isPresent())
                .filter(c -> !c.fallback().equals(Optional.of(FallbackReason.Kind.NAT)))
                .toList();
        if (!slow.isEmpty()) {
            all.add(new Problem(
                    ProblemCode.SLEEVE_FALLBACK,
                    slow.size() + " of " + live.size() + " connections over sleeve, which is slower: "
                            + slow.get(0).fallbackText().orElseThrow()));
        }
    }

    private static void addresses(AllocatorStatus ipam, Optional<Problem> notReadyReason, List<Problem> all) {
        AllocatorStatus.Problems troubles = ipam.problems();
        if (notReadyReason.isEmpty()) {
            troubles.fault().ifPresent(fault -> all.add(new Problem(ProblemCode.IPAM_UNAVAILABLE, fault)));
        }
        int clashes = troubles.conflicts().size();
        if (clashes > 0) {
            all.add(new Problem(
                    ProblemCode.IPAM_CONFLICT,
                    Plural.of(clashes, "address is", "addresses are")
                            + " in use at another peer, too: 'fastdp status ipam'"));
        }
        long unreachable = IpamFormatter.unreachableOwners(ipam);
        if (unreachable > 0) {
            all.add(new Problem(
                    ProblemCode.IPAM_OWNER_UNREACHABLE,
                    Plural.of(unreachable, "peer that owns", "peers that own")
                            + " addresses cannot be reached: 'fastdp status ipam'"));
        }
    }
}
