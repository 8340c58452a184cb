package io.fastdp.tests.bench.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HeadlinesTest {

    @Test
    void rowRelatesTheStreamWithDirectRoutingAndTheCacheToRoutes() {
        String row =
                Headlines.markdown(Map.of(Measure.STREAM_OFFLOAD, rounds(269.2), Measure.TCP_OFFLOAD, rounds(300)));

        assertThat(row).startsWith("| `trusted-lan` |").endsWith("| 135 % |\n");
    }

    private static Map<Candidate, Samples> rounds(double cached) {
        return Map.of(
                Candidate.EBPF_DIRECT,
                new Samples(List.of(cached)),
                Candidate.DIRECT,
                new Samples(List.of(150.0)),
                Candidate.ROUTES,
                new Samples(List.of(200.0)),
                Candidate.NODES,
                new Samples(List.of(400.0)));
    }
}
