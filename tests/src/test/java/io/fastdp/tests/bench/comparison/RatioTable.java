package io.fastdp.tests.bench.comparison;

import com.google.common.collect.Sets;
import io.fastdp.tests.bench.Figures.Interval;
import java.util.Locale;
import java.util.Map;

/** Formats the {@link Ratio}s as the table of docs/develop/benchmarks.md, with a column for each measure. */
final class RatioTable {

    private RatioTable() {}

    /** Every measure must have samples of the same candidates. The table has a blank line before and after it. */
    static String markdown(Map<Measure, Map<Candidate, Samples>> results) {
        StringBuilder table = new StringBuilder("\n| path | relative to |");
        results.keySet().forEach(measure -> table.append(" %s |".formatted(measure.label())));
        table.append("\n|---|---|").append("--:|".repeat(results.size()));
        for (Ratio ratio : Ratio.among(
                Sets.filter(results.values().iterator().next().keySet(), each -> !each.isForRegressions()))) {
            table.append("\n| %s | %s |"
                    .formatted(ratio.candidate().label(), ratio.reference().label()));
            results.forEach((measure, samples) -> table.append(cell(ratio.percent(samples))));
        }
        return table.append("\n\n").toString();
    }

    /** The margin is the longer half of the confidence interval. */
    private static String cell(Samples percent) {
        double median = percent.median();
        Interval confidence = percent.confidence();
        double margin = Math.max(median - confidence.low(), confidence.high() - median);
        return String.format(Locale.ROOT, " %.1f ± %.1f %% |", median, margin);
    }
}
