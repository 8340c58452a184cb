package io.fastdp.agent;

import io.fastdp.base.concurrent.MonotonicTime;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoField;
import java.util.function.Supplier;

/**
 * The agent's monotonic clock. It begins below one second, and its seconds begin when those of the wall clock do.
 * Heartbeats of idle paths are due on whole seconds, so all nodes with synchronised clocks send them at the same moment.
 * Each node then receives its peers' heartbeats in one batch, instead of waking up for each (ADR 53). Only the CPU time
 * of an idle agent depends on this. Thread-safe.
 */
final class AlignedClock implements Supplier<Duration> {
    /** How often {@link #align} should be called. */
    static final Duration INTERVAL = Duration.ofMinutes(1);

    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long TOLERANCE_NANOS = 2_000_000;

    private final Supplier<Duration> monotonic;
    private final InstantSource wallClock;
    private volatile long origin;

    AlignedClock(Supplier<Duration> monotonic, InstantSource wallClock) {
        this.monotonic = monotonic;
        this.wallClock = wallClock;
        this.origin = monotonic.get().toNanos();
    }

    static AlignedClock start() {
        AlignedClock clock = new AlignedClock(MonotonicTime::now, InstantSource.system());
        clock.align();
        return clock;
    }

    @Override
    public Duration get() {
        return monotonic.get().minusNanos(origin);
    }

    /**
     * Advances this clock by less than a second if the wall clock has been set. NTP's gradual corrections need no such
     * step, because they apply to both clocks.
     */
    synchronized void align() {
        long before = monotonic.get().toNanos();
        int wallNanos = wallClock.instant().get(ChronoField.NANO_OF_SECOND);
        long after = monotonic.get().toNanos();
        long behind = Math.floorMod(wallNanos - (after - origin), SECOND_NANOS);
        // A thread that was preempted between the readings cannot compare them.
        boolean comparable = after - before < TOLERANCE_NANOS / 2;
        if (comparable && Math.min(behind, SECOND_NANOS - behind) > TOLERANCE_NANOS) {
            origin -= behind;
        }
    }
}
