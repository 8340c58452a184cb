package io.fastdp.base.log;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** Failures that were logged and are not resolved yet, for the status pages. Thread-safe. */
public final class OpenProblems {
    private final Map<String, Problem> byCause = new ConcurrentSkipListMap<>();
    private final Map<String, Long> failures = new ConcurrentSkipListMap<>();

    /** Records a problem until its cause is resolved. Replaces an earlier problem with the same cause. */
    public void report(String cause, ProblemCode code, String text) {
        byCause.put(cause, new Problem(code, text).about(cause));
    }

    /** Removes the problem of a cause, if there is one. */
    public void resolve(String cause) {
        byCause.remove(cause);
    }

    /** Adds to the number of times that a background task has failed. */
    public void countFailures(String task, long count) {
        failures.merge(task, count, Long::sum);
    }

    public Map<String, Long> failuresByTask() {
        return Map.copyOf(failures);
    }

    /** All open problems, sorted by cause. */
    public List<Problem> all() {
        return List.copyOf(byCause.values());
    }
}
