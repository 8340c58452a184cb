package io.fastdp.base.retry;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The loop of a thread that reads a socket until it is closed. A failure is retried with exponential backoff, and is
 * logged once for as long as it lasts.
 */
public final class ReceiveLoop {
    /** The pause after the first failure. */
    public static final Duration FIRST_DELAY = Duration.ofMillis(100);

    private static final Backoff BACKOFF = new Backoff(FIRST_DELAY, Duration.ofSeconds(1));
    private static final Logger LOG = LoggerFactory.getLogger(ReceiveLoop.class);

    private ReceiveLoop() {}

    /** One iteration of the loop. */
    public interface Step {
        /**
         * Waits for input and handles it.
         *
         * @throws IOException if the socket fails. The step handles the failure of a single frame or connection itself,
         *     since a pause would delay all others.
         */
        void receive() throws IOException;
    }

    /**
     * Repeats a step until the socket is closed or the thread is interrupted.
     *
     * @param activity the subject of the log line, such as "Reading upcalls"
     * @param closed the exception with which the step reports that the socket was closed
     */
    public static void run(String activity, Class<? extends IOException> closed, Step step) {
        run(
                closed,
                step,
                error -> LOG.warn("{} failed; retrying: {}", activity, error),
                delay -> LockSupport.parkNanos(delay.toNanos()));
    }

    static void run(Class<? extends IOException> closed, Step step, Consumer<String> log, Consumer<Duration> pause) {
        Duration delay = Duration.ZERO;
        while (!Thread.currentThread().isInterrupted()) {
            try {
                step.receive();
                delay = Duration.ZERO;
            } catch (IOException | RuntimeException e) {
                if (closed.isInstance(e)) {
                    return;
                }
                if (delay.isZero()) {
                    log.accept(e instanceof IOException ? String.valueOf(e.getMessage()) : e.toString());
                }
                delay = BACKOFF.next(delay);
                pause.accept(delay);
            }
        }
    }
}
