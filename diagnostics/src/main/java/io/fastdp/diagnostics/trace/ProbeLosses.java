package io.fastdp.diagnostics.trace;

import io.fastdp.base.json.JsonRecord;
import io.fastdp.diagnostics.loss.Loss;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the kernels dropped while a probe of {@code fastdp trace} was under way. Immutable.
 *
 * @param atDestination why the destination container discards packets like the probe
 * @param elsewhere other losses on the probe's path, which may be those of other traffic
 * @param paused present if the destination container is paused
 * @param error why the counters could not be read
 */
record ProbeLosses(
        List<Loss> atDestination,
        List<Loss> elsewhere,
        Optional<ClosedPort> closedPort,
        Optional<Boolean> paused,
        Optional<String> error)
        implements JsonRecord {
    static final ProbeLosses NONE =
            new ProbeLosses(List.of(), List.of(), Optional.empty(), Optional.empty(), Optional.empty());

    /** Adds the findings of the destination's node. */
    ProbeLosses plus(ProbeLosses remote) {
        return new ProbeLosses(
                merged(atDestination, remote.atDestination),
                merged(elsewhere, remote.elsewhere),
                closedPort.or(remote::closedPort),
                paused.or(remote::paused),
                error.or(remote::error));
    }

    private static List<Loss> merged(List<Loss> one, List<Loss> other) {
        return Stream.concat(one.stream(), other.stream())
                .sorted(Loss.BY_RELEVANCE)
                .toList();
    }
}
