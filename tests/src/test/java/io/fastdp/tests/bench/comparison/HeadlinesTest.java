package io.fastdp.tests.bench.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HeadlinesTest {

    @Test
    void eachFigureRelatesItsDataPathToItsOwnBaseline() {
        String text = Headlines.markdown(Map.of(
                Measure.TCP_OFFLOAD, rounds(94.6, 182, 384),
                Measure.TCP_PLAIN, rounds(98, 150, 300),
                Measure.ROUND_TRIP, rounds(90, 252, 412)));

        assertThat(text)
                .containsSubsequence("VXLAN devices", "95 %", "without tunnel offload", "98 %")
                .containsSubsequence("direct routing", "91 %", "round-trip time is 126 %")
                .containsSubsequence("eBPF", "96 %", "round-trip time is 103 %");
    }

    private static Map<Candidate, Samples> rounds(double vxlan, double direct, double cached) {
        return Map.of(
                Candidate.VXLAN,
                new Samples(List.of(vxlan)),
                Candidate.TUNNEL,
                new Samples(List.of(100.0)),
                Candidate.DIRECT,
                new Samples(List.of(direct)),
                Candidate.ROUTES,
                new Samples(List.of(200.0)),
                Candidate.EBPF_DIRECT,
                new Samples(List.of(cached)),
                Candidate.NODES,
                new Samples(List.of(400.0)));
    }
}
