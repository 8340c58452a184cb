package io.fastdp.flows.count;

import io.fastdp.base.concurrent.MonotonicTime;
import io.fastdp.base.json.JsonRecord;
import java.time.Instant;

/** A period in milliseconds of the monotonic clock, which a restart of the agent does not reset. Both ends are included. */
public record Interval(long start, long end) implements JsonRecord {
    public static long now() {
        return MonotonicTime.now().toMillis();
    }

    /** Converts a time of the monotonic clock to wall-clock time. */
    public static Instant toInstant(long time) {
        return Instant.now().minusMillis(now() - time);
    }

    public boolean overlaps(Interval other) {
        return start <= other.end && other.start <= end;
    }
}
