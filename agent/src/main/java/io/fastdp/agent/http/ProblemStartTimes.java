package io.fastdp.agent.http;

import com.google.common.collect.Maps;
import io.fastdp.base.log.Problem;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Records when each current problem was first seen, so that the web page can show how long it has lasted. Problems are
 * identified by their code and subject. Confined to one thread.
 */
final class ProblemStartTimes {
    private Map<Problem.Key, Instant> times = Map.of();

    /** Sets the current problems and forgets all others. */
    void update(Set<Problem.Key> current, Instant now) {
        times = Maps.toMap(current, key -> times.getOrDefault(key, now));
    }

    Optional<Instant> of(Problem.Key key) {
        return Optional.ofNullable(times.get(key));
    }
}
