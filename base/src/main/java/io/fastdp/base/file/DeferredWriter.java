package io.fastdp.base.file;

import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.retry.Backoff;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a snapshot shortly after the state has changed, and retries after a failure. Thread-safe; it writes on a thread
 * of its own, so that no caller waits for the disk.
 */
public final class DeferredWriter implements Closeable {
    /**
     * How long a stopping agent waits for the last write of a file. A sync can take more than a second on a busy node. If
     * the disk hangs, the waits for all files must together stay below the 30 seconds after which a kubelet kills the agent.
     */
    public static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(3);

    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(10), Duration.ofSeconds(10));
    private static final Logger LOG = LoggerFactory.getLogger(DeferredWriter.class);

    private final ScheduledExecutorService thread;
    private final Backoff backoff;
    private final BooleanSupplier write;

    // The following fields are guarded by this.
    private @Nullable ScheduledFuture<?> pending;
    private boolean isRetryPending;
    private int failures;

    /** Writes the current state. */
    public interface Write {
        void run() throws IOException;
    }

    /**
     * Creates a writer for a {@link StateFile}. A failure is logged once, and shown as a problem until a retry succeeds.
     *
     * @param consequence what an operator must expect while the file cannot be written
     * @param current supplies the content in parts, on the writer's thread
     */
    public DeferredWriter(
            StateFile file, String threadName, OpenProblems problems, String consequence, Supplier<byte[][]> current) {
        this(thread(threadName), BACKOFF, writing(file, problems, consequence, () -> file.write(current.get())));
    }

    /**
     * Creates a writer for a caller that has a file format or messages of its own.
     *
     * @param thread is shut down with the writer; see {@link #thread}
     * @param write writes the current state on that thread, and returns whether that has succeeded
     */
    public DeferredWriter(ScheduledExecutorService thread, Backoff backoff, BooleanSupplier write) {
        this.thread = thread;
        this.backoff = backoff;
        this.write = write;
    }

    /** Creates a writer for a {@link StateFile} that the caller writes itself, on the writer's thread. */
    public static DeferredWriter of(
            StateFile file, String threadName, OpenProblems problems, String consequence, Write write) {
        return new DeferredWriter(thread(threadName), BACKOFF, writing(file, problems, consequence, write));
    }

    /** Returns an executor with one thread, which exists only while there is work. */
    public static ScheduledExecutorService thread(String name) {
        ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1, Threads.named(name));
        thread.setKeepAliveTime(1, TimeUnit.SECONDS);
        thread.allowCoreThreadTimeOut(true);
        return thread;
    }

    private static BooleanSupplier writing(StateFile file, OpenProblems problems, String consequence, Write write) {
        SaveFailures failures = new SaveFailures(file, problems);
        return () -> {
            try {
                write.run();
                failures.clear();
                return true;
            } catch (IOException e) {
                String line = failures.add(e, consequence);
                if (failures.count() == 1) {
                    LOG.warn("{}", line);
                }
                return false;
            }
        };
    }

    /** Saves the state after this delay, or with an earlier write that is pending. After a failure, the retry saves it. */
    public synchronized void saveWithin(Duration delay) {
        if (pending == null || (!isRetryPending && pending.getDelay(TimeUnit.MILLISECONDS) > delay.toMillis())) {
            schedule(delay);
        }
    }

    private synchronized void schedule(Duration delay) {
        if (thread.isShutdown()) {
            return;
        }
        if (pending != null) {
            pending.cancel(false);
        }
        pending = thread.schedule(this::attempt, delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void attempt() {
        synchronized (this) {
            pending = null;
            isRetryPending = false;
        }
        boolean hasSucceeded = write.getAsBoolean();
        synchronized (this) {
            if (hasSucceeded) {
                failures = 0;
            } else {
                isRetryPending = true;
                schedule(backoff.delay(failures++));
            }
        }
    }

    /** Writes a pending change, and waits up to {@link #SHUTDOWN_TIMEOUT} for that. */
    @Override
    public void close() {
        close(SHUTDOWN_TIMEOUT);
    }

    /** Writes a pending change, and interrupts the write after the timeout. */
    public void close(Duration timeout) {
        synchronized (this) {
            if (pending != null) {
                schedule(Duration.ZERO);
            }
            thread.shutdown();
        }
        Threads.finish(thread, timeout);
    }
}
