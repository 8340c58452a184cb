package io.fastdp.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.policy.model.LabelSelector;
import io.fastdp.policy.model.LabelSelector.Operator;
import io.fastdp.policy.model.LabelSelector.Requirement;
import io.fastdp.policy.model.PodSelector;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LabelIndexTest {
    private final LabelIndex<Integer> index = new LabelIndex<>();

    private static PodSetDefinition server(int number) {
        var labels = new LabelSelector(List.of(
                new Requirement("component", Operator.IN, List.of("server")),
                new Requirement("name", Operator.IN, List.of("app" + number))));
        return new PodSetDefinition.Selected(List.of(new PodSelector(LabelSelector.EVERYTHING, labels)));
    }

    private List<Integer> candidates(int number) {
        return index.candidates(Map.of("component", "server", "name", "app" + number));
    }

    @BeforeEach
    void fill() {
        IntStream.range(0, 100).forEach(number -> index.add(server(number), number));
    }

    @Test
    void labelThatAllSelectorsShareDoesNotMakeAllOfThemCandidates() {
        IntStream.range(0, 100)
                .forEach(number ->
                        assertThat(candidates(number)).contains(number).hasSizeLessThanOrEqualTo(2));
    }

    @Test
    void removalFindsAnEntryUnderAnyOfItsLabels() {
        IntStream.range(0, 100).forEach(number -> index.remove(server(number), number));

        IntStream.range(0, 100).forEach(number -> assertThat(candidates(number)).isEmpty());
    }
}
