package io.fastdp.cni;

import io.fastdp.base.concurrent.Futures;
import io.fastdp.base.concurrent.Transaction;
import io.fastdp.base.concurrent.Watchdog;
import io.fastdp.cni.CniException.Code;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.device.BridgeException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * Waits with a timeout for the agent's asynchronous operations during a CNI call, and converts their failures to CNI
 * errors.
 */
final class CniFutures {
    /** Shorter than the timeouts of container runtimes, so that they receive the error message. */
    static final Duration TIMEOUT = Duration.ofSeconds(25);

    private CniFutures() {}

    static <T> T await(CompletionStage<T> stage) throws CniException {
        return Futures.await(
                stage.toCompletableFuture(),
                TIMEOUT,
                failure -> failure.reason() == Futures.Reason.INTERRUPTED
                        ? shuttingDown(failure.cause())
                        : toCniException(failure.cause()));
    }

    private static CniException shuttingDown(Throwable cause) {
        return new CniException(Code.TRY_AGAIN_LATER, "the agent is shutting down; try again later", cause);
    }

    /** Cancels a transaction after a time, with an error that says what it was waiting for. */
    static <T> CompletableFuture<T> limit(Transaction<T> transaction, Duration time) {
        CompletableFuture<T> result = transaction.result();
        Watchdog timer = Watchdog.start(
                time,
                () -> result.completeExceptionally(
                        new TimeoutException("timed out waiting for " + transaction.waitingFor())));
        return result.whenComplete((value, failure) -> timer.close());
    }

    /** Converts a failure to the error that is reported to the runtime. */
    static CniException toCniException(Throwable failure) {
        Throwable cause = Futures.cause(failure);
        if (cause instanceof CniException known) {
            return known;
        }
        if (cause instanceof AttachmentService.UnassignedException unassigned) {
            return new CniException(
                    Code.OTHER,
                    (unassigned.wanted().isEmpty()
                                    ? "unable to allocate IP address: "
                                    : "unable to assign " + unassigned.wanted() + ": ")
                            + cause.getMessage(),
                    cause);
        }
        if (cause instanceof RejectedExecutionException) {
            return shuttingDown(cause);
        }
        if (cause instanceof TimeoutException) {
            String text = cause.getMessage() == null
                    ? "timed out after " + TIMEOUT.toSeconds() + " s, because the agent is busy; see 'fastdp doctor'"
                    : cause.getMessage();
            return new CniException(Code.TRY_AGAIN_LATER, text, cause);
        }
        Code code = cause instanceof BridgeException.NoNamespace ? Code.INVALID_NAMESPACE : Code.OTHER;
        return new CniException(code, String.valueOf(cause.getMessage()), cause);
    }
}
