package io.fastdp.tests.bench.comparison;

import io.fastdp.tests.bench.Goal;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A candidate that is related to another, with its goals in percent of that reference. */
record Ratio(Candidate candidate, Candidate reference, Map<Measure, Goal> goals) {

    static final Ratio TUNNEL =
            new Ratio(Candidate.VXLAN, Candidate.TUNNEL, goals(Goal.atLeast(97), Measure.UDP, Goal.atLeast(97)));
    static final Ratio DIRECT = new Ratio(
            Candidate.DIRECT, Candidate.ROUTES, goals(Goal.atLeast(95), Measure.ROUND_TRIP, Goal.atMost(105)));
    static final Ratio CACHED_DIRECT = new Ratio(
            Candidate.EBPF_DIRECT,
            Candidate.NODES,
            Map.of(
                    Measure.ROUND_TRIP,
                    Goal.atMost(105),
                    Measure.UDP,
                    Goal.atLeast(93),
                    Measure.TCP_OFFLOAD,
                    Goal.atLeast(93),
                    Measure.TCP_PLAIN,
                    Goal.atLeast(93)));

    private static final List<Ratio> ALL = List.of(
            TUNNEL,
            new Ratio(Candidate.VXLAN, Candidate.ROUTES, Map.of()),
            new Ratio(
                    Candidate.VXLAN,
                    Candidate.UNGUARDED,
                    Map.of(Measure.UDP, Goal.atLeast(98), Measure.ROUND_TRIP, Goal.atMost(102))),
            new Ratio(Candidate.ISOLATED, Candidate.VXLAN, Map.of()),
            new Ratio(Candidate.UNSELECTED, Candidate.VXLAN, Map.of(Measure.ROUND_TRIP, Goal.atMost(106))),
            new Ratio(Candidate.SUBNET, Candidate.VXLAN, Map.of(Measure.UDP, Goal.atLeast(93))),
            DIRECT,
            new Ratio(
                    Candidate.EBPF_VXLAN,
                    Candidate.NODES,
                    Map.of(
                            Measure.ROUND_TRIP,
                            Goal.atMost(110),
                            Measure.UDP,
                            Goal.atLeast(90),
                            Measure.TCP_OFFLOAD,
                            Goal.atLeast(87))),
            new Ratio(Candidate.EBPF_VXLAN_ISOLATED, Candidate.NODES, Map.of()),
            new Ratio(Candidate.EBPF_VXLAN_SERVICE, Candidate.NODES, Map.of()),
            CACHED_DIRECT,
            new Ratio(Candidate.EBPF_DIRECT, Candidate.ROUTES, Map.of(Measure.ONE_REQUEST, Goal.atMost(100))),
            new Ratio(Candidate.EBPF_DIRECT_ISOLATED, Candidate.NODES, Map.of()),
            new Ratio(Candidate.EBPF_DIRECT_SERVICE, Candidate.NODES, Map.of()),
            new Ratio(Candidate.EBPF_VXLAN, Candidate.VXLAN, Map.of(Measure.ONE_REQUEST, Goal.atMost(108))),
            new Ratio(Candidate.EBPF_NODES, Candidate.VXLAN_NODES, Map.of(Measure.UDP, Goal.atLeast(95))),
            new Ratio(Candidate.VXLAN, Candidate.RELEASED_VXLAN, goalsBesideTheRelease()),
            new Ratio(Candidate.DIRECT, Candidate.RELEASED_DIRECT, goalsBesideTheRelease()),
            new Ratio(Candidate.EBPF_VXLAN, Candidate.RELEASED_EBPF_VXLAN, goalsBesideTheRelease()),
            new Ratio(Candidate.EBPF_DIRECT, Candidate.RELEASED_EBPF_DIRECT, goalsBesideTheRelease()),
            new Ratio(Candidate.NEW_POD, Candidate.RELEASED_VXLAN, Map.of()),
            new Ratio(Candidate.VXLAN_NODES, Candidate.NODES, Map.of(Measure.UDP, Goal.atLeast(98))),
            new Ratio(Candidate.DIRECT_NODES, Candidate.NODES, Map.of()),
            new Ratio(Candidate.TUNNEL_COPY, Candidate.TUNNEL, Map.of()));

    /** Returns the ratios for which both candidates were measured. */
    static List<Ratio> among(Set<Candidate> measured) {
        return ALL.stream()
                .filter(ratio -> measured.contains(ratio.candidate) && measured.contains(ratio.reference))
                .toList();
    }

    Samples percent(Map<Candidate, Samples> results) {
        return results.get(candidate).percentOf(results.get(reference));
    }

    Optional<Goal> goal(Measure measure) {
        return Optional.ofNullable(goals.get(measure));
    }

    /** No measure may be more than 2 % worse than in the latest release. */
    private static Map<Measure, Goal> goalsBesideTheRelease() {
        Map<Measure, Goal> goals = goals(Goal.atLeast(98), Measure.ROUND_TRIP, Goal.atMost(102));
        goals.put(Measure.UDP, Goal.atLeast(98));
        goals.put(Measure.ONE_REQUEST, Goal.atMost(102));
        return goals;
    }

    /** One goal for all measures of TCP throughput, and a goal for one other measure. */
    private static Map<Measure, Goal> goals(Goal throughput, Measure other, Goal ofOther) {
        Map<Measure, Goal> goals = new EnumMap<>(Map.of(other, ofOther));
        List.of(Measure.STREAM_OFFLOAD, Measure.STREAM_PLAIN, Measure.TCP_OFFLOAD, Measure.TCP_PLAIN)
                .forEach(measure -> goals.put(measure, throughput));
        return goals;
    }
}
