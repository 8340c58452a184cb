package io.fastdp.policy.enforcement;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SyncScheduleTest {
    private static final long COALESCING = SyncSchedule.COALESCING.toNanos();
    private static final long FIRST_PAUSE = SyncSchedule.INITIAL_BACKOFF.toNanos();

    private final SyncSchedule times = new SyncSchedule();

    @Test
    void changesAreCollectedFromTheFirstOneOn() {
        times.changed(100);
        times.changed(200);

        assertThat(times.untilDue(200)).isEqualTo(COALESCING - 100);
        assertThat(times.isDue(99 + COALESCING, false)).isFalse();
        assertThat(times.isDue(100 + COALESCING, false)).isTrue();
    }

    @Test
    void urgentChangeIsDueAtOnce() {
        times.changed(100);

        assertThat(times.isDue(100, true)).isTrue();
    }

    @Test
    void nothingIsDueWithoutChanges() {
        assertThat(times.isDue(0, true)).isFalse();
        assertThat(times.untilDue(0)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aFurtherChangeDoesNotExtendTheWait() {
        times.changed(0);
        times.attempted(COALESCING);
        times.succeeded();

        times.changed(COALESCING + 1);

        assertThat(times.untilDue(COALESCING + 1)).isEqualTo(COALESCING);
    }

    @Test
    void pausesGrowWhileAttemptsFail() {
        times.changed(0);
        times.attempted(0);
        times.failed();
        assertThat(times.untilDue(0)).isEqualTo(FIRST_PAUSE);
        assertThat(times.isDue(FIRST_PAUSE - 1, true)).isFalse();

        times.attempted(FIRST_PAUSE);
        times.failed();

        assertThat(times.untilDue(FIRST_PAUSE)).isEqualTo(2 * FIRST_PAUSE);
    }
}
