package io.fastdp.base.concurrent;

import java.time.Duration;

/**
 * The system's monotonic clock. A class that measures intervals takes a {@code Supplier<Duration>}, for which the agent
 * passes {@code MonotonicTime::now} and a test passes a variable. For wall-clock time, it takes an {@link
 * java.time.InstantSource}.
 */
public final class MonotonicTime {
    private MonotonicTime() {}

    /** Returns the time since an arbitrary origin, which is the same for all processes until the host reboots. */
    public static Duration now() {
        return Duration.ofNanos(System.nanoTime());
    }
}
