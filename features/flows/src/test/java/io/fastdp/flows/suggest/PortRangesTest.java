package io.fastdp.flows.suggest;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Range;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PortRangesTest {
    private static NavigableMap<Integer, Long> samples(int seed, int count, int first, int last) {
        NavigableMap<Integer, Long> counts = new TreeMap<>(Map.of(21, (long) count, 8080, (long) count));
        new Random(seed).ints(count, first, last + 1).forEach(port -> counts.merge(port, 1L, Long::sum));
        return counts;
    }

    @ParameterizedTest
    @CsvSource({"150, 30000, 31000", "40, 30000, 31000", "20000, 30000, 31000", "60, 21100, 21110", "40, 32768, 60999"})
    void estimateCoversNearlyAllOfTheRangeAndNothingElse(int count, int first, int last) {
        for (int seed = 0; seed < 50; seed++) {
            List<Range<Integer>> found = PortRanges.find(samples(seed, count, first, last));

            assertThat(found).as("seed " + seed).hasSize(1);
            assertThat(Range.closed(first, last).encloses(found.get(0)))
                    .as(found.toString())
                    .isTrue();
            assertThat(found.get(0).upperEndpoint() - found.get(0).lowerEndpoint())
                    .isGreaterThanOrEqualTo((last - first) * 9 / 10);
        }
    }

    @Test
    void fixedPortsAreNoRange() {
        NavigableMap<Integer, Long> counts = new TreeMap<>();
        List.of(2181, 3000, 3306, 4317, 4318, 5432, 6379, 8080, 8443, 9090, 9092, 9200)
                .forEach(port -> counts.put(port, 30L));

        assertThat(PortRanges.find(counts)).isEmpty();
        counts.replaceAll((port, count) -> 1L);
        assertThat(PortRanges.find(counts)).isEmpty();
    }
}
