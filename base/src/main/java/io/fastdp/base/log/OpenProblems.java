package io.fastdp.base.log;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Failures that were logged and are not resolved yet, for the status pages. Thread-safe. */
public final class OpenProblems {
    private final Map<String, Problem> byCause = new ConcurrentSkipListMap<>();
    private final Map<String, Long> failures = new ConcurrentSkipListMap<>();
    private final List<Supplier<List<Problem>>> sources = new CopyOnWriteArrayList<>();

    /** Records a problem until its cause is resolved. Replaces an earlier problem with the same cause. */
    public void report(String cause, ProblemCode code, String text) {
        byCause.put(cause, new Problem(code, text).about(cause));
    }

    /** Reports a table's problem whenever it has one. */
    public void watch(TableOverflow table) {
        watch(() -> table.problem().stream().toList());
    }

    /** Reports the problems of a source, which is asked on any thread and must not block. */
    public void watch(Supplier<List<Problem>> source) {
        sources.add(source);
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

    /** All open problems, sorted by cause, and then those of the watched sources. */
    public List<Problem> all() {
        return Stream.concat(byCause.values().stream(), sources.stream().flatMap(source -> source.get().stream()))
                .toList();
    }
}
