package io.fastdp.policy.enforcement;

import com.google.common.collect.Comparators;
import io.fastdp.base.retry.RetryTimer;
import java.time.Duration;
import java.util.Optional;

/**
 * Schedules nftables updates for network policies: shortly after a change, so that further changes are coalesced, and
 * with exponential backoff after failures. All times are from a monotonic clock. Confined to one thread.
 */
final class SyncSchedule {
    /** Time in which successive changes are combined. */
    static final Duration COALESCING = Duration.ofMillis(15);

    static final Duration INITIAL_BACKOFF = Duration.ofMillis(500);
    static final Duration MAX_BACKOFF = Duration.ofSeconds(30);

    private boolean isWaiting;
    /** When the first waiting change has waited long enough for further ones. */
    private Duration coalescedAt = Duration.ZERO;

    private boolean isFailing;
    private final RetryTimer retry = new RetryTimer(INITIAL_BACKOFF, MAX_BACKOFF);

    /** Records that an update is needed; repeated calls change nothing. */
    void changed(Duration now) {
        if (!isWaiting) {
            isWaiting = true;
            coalescedAt = now.plus(COALESCING);
        }
    }

    /** Records that no update is needed. */
    void settled() {
        isWaiting = false;
    }

    /** Records the start of an attempt. */
    void attempted(Duration now) {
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
    boolean isDue(Duration now, boolean isUrgent) {
        return isWaiting && (isUrgent || now.compareTo(coalescedAt) >= 0) && (!isFailing || retry.isDue(now));
    }

    /** The time until the next attempt; negative if it is overdue, and empty if no change waits. */
    Optional<Duration> untilDue(Duration now) {
        if (!isWaiting) {
            return Optional.empty();
        }
        Duration untilCoalesced = coalescedAt.minus(now);
        return Optional.of(isFailing ? Comparators.max(untilCoalesced, retry.untilDue(now)) : untilCoalesced);
    }
}
