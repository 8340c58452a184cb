package io.fastdp.diagnostics.trace;

import io.fastdp.diagnostics.trace.CapturePoint.Site;
import io.fastdp.diagnostics.trace.TraceStep.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Collects the steps of a {@link PredictedPath} on one node. Each boolean method returns whether the packet continues.
 * Not thread-safe.
 */
final class PathBuilder {
    private final Site here;
    private final List<TraceStep> steps = new ArrayList<>();
    private Verdict beyond = Verdict.PASSES;
    private boolean isReplyLost;

    /** @param here the site that the node represents */
    PathBuilder(Site here) {
        this.here = here;
    }

    /** Returns the capture point at one of the node's own devices. */
    CapturePoint place(String device, boolean outgoing) {
        return new CapturePoint(here, device, outgoing);
    }

    void add(TraceStep step) {
        steps.add(step);
    }

    /** Adds a device of the node. */
    void pass(String device, boolean outgoing, String what) {
        pass(here, device, outgoing, what);
    }

    void pass(Site site, String device, boolean outgoing, String what) {
        steps.add(TraceStep.at(new CapturePoint(site, device, outgoing), what));
    }

    boolean stop(String name, String what, String toDo) {
        return stop(TraceStep.end(name, what, toDo));
    }

    boolean stop(TraceStep end) {
        steps.add(end);
        return false;
    }

    /** Records a refusal, if any. The packet continues unless the refusal is certain. */
    boolean passes(Optional<TraceStep> refusal) {
        refusal.ifPresent(steps::add);
        boolean isSure = refusal.filter(step -> step.verdict() == Verdict.STOPS).isPresent();
        if (refusal.isPresent() && !isSure) {
            makeUncertain();
        }
        return !isSure;
    }

    /** Records that this node cannot tell whether the packet arrives. */
    void makeUncertain() {
        beyond = Verdict.UNKNOWN;
    }

    /** Records the step at which the reply is dropped, if any. */
    void loseReply(Optional<TraceStep> end) {
        end.ifPresent(steps::add);
        isReplyLost |= end.isPresent();
    }

    /**
     * Returns the path.
     *
     * @param continues whether the packet has passed the last step
     * @param expectsReply whether the destination is bound to reply
     */
    PredictedPath build(boolean continues, boolean expectsReply) {
        Verdict arrives = continues ? beyond : Verdict.STOPS;
        Verdict answered =
                !continues ? Verdict.STOPS : !expectsReply ? Verdict.UNKNOWN : isReplyLost ? Verdict.STOPS : arrives;
        return new PredictedPath(steps, arrives, answered);
    }
}
