package io.fastdp.diagnostics.trace;

import io.fastdp.diagnostics.trace.StepCounters.Count;
import io.fastdp.diagnostics.trace.StepCounters.Span;
import io.fastdp.diagnostics.trace.TraceStep.Verdict;
import java.util.List;
import java.util.Optional;

/**
 * The result that the destination's node contributes to {@code fastdp trace}: the path that it predicted for the probe
 * packet, and where it saw that packet. Immutable.
 *
 * @param error why that node sent no result; empty if it did
 * @param isLate whether the request to that node timed out
 * @param node that node's nickname
 * @param name the destination's name on that node
 * @param rows the predicted steps on that node, each with what was observed there
 * @param arrives whether the probe was predicted to arrive
 * @param answered whether a reply was predicted
 * @param arrived whether the probe did arrive
 */
record RemoteTrace(
        Optional<String> error,
        boolean isLate,
        String node,
        String name,
        List<Row> rows,
        Verdict arrives,
        Verdict answered,
        boolean arrived,
        ProbeLosses losses) {

    /**
     * A predicted step and what was observed there.
     *
     * @param probeSeen whether the probe was seen
     * @param replySeen whether the reply was seen
     * @param count how much the step's counter grew during the trace, if it has one
     */
    record Row(TraceStep step, boolean probeSeen, boolean replySeen, Optional<Count> count) {
        static Row of(TraceStep step, ObservedPath observed, Span span) {
            boolean isSeen = step.place().filter(observed::isSeen).isPresent();
            // A rule or device also counts the drops of other traffic.
            Optional<Count> count = span.at(step, isSeen);
            if (count.filter(Count::dropped).isPresent()) {
                long all = count.get().packets();
                count = Optional.of(
                        new Count(Math.min(all, observed.lostCopies().orElse(all)), true));
            }
            return new Row(
                    step, isSeen, step.place().filter(observed::isReplySeen).isPresent(), count);
        }
    }

    static RemoteTrace failed(String node, String why, boolean isLate) {
        return new RemoteTrace(
                Optional.of(why),
                isLate,
                node,
                "",
                List.of(),
                Verdict.UNKNOWN,
                Verdict.UNKNOWN,
                false,
                ProbeLosses.NONE);
    }

    /** Returns whether the node sent a result. */
    boolean hasResult() {
        return error.isEmpty();
    }
}
