package io.fastdp.base.concurrent;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Blocks on a future and reports any failure as the caller's own exception type. After an interrupt, the thread's
 * interrupt flag is set again.
 */
public final class Futures {
    private Futures() {}

    /** Why a wait ended without a result. */
    public enum Reason {
        FAILED,
        TIMED_OUT,
        INTERRUPTED
    }

    /**
     * A wait that ended without a result.
     *
     * @param cause what the task threw, or the {@code TimeoutException} or {@code InterruptedException} of the wait
     */
    public record Failure(Reason reason, Throwable cause) {
        /** Converts to an exception with the task's own message, or with one of the given messages. */
        public IOException toIoException(String timedOut, String interrupted) {
            String message = switch (reason) {
                case FAILED -> String.valueOf(cause.getMessage());
                case TIMED_OUT -> timedOut;
                case INTERRUPTED -> interrupted;
            };
            return new IOException(message, cause);
        }
    }

    /** Waits without a timeout. */
    public static <T, X extends Exception> T await(Future<T> future, Function<Failure, X> onFailure) throws X {
        return await(future, Duration.ofNanos(Long.MAX_VALUE), onFailure);
    }

    /** Waits up to the timeout. The task keeps running after a timeout or an interrupt. */
    public static <T, X extends Exception> T await(Future<T> future, Duration timeout, Function<Failure, X> onFailure)
            throws X {
        try {
            return future.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw onFailure.apply(new Failure(Reason.FAILED, cause(e)));
        } catch (TimeoutException e) {
            throw onFailure.apply(new Failure(Reason.TIMED_OUT, e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw onFailure.apply(new Failure(Reason.INTERRUPTED, e));
        }
    }

    /** Waits up to the timeout, and cancels the task after a timeout or an interrupt. */
    public static <T, X extends Exception> T awaitOrCancel(
            Future<T> future, Duration timeout, Function<Failure, X> onFailure) throws X {
        return await(future, timeout, failure -> {
            if (failure.reason() != Reason.FAILED) {
                future.cancel(true);
            }
            return onFailure.apply(failure);
        });
    }

    /** Returns what a task threw, without the {@code CompletionException} or {@code ExecutionException} around it. */
    public static Throwable cause(Throwable failure) {
        boolean isWrapper = failure instanceof CompletionException || failure instanceof ExecutionException;
        return isWrapper && failure.getCause() != null ? failure.getCause() : failure;
    }

    /** Returns the message of the failure's {@link #cause}, or its type if it has no message. */
    public static String message(Throwable failure) {
        Throwable cause = cause(failure);
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }
}
