package io.fastdp.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.POJONode;

class MetricsHistoryTest {
    private static final Instant BEGIN = Instant.ofEpochSecond(1_000_000);

    private final MetricsHistory history = new MetricsHistory();

    @Test
    void countersBecomeRates() {
        history.add(moment(0, 100, Set.of()));
        history.add(moment(10, 350, Set.of()));

        assertThat(column("time")).containsExactly(1_000_010L);
        assertThat(column("blocked")).containsExactly(25.0);
        assertThat(column("received")).containsExactly(250L);
        assertThat(column("multicastSent")).containsExactly(50L);
        assertThat(column("multicastSuppressed")).containsExactly(150L);
        assertThat(column("processor")).containsExactly(1.0);
    }

    @Test
    void aCounterThatBeganAnewCountsFromNothing() {
        history.add(moment(0, 1000, Set.of()));
        history.add(moment(10, 50, Set.of()));

        assertThat(column("blocked")).containsExactly(5.0);
    }

    @ParameterizedTest
    @CsvSource({"3, 240", "249, 240", "250, 120", "999, 60"})
    void anHourIsKeptWithFewerSamplesInALargeCluster(int connections, int samples) {
        for (int i = 0; i <= 1000; i++) {
            if (history.onPeriod()) {
                history.add(moment(i * 15, connections, i, Set.of()));
            }
        }

        assertThat(column("time")).hasSize(samples).last().isEqualTo(1_000_000L + 1000 * 15);
    }

    @Test
    void aProblemHasLastedSinceItWasTheFirstTimeWithoutABreak() {
        history.add(moment(0, 0, Set.of(overSleeve(3))));
        history.add(moment(15, 0, Set.of()));
        history.add(moment(30, 0, Set.of(overSleeve(1), failed("10.0.0.7:6783"))));
        history.add(moment(45, 0, Set.of(overSleeve(2), failed("10.0.0.8:6783"))));

        assertThat(history.since(overSleeve(2))).contains(BEGIN.plusSeconds(30));
        assertThat(history.since(failed("10.0.0.8:6783"))).contains(BEGIN.plusSeconds(45));
        assertThat(history.since(failed("10.0.0.7:6783"))).isEmpty();
    }

    private static Problem.Key overSleeve(int count) {
        return new Problem(ProblemCode.SLEEVE_FALLBACK, count + " of 9 connections over sleeve").key();
    }

    private static Problem.Key failed(String address) {
        return new Problem(ProblemCode.CONNECTION_FAILED, "no connection")
                .about(address)
                .key();
    }

    private List<Object> column(String name) {
        return List.copyOf((List<?>) ((POJONode) history.fields().get(name)).getPojo());
    }

    private static MetricsSample moment(int second, long counter, Set<Problem.Key> lines) {
        return moment(second, 3, counter, lines);
    }

    private static MetricsSample moment(int second, int connections, long counter, Set<Problem.Key> lines) {
        return new MetricsSample(
                BEGIN.plusSeconds(second),
                connections,
                0,
                0,
                Map.of(
                        "received",
                        counter * 10,
                        "sent",
                        0L,
                        "multicastSent",
                        counter * 2,
                        "multicastSuppressed",
                        counter * 6),
                counter,
                0,
                Duration.ofMillis(second * 10L),
                lines);
    }
}
