package io.fastdp.diagnostics.doctor.reading;

import com.google.common.collect.Comparators;
import java.time.Duration;

/**
 * How one run of {@code fastdp doctor} divides its time. Immutable.
 *
 * @param total the time limit of the command
 */
public record DoctorTimeout(Duration total) {
    /** Health checks rely on this limit. It is also the least, because telling a hung agent from a slow one takes seconds. */
    public static final DoctorTimeout DEFAULT = new DoctorTimeout(Duration.ofSeconds(10));

    /** Another node's answer must fit into one HTTP request to the local agent. */
    private static final Duration MAX_REMOTE = Duration.ofSeconds(50);

    /** The time limit of all readings together. The rest is for starting the command and evaluating the readings. */
    public Duration scan() {
        return total.multipliedBy(9).dividedBy(10);
    }

    /** The time limit of one reading. */
    public Duration part() {
        return scan().dividedBy(3);
    }

    /** How long the command waits for other nodes. */
    public Duration otherNodes() {
        return Comparators.min(scan(), MAX_REMOTE);
    }

    /** Returns the timeout of an agent whose requester waits this long. */
    public static DoctorTimeout ofRequest(Duration wait) {
        return new DoctorTimeout(Comparators.max(DEFAULT.total, Comparators.min(wait, MAX_REMOTE)));
    }

    public boolean isLongerThan(DoctorTimeout other) {
        return total.compareTo(other.total) > 0;
    }
}
