package io.fastdp.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class AlignedClockTest {
    private long nanos = -123_456_789_012L;
    private Instant wall = Instant.parse("2026-01-01T00:00:07.300Z");
    private Duration preemption = Duration.ZERO;
    private final AlignedClock clock = new AlignedClock(() -> Duration.ofNanos(nanos), () -> {
        Instant read = wall;
        pass(preemption);
        return read;
    });

    private void pass(Duration time) {
        nanos += time.toNanos();
        wall = wall.plus(time);
    }

    @Test
    void itsSecondsBeginWithThoseOfTheWallClock() {
        clock.align();
        pass(Duration.ofMillis(700));

        assertThat(clock.get()).isEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void itAdvancesByLessThanASecondWhenTheWallClockIsSetBack() {
        clock.align();
        wall = wall.minusSeconds(3600).minusMillis(100);

        clock.align();

        assertThat(clock.get()).isEqualTo(Duration.ofMillis(1200));
    }

    @Test
    void aSmallDifferenceCausesNoStep() {
        clock.align();
        wall = wall.minusMillis(1);

        clock.align();

        assertThat(clock.get()).isEqualTo(Duration.ofMillis(300));
    }

    @Test
    void aPreemptedReadingCausesNoStep() {
        clock.align();
        preemption = Duration.ofMillis(50);

        clock.align();

        assertThat(clock.get()).isEqualTo(Duration.ofMillis(350));
    }
}
