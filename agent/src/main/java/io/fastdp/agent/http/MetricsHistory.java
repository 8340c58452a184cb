package io.fastdp.agent.http;

import io.fastdp.base.json.Json;
import io.fastdp.base.log.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.databind.node.ObjectNode;

/**
 * Stores the last hour of metrics for the plots on the agent's web status page, with one sample every 15 seconds, or
 * fewer in a large cluster. It also records when each current problem began. Thread-safe.
 */
final class MetricsHistory {
    static final Duration PERIOD = Duration.ofSeconds(15);

    private static final int LENGTH = 240;
    /** A sample reads all connections and devices, so one period is skipped for each multiple of this many connections. */
    private static final int CONNECTIONS_PER_SKIP = 250;

    private static final double HUNDREDTHS = 100;

    private final Deque<Sample> samples = new ArrayDeque<>(LENGTH);
    private final ProblemStartTimes firstSeen = new ProblemStartTimes();
    private Optional<MetricsSample> last = Optional.empty();
    private int periodsPerSample = 1;
    private int periodsSinceSample;

    /** Rates are averages since the previous sample. */
    private record Sample(
            long second,
            int fastdp,
            int sleeve,
            int broken,
            Map<String, Long> octetsPerSecond,
            double blocked,
            double lost,
            double cpuPercent) {}

    /** Counts one {@link #PERIOD}, and returns whether a sample is due. */
    synchronized boolean onPeriod() {
        return ++periodsSinceSample >= periodsPerSample;
    }

    synchronized void add(MetricsSample now) {
        periodsSinceSample = 0;
        periodsPerSample = 1 + (now.fastdp() + now.sleeve()) / CONNECTIONS_PER_SKIP;
        firstSeen.update(now.conditions(), now.time());
        last.ifPresent(before -> {
            long oldest = now.time().getEpochSecond() - LENGTH * PERIOD.toSeconds();
            while (samples.size() == LENGTH
                    || (!samples.isEmpty() && samples.getFirst().second() <= oldest)) {
                samples.removeFirst();
            }
            samples.addLast(sample(before, now));
        });
        last = Optional.of(now);
    }

    private static Sample sample(MetricsSample before, MetricsSample now) {
        double seconds = Math.max(1, Duration.between(before.time(), now.time()).toMillis()) / 1e3;
        Map<String, Long> rates = new HashMap<>();
        before.octets().forEach((name, was) -> {
            Long count = now.octets().get(name);
            if (count != null) {
                rates.put(name, Math.round(increase(was, count) / seconds));
            }
        });
        return new Sample(
                now.time().getEpochSecond(),
                now.fastdp(),
                now.sleeve(),
                now.broken(),
                rates,
                increase(before.blocked(), now.blocked()) / seconds,
                increase(before.lost(), now.lost()) / seconds,
                now.processor().minus(before.processor()).toMillis() / seconds / 10);
    }

    /** The increase of a counter, which restarts at zero when its device or table is recreated. */
    private static long increase(long before, long now) {
        return now >= before ? now - before : now;
    }

    synchronized Optional<Instant> since(Problem.Key key) {
        return firstSeen.of(key);
    }

    /** Columns of the same length, oldest first. */
    synchronized ObjectNode fields() {
        ObjectNode fields = Json.object()
                .put("period", PERIOD.toSeconds() * periodsPerSample)
                .putPOJO("time", column(Sample::second))
                .putPOJO("fastdp", column(Sample::fastdp))
                .putPOJO("sleeve", column(Sample::sleeve))
                .putPOJO("broken", column(Sample::broken))
                .putPOJO("blocked", column(sample -> rounded(sample.blocked())))
                .putPOJO("lost", column(sample -> rounded(sample.lost())))
                .putPOJO("processor", column(sample -> rounded(sample.cpuPercent())));
        samples.stream()
                .flatMap(sample -> sample.octetsPerSecond().keySet().stream())
                .distinct()
                .sorted()
                .forEach(name -> fields.putPOJO(
                        name,
                        column(sample -> Objects.requireNonNullElse(
                                sample.octetsPerSecond().get(name), Json.NULL))));
        return fields;
    }

    private List<Object> column(Function<Sample, Object> value) {
        return samples.stream().map(value).toList();
    }

    private static double rounded(double value) {
        return Math.round(value * HUNDREDTHS) / HUNDREDTHS;
    }
}
