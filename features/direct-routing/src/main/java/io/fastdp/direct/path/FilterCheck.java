package io.fastdp.direct.path;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Detects a stateful filter on one direct path. Such a filter would break each connection of which some packets take the
 * tunnel. A round of the check adds out-of-state probes to the ordinary ones, until each kind has been answered. If only
 * the ordinary ones are answered, there is a filter. Not thread-safe.
 */
final class FilterCheck {
    /** The ordinary replies after which an open round has failed. Random loss almost never explains so many. */
    static final int MAX_MISSES = 12;

    /** The pause between two rounds. A round begins with the next ordinary probe after it. */
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final Set<Probe.Kind> unanswered = EnumSet.noneOf(Probe.Kind.class);
    private boolean hasPassed;
    private int misses;
    private Duration nextRound = Duration.ZERO;

    /** Whether the latest decided round has found no filter. */
    boolean isClear() {
        return hasPassed && !isFiltered();
    }

    boolean isFiltered() {
        return misses >= MAX_MISSES;
    }

    /** Whether a round needs more probes for its result. */
    boolean isUndecided() {
        return !unanswered.isEmpty() && !isFiltered();
    }

    /** Returns the kinds of probes that must accompany an ordinary probe now. */
    List<Probe.Kind> probes(Duration now) {
        if (unanswered.isEmpty() && now.compareTo(nextRound) >= 0) {
            unanswered.addAll(List.of(Probe.Kind.SYN_ACK, Probe.Kind.ACK));
            nextRound = now.plus(INTERVAL);
        }
        return List.copyOf(unanswered);
    }

    /** Records a reply of any kind. */
    void reply(Probe.Kind kind) {
        if (kind == Probe.Kind.ORDINARY && isUndecided()) {
            misses++;
        } else if (unanswered.remove(kind) && unanswered.isEmpty()) {
            hasPassed = true;
            misses = 0;
        }
    }
}
