package io.fastdp.flows.history;

import com.google.common.math.LongMath;
import com.google.common.primitives.UnsignedInteger;
import io.fastdp.base.json.JsonRecord;
import java.time.Instant;

/** How often something has happened, with its first and last time in seconds since 1970. Immutable. */
public record Tally(long count, long first, long last) implements JsonRecord {
    public static final Tally NONE = new Tally(0, Long.MAX_VALUE, 0);

    public static Tally of(long count, Instant first, Instant last) {
        return new Tally(count, first.getEpochSecond(), last.getEpochSecond());
    }

    public Tally plus(Tally other) {
        return new Tally(
                LongMath.saturatedAdd(count, other.count), Math.min(first, other.first), Math.max(last, other.last));
    }

    public Instant firstTime() {
        return toInstant(first);
    }

    public Instant lastTime() {
        return toInstant(last);
    }

    private static Instant toInstant(long seconds) {
        return Instant.ofEpochSecond(Math.clamp(seconds, 0, UnsignedInteger.MAX_VALUE.longValue()));
    }
}
