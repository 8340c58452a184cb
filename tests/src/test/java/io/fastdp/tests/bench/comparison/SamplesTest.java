package io.fastdp.tests.bench.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.bench.Figures.Interval;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SamplesTest {

    @Test
    void quantilesAreInterpolatedBetweenSortedValues() {
        Samples samples = new Samples(List.of(40.0, 10.0, 1000.0, 20.0));

        assertThat(samples.median()).isEqualTo(30);
        assertThat(samples.quantile(0.25)).isEqualTo(17.5);
        assertThat(samples.quantile(1)).isEqualTo(1000);
    }

    @Test
    void ratiosAreTakenWithinEachRound() {
        Samples one = new Samples(List.of(1.0, 4.0, 9.0));
        Samples other = new Samples(List.of(2.0, 8.0, 3.0));

        assertThat(one.percentOf(other).values()).containsExactly(50.0, 50.0, 300.0);
    }

    /** Tables of the binomial distribution give the 40th and the 61st of 100 values. */
    @Test
    void confidenceIntervalOfTheMedianIsBetweenTheTabulatedRanks() {
        Samples ranks = new Samples(
                IntStream.rangeClosed(1, 100).asDoubleStream().boxed().toList());

        assertThat(ranks.confidence().low()).isBetween(40.0, 41.0);
        assertThat(ranks.confidence().high()).isBetween(60.0, 61.0);
    }

    @Test
    void confidenceIntervalOfFewValuesSpansAllOfThem() {
        assertThat(new Samples(List.of(3.0, 1.0, 2.0)).confidence()).isEqualTo(new Interval(1, 3));
    }
}
