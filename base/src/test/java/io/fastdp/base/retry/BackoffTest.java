package io.fastdp.base.retry;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private static final long SECOND = 1_000_000_000L;

    private final Backoff backoff = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(5));

    @Test
    void theDelayDoublesUpToTheMaximum() {
        assertThat(IntStream.of(0, 1, 2, 3, Integer.MAX_VALUE)
                        .mapToObj(n -> backoff.delay(n).toSeconds()))
                .containsExactly(1L, 2L, 4L, 5L, 5L);
    }

    @Test
    void aTimerBacksOffUntilAnAttemptSucceeds() {
        RetryTimer timer = new RetryTimer(backoff.initial(), backoff.max());
        timer.attempted(Duration.ofNanos(0));
        timer.attempted(Duration.ofNanos(SECOND));

        assertThat(timer.isDue(Duration.ofNanos(3 * SECOND - 1))).isFalse();
        assertThat(timer.isDue(Duration.ofNanos(3 * SECOND))).isTrue();

        timer.succeeded();
        timer.attempted(Duration.ofNanos(10 * SECOND));

        assertThat(timer.untilDue(Duration.ofNanos(10 * SECOND))).hasSeconds(1);
    }
}
