package io.fastdp.tests.bench.comparison;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

class SelectionTest {

    @Test
    void emptyTextSelectsEverything() {
        assertThat(Selection.parse(""))
                .isEqualTo(new Selection(
                        List.of(Candidate.values()), List.of(Measure.values()), Selection.DEFAULT_ROUNDS));
    }

    @Test
    void wordsSelectCandidatesMeasuresAndRoundsInAnyOrder() {
        assertThat(Selection.parse("tunnel-copy, 50,udp vxlan"))
                .isEqualTo(new Selection(List.of(Candidate.VXLAN, Candidate.TUNNEL_COPY), List.of(Measure.UDP), 50));
    }

    @Test
    void unknownWordIsRejectedWithTheValidNames() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Selection.parse("vxlan,flanel"))
                .withMessageContainingAll("'flanel'", "tunnel-copy", "round-trip");
    }
}
