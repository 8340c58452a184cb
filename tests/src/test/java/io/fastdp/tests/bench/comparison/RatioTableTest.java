package io.fastdp.tests.bench.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RatioTableTest {

    @Test
    void cellsHaveMedianAndMargin() {
        Map<Candidate, Samples> samples = Map.of(
                Candidate.VXLAN, new Samples(List.of(94.0, 190.0, 98.0)),
                Candidate.TUNNEL, new Samples(List.of(100.0, 200.0, 100.0)));

        String table = RatioTable.markdown(new EnumMap<>(Map.of(Measure.UDP, samples, Measure.ROUND_TRIP, samples)));

        assertThat(table).isEqualTo("""

                | path | relative to | Small UDP packets | TCP round-trip time |
                |---|---|--:|--:|
                | fastdp, VXLAN devices | hand-built VXLAN (like flannel vxlan) | 95.0 ± 3.0 % | 95.0 ± 3.0 % |

                """);
    }
}
