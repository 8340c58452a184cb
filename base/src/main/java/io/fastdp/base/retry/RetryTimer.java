package io.fastdp.base.retry;

import java.time.Duration;

/**
 * Tracks when an event loop should retry a failed operation, with exponential backoff. All times are readings of
 * one monotonic clock. Not thread-safe.
 */
public final class RetryTimer {
    private final Backoff backoff;
    private Duration delay = Duration.ZERO;
    private Duration due = Duration.ZERO;

    public RetryTimer(Duration initial, Duration max) {
        this.backoff = new Backoff(initial, max);
    }

    /** Records the start or the failure of an attempt, and schedules the next one. */
    public void attempted(Duration now) {
        delay = backoff.next(delay);
        due = now.plus(delay);
    }

    /** Resets the backoff to its initial delay. */
    public void succeeded() {
        delay = Duration.ZERO;
    }

    /** Whether the delay since the last attempt has passed. Undefined before the first attempt. */
    public boolean isDue(Duration now) {
        return now.compareTo(due) >= 0;
    }

    /** Returns the time until the next attempt; negative if it is overdue. */
    public Duration untilDue(Duration now) {
        return due.minus(now);
    }
}
