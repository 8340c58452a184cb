package io.fastdp.policy.enforcement;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The queue of newly attached containers that must not start until their network policies are enforced. Confined to one
 * thread.
 */
final class PodAdmissionQueue {
    private final Supplier<Duration> clock;
    private final List<Waiting> waiting = new ArrayList<>();

    /** Requests that wait for all earlier changes, on behalf of a pod that starts on any node. */
    private final List<CompletableFuture<Void>> barriers = new ArrayList<>();

    private record Waiting(int port, Duration since, CompletableFuture<Void> answer) {}

    /** Decides whether one container may start. */
    interface Gate {
        /**
         * Whether the container may start now.
         *
         * @param port its bridge port
         * @throws IOException the container must not start; the message is for the operator
         */
        boolean mayStart(int port, Duration waited) throws IOException;

        /** Whether the kernel enforces all changes so far. */
        boolean isCurrent();
    }

    PodAdmissionQueue(Supplier<Duration> clock) {
        this.clock = clock;
    }

    /** @param answer completed with the decision; the caller may have timed out by then */
    void add(int port, CompletableFuture<Void> answer) {
        waiting.add(new Waiting(port, clock.get(), answer));
    }

    /** @param answer completed when the kernel enforces all changes so far; the caller may have timed out by then */
    void addBarrier(CompletableFuture<Void> answer) {
        barriers.add(answer);
    }

    void process(Gate judge) {
        if (judge.isCurrent()) {
            barriers.forEach(each -> each.complete(null));
        }
        barriers.removeIf(CompletableFuture::isDone);
        waiting.removeIf(each -> isSettled(each, judge));
    }

    private boolean isSettled(Waiting one, Gate judge) {
        try {
            Duration waited = clock.get().minus(one.since());
            if (!one.answer().isDone() && !judge.mayStart(one.port(), waited)) {
                return false;
            }
            one.answer().complete(null);
        } catch (IOException e) {
            one.answer().completeExceptionally(e);
        }
        return true;
    }

    boolean isEmpty() {
        return waiting.isEmpty() && barriers.isEmpty();
    }

    /** The number of this node's containers that wait. */
    int count() {
        return waiting.size();
    }
}
