package io.fastdp.policy.enforcement;

import static java.time.Duration.ofNanos;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SyncScheduleTest {
    private static final long COALESCING = SyncSchedule.COALESCING.toNanos();
    private static final long FIRST_PAUSE = SyncSchedule.INITIAL_BACKOFF.toNanos();

    private final SyncSchedule times = new SyncSchedule();

    @Test
    void changesAreCollectedFromTheFirstOneOn() {
        times.changed(ofNanos(100));
        times.changed(ofNanos(200));

        assertThat(times.untilDue(ofNanos(200))).hasValue(ofNanos(COALESCING - 100));
        assertThat(times.isDue(ofNanos(99 + COALESCING), false)).isFalse();
        assertThat(times.isDue(ofNanos(100 + COALESCING), false)).isTrue();
    }

    @Test
    void urgentChangeIsDueAtOnce() {
        times.changed(ofNanos(100));

        assertThat(times.isDue(ofNanos(100), true)).isTrue();
    }

    @Test
    void nothingIsDueWithoutChanges() {
        assertThat(times.isDue(ofNanos(0), true)).isFalse();
        assertThat(times.untilDue(ofNanos(0))).isEmpty();
    }

    @Test
    void aFurtherChangeDoesNotExtendTheWait() {
        times.changed(ofNanos(0));
        times.attempted(ofNanos(COALESCING));
        times.succeeded();

        times.changed(ofNanos(COALESCING + 1));

        assertThat(times.untilDue(ofNanos(COALESCING + 1))).hasValue(ofNanos(COALESCING));
    }

    @Test
    void pausesGrowWhileAttemptsFail() {
        times.changed(ofNanos(0));
        times.attempted(ofNanos(0));
        times.failed();
        assertThat(times.untilDue(ofNanos(0))).hasValue(ofNanos(FIRST_PAUSE));
        assertThat(times.isDue(ofNanos(FIRST_PAUSE - 1), true)).isFalse();

        times.attempted(ofNanos(FIRST_PAUSE));
        times.failed();

        assertThat(times.untilDue(ofNanos(FIRST_PAUSE))).hasValue(ofNanos(2 * FIRST_PAUSE));
    }
}
