package io.fastdp.policy.enforcement;

import io.fastdp.base.retry.RetryTimer;
import java.time.Duration;

/**
 * Schedules nftables updates for network policies: shortly after a change, so that further changes are coalesced, and
 * with exponential backoff after failures. All times are from {@link System#nanoTime}. Confined to one thread.
 */
final class SyncSchedule {
    /** Time in which successive changes are combined. */
    static final Duration COALESCING = Duration.ofMillis(15);

    static final Duration INITIAL_BACKOFF = Duration.ofMillis(500);
    static final Duration MAX_BACKOFF = Duration.ofSeconds(30);

    private boolean isWaiting;
    /** The time of the first waiting change. */
    private long changed;

    private boolean isFailing;
    private final RetryTimer retry = new RetryTimer(INITIAL_BACKOFF, MAX_BACKOFF);

    /** Records that an update is needed; repeated calls change nothing. */
    void changed(long now) {
        if (!isWaiting) {
            isWaiting = true;
            changed = now;
        }
    }

    /** Records that no update is needed. */
    void settled() {
        isWaiting = false;
    }

    /** Records the start of an attempt. */
    void attempted(long now) {
        retry.attempted(now);
    }

    /** Records that the last attempt, or a step before it, has failed. */
    void failed() {
        isFailing = true;
    }

    /** Records a successful update. */
    void succeeded() {
        isWaiting = false;
        isFailing = false;
        retry.succeeded();
    }

    /** @param isUrgent whether to update without waiting for further changes */
    boolean isDue(long now, boolean isUrgent) {
        return isWaiting && (isUrgent || now - changed >= COALESCING.toNanos()) && (!isFailing || retry.isDue(now));
    }

    /** Nanoseconds until the next attempt; negative if it is overdue, and the largest number if no change waits. */
    long untilDue(long now) {
        if (!isWaiting) {
            return Long.MAX_VALUE;
        }
        long untilCoalesced = changed + COALESCING.toNanos() - now;
        return isFailing ? Math.max(untilCoalesced, retry.untilDue(now)) : untilCoalesced;
    }
}
