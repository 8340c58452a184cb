package io.fastdp.tests.bench.comparison;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class SelectionTest {

    @Test
    void emptyTextSelectsEverythingButTheLatestRelease() {
        Selection selection = Selection.parse("");

        assertThat(selection.candidates())
                .noneMatch(Candidate::isForRegressions)
                .hasSize(Candidate.values().length - 5);
        assertThat(Selection.parse("releases").candidates()).containsExactly(Candidate.values());
        assertThat(selection.measures()).containsExactly(Measure.values());
        assertThat(selection.isComplete()).isTrue();
    }

    @Test
    void streamsGetMoreRoundsUnlessANumberIsChosen() {
        assertThat(Selection.parse("").rounds(Measure.STREAM_PLAIN))
                .isGreaterThan(Selection.parse("").rounds(Measure.UDP));
        assertThat(Selection.parse("7").rounds(Measure.STREAM_PLAIN)).isEqualTo(7);
    }

    @Test
    void wordsSelectCandidatesMeasuresAndRoundsInAnyOrder() {
        assertThat(Selection.parse("tunnel-copy, 50,udp vxlan"))
                .isEqualTo(new Selection(
                        List.of(Candidate.VXLAN, Candidate.TUNNEL_COPY), List.of(Measure.UDP), OptionalInt.of(50)));
    }

    @Test
    void unknownWordIsRejectedWithTheValidNames() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Selection.parse("vxlan,flanel"))
                .withMessageContainingAll("'flanel'", "tunnel-copy", "round-trip");
    }
}
