package io.fastdp.diagnostics.doctor.reading;

import com.google.common.base.Throwables;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.fastdp.base.concurrent.Threads;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Enforces the time limit while one run of {@code fastdp doctor} reads the node's state. Each part of the state, such
 * as the devices or the firewall, is read on a thread of its own, and all reads share one deadline. If a read fails or
 * times out, that part is recorded as unknown rather than as absent or broken. Confined to one thread.
 */
public final class DoctorScan {
    /** The timeout of one part after the deadline, so that fast parts are still read. */
    private static final Duration MIN_TIMEOUT = Duration.ofMillis(50);

    /** The reason recorded for a part that timed out. */
    static final String TIMED_OUT = "timed out";

    private final DoctorTimeout timeout;
    private final Consumer<String> progress;
    private final long start = System.nanoTime();
    /** The names of the unknown parts, grouped by reason. */
    private final SetMultimap<String, String> unseen = LinkedHashMultimap.create();

    private boolean hasRequestTimedOut;

    public DoctorScan(DoctorTimeout timeout, Consumer<String> progress) {
        this.timeout = timeout;
        this.progress = progress;
    }

    /** Reads a part. If that fails or times out, records the reason and returns the fallback. */
    public <T> T read(String what, T fallback, Callable<T> work) {
        Future<T> task = start(what, work);
        try {
            return await(task);
        } catch (TimeoutException e) {
            task.cancel(true);
            markUnknown(what, TIMED_OUT);
        } catch (ExecutionException e) {
            String reason = e.getCause() == null ? null : e.getCause().getMessage();
            markUnknown(what, reason == null ? e.toString() : reason);
            hasRequestTimedOut |= Throwables.getCausalChain(e).stream()
                    .anyMatch(cause -> cause instanceof TimeoutException || cause instanceof SocketTimeoutException);
        }
        return fallback;
    }

    /** The time limit of one part. */
    public Duration partTimeout() {
        return timeout.part();
    }

    /** Starts reading a part in the background. */
    <T> Future<T> start(String what, Callable<T> work) {
        progress.accept(what);
        return Threads.submit("fastdp-doctor", work);
    }

    /**
     * Waits for a part, for callers that handle each failure differently. A timeout does not cancel the task. An interrupt counts
     * as a timeout, because it ends a scan whose requester has stopped waiting.
     */
    <T> T await(Future<T> task) throws TimeoutException, ExecutionException {
        long left = Math.min(timeout.part().toNanos(), remaining().toNanos());
        try {
            return task.get(Math.max(MIN_TIMEOUT.toNanos(), left), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TimeoutException("the scan was interrupted");
        }
    }

    /** Sleeps until the scan has lasted this long, so that counters have time to increase. */
    public void extendTo(Duration atLeast) {
        long left = Math.min(atLeast.toNanos(), timeout.scan().toNanos())
                - elapsed().toNanos();
        if (left <= 0) {
            return;
        }
        progress.accept("counters");
        try {
            TimeUnit.NANOSECONDS.sleep(left);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    public Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - start);
    }

    /** The time until the deadline, which is negative after it. */
    Duration remaining() {
        return timeout.scan().minus(elapsed());
    }

    /** Records that a part could not be read. */
    public void markUnknown(String what, String reason) {
        unseen.put(reason, what);
    }

    /** Whether any part timed out, or a request that it sent. */
    boolean hasTimedOut() {
        return hasRequestTimedOut || unseen.containsKey(TIMED_OUT);
    }

    /** Lists the unknown parts, one line per reason. */
    public List<String> unseen() {
        return unseen.asMap().entrySet().stream()
                .map(entry -> String.join(", ", entry.getValue()) + ": " + entry.getKey())
                .toList();
    }
}
