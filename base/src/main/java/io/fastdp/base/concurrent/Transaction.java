package io.fastdp.base.concurrent;

import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An asynchronous multi-step operation with rollback, such as allocating an address and then attaching a container. If
 * a step fails or the caller cancels, the completed steps are undone in reverse order. Thread-safe.
 *
 * @param <T> the type of the result
 */
public final class Transaction<T> {
    private static final Logger LOG = LoggerFactory.getLogger(Transaction.class);

    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private final Deque<Supplier<CompletionStage<?>>> rollbackActions = new ConcurrentLinkedDeque<>();

    private volatile Supplier<String> step = () -> "its first step";

    public Transaction() {}

    /** Records what the next step waits for, as a noun phrase for the message of a timeout. */
    public void nowWaitingFor(Supplier<String> what) {
        step = what;
    }

    public String waitingFor() {
        return step.get();
    }

    /** Follows a step that needs no rollback, but fails when the caller gives up, so that the rollback need not wait for it. */
    public <S> CompletionStage<S> whileAwaited(CompletionStage<S> stage) {
        CompletableFuture<S> copy = stage.toCompletableFuture().copy();
        var _ = result.whenComplete((value, failure) -> copy.cancel(false));
        return copy;
    }

    /** Returns the result. A caller that stops waiting cancels this future. */
    public CompletableFuture<T> result() {
        return result;
    }

    /** Completes after the commit or the rollback, which may be later than the caller's cancellation. */
    public CompletionStage<Void> finished() {
        return finished;
    }

    /** Whether the caller is still waiting for the result. */
    public boolean isAwaited() {
        return !result.isDone();
    }

    /** Registers the rollback action of a completed step. */
    public void onRollback(Supplier<CompletionStage<?>> action) {
        rollbackActions.push(action);
    }

    /** Commits when the last step succeeds, or rolls back if it fails or the caller has cancelled. */
    public Transaction<T> commitAfter(CompletionStage<T> last) {
        var _ = last.handle((value, failure) -> {
            if (failure == null && result.complete(value)) {
                finished.complete(null);
            } else {
                undo(
                        failure == null
                                ? new IllegalStateException("the caller cancelled the request")
                                : Futures.cause(failure));
            }
            return null;
        });
        return this;
    }

    /** The rollback stops at the first step that cannot be undone: an interface that remains needs its address. */
    private void undo(Throwable reason) {
        CompletionStage<?> undone = CompletableFuture.completedFuture(null);
        for (Supplier<CompletionStage<?>> each : rollbackActions) {
            undone = undone.thenCompose(before -> each.get());
        }
        var _ = undone.handle((all, rollbackFailure) -> {
            if (rollbackFailure != null) {
                LOG.warn(
                        "{}; the rollback failed too: {}",
                        reason.getMessage(),
                        Futures.cause(rollbackFailure).getMessage());
            }
            result.completeExceptionally(reason);
            finished.complete(null);
            return null;
        });
    }
}
