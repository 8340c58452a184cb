package io.fastdp.tests.bench.comparison;

import io.fastdp.tests.bench.Figures.Interval;
import java.util.List;
import java.util.stream.IntStream;

/** The values of one measure on one candidate, in the order of the rounds. */
record Samples(List<Double> values) {

    double median() {
        return quantile(0.5);
    }

    /** Interpolates between the two nearest values; {@code share} is between 0 and 1. */
    double quantile(double share) {
        List<Double> sorted = values.stream().sorted().toList();
        double position = share * (sorted.size() - 1);
        double below = sorted.get((int) Math.floor(position));
        double above = sorted.get((int) Math.ceil(position));
        return below + (above - below) * (position - Math.floor(position));
    }

    /**
     * Returns the 95 % confidence interval of the median. It assumes no distribution: the number of values below the true
     * median is binomial, with a standard deviation of half the square root of their count.
     */
    Interval confidence() {
        double share = Math.min(0.5, 1.96 * 0.5 / Math.sqrt(values.size()));
        return new Interval(quantile(0.5 - share), quantile(0.5 + share));
    }

    /** Returns the ratio of each round, in which a slow phase of the machine cancels out. */
    Samples percentOf(Samples other) {
        return new Samples(IntStream.range(0, values.size())
                .mapToObj(round -> 100 * values.get(round) / other.values.get(round))
                .toList());
    }
}
