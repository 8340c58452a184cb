package io.fastdp.tests.bench.comparison;

import com.google.common.collect.Maps;
import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Measures several paths in turns, so that all meet the machine at the same speed. */
final class Rounds {
    private Rounds() {}

    /** Takes one sample of a path. */
    interface Turn<K> {
        double sample(K path) throws IOException;
    }

    /**
     * The order rotates and changes direction, so that no path always runs first or after the same other one.
     *
     * @param warmUp the number of further rounds at the beginning, whose samples are discarded
     */
    static <K> Map<K, Samples> sample(Collection<K> paths, int warmUp, int rounds, Turn<K> turn) throws IOException {
        Map<K, List<Double>> values = Maps.toMap(paths, any -> new ArrayList<>());
        for (int round = -warmUp; round < rounds; round++) {
            List<K> order = new ArrayList<>(paths);
            Collections.rotate(order, round / 2);
            if (round % 2 != 0) {
                Collections.reverse(order);
            }
            for (K path : order) {
                double value = turn.sample(path);
                if (round >= 0) {
                    values.get(path).add(value);
                }
            }
        }
        return Maps.toMap(paths, path -> new Samples(values.get(path)));
    }

    /** Records the median of each path, and its ratio to that of the reference. */
    static void record(
            String measure, String unit, Map<String, Samples> results, String reference, Map<String, Goal> goals) {
        results.forEach(
                (path, samples) -> Figures.record(Subject.COMPARISON, measure + ": " + path, samples.median(), unit));
        Maps.filterKeys(results, path -> !path.equals(reference))
                .forEach((path, samples) -> recordRatio(
                        measure + ": " + path + " / " + reference,
                        samples.percentOf(results.get(reference)),
                        Optional.ofNullable(goals.get(path))));
    }

    static void recordRatio(String what, Samples percent, Optional<Goal> goal) {
        Figures.recordPercent(Subject.COMPARISON, what, percent.median(), percent.confidence(), goal);
    }
}
