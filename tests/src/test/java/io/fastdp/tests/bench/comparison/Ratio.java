package io.fastdp.tests.bench.comparison;

import static io.fastdp.tests.bench.comparison.Measure.TCP_OFFLOAD;
import static io.fastdp.tests.bench.comparison.Measure.TCP_PLAIN;
import static io.fastdp.tests.bench.comparison.Measure.UDP;

import io.fastdp.tests.bench.Goal;
import java.util.List;
import java.util.Map;

/** A candidate that is related to another, with its goals in percent of that reference. */
record Ratio(Candidate candidate, Candidate reference, Map<Measure, Goal> goals) {

    static final List<Ratio> ALL = List.of(
            new Ratio(
                    Candidate.VXLAN,
                    Candidate.TUNNEL,
                    Map.of(TCP_OFFLOAD, Goal.atLeast(97), TCP_PLAIN, Goal.atLeast(97), UDP, Goal.atLeast(97))),
            new Ratio(Candidate.VXLAN, Candidate.ROUTES, Map.of()),
            new Ratio(Candidate.VXLAN_NODES, Candidate.NODES, Map.of(UDP, Goal.atLeast(98))),
            new Ratio(Candidate.TUNNEL_COPY, Candidate.TUNNEL, Map.of()));
}
