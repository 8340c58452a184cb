package io.fastdp.base.file;

import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.log.OpenProblems;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a {@link StateFile} shortly after its content has changed, and retries after a failure. Thread-safe; it writes on
 * a thread of its own, so that no caller waits for the disk.
 */
public final class DeferredWriter implements Closeable {
    private static final Duration RETRY = Duration.ofSeconds(10);
    private static final Logger LOG = LoggerFactory.getLogger(DeferredWriter.class);

    private final StateFile file;
    private final String consequence;
    private final Supplier<byte[][]> current;
    private final ScheduledThreadPoolExecutor thread;
    private @Nullable ScheduledFuture<?> pending;

    /** Confined to the writer's thread. */
    private final SaveFailures failures;

    /**
     * Creates a writer, which writes nothing until it is asked to.
     *
     * @param consequence what an operator must expect while the file cannot be written
     * @param current supplies the content in parts, on the writer's thread
     */
    public DeferredWriter(
            StateFile file, String threadName, OpenProblems problems, String consequence, Supplier<byte[][]> current) {
        this.thread = new ScheduledThreadPoolExecutor(1, Threads.named(threadName));
        this.consequence = consequence;
        this.file = file;
        this.failures = new SaveFailures(file, problems);
        this.current = current;
        thread.setKeepAliveTime(1, TimeUnit.SECONDS);
        thread.allowCoreThreadTimeOut(true);
    }

    /** Saves the state after this delay, or with an earlier write that is pending. */
    public synchronized void saveWithin(Duration delay) {
        if (thread.isShutdown()) {
            return;
        }
        if (pending == null || (pending.getDelay(TimeUnit.MILLISECONDS) > delay.toMillis() && pending.cancel(false))) {
            pending = thread.schedule(this::write, delay.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void write() {
        synchronized (this) {
            pending = null;
        }
        try {
            file.write(current.get());
            failures.clear();
        } catch (IOException e) {
            String line = failures.add(e, consequence);
            if (failures.count() == 1) {
                LOG.warn("{}", line);
            }
            saveWithin(RETRY);
        }
    }

    /** Writes a pending change, and waits up to {@link StateFile#SHUTDOWN_TIMEOUT} for that. */
    @Override
    public void close() {
        close(StateFile.SHUTDOWN_TIMEOUT);
    }

    void close(Duration timeout) {
        synchronized (this) {
            if (pending != null) {
                saveWithin(Duration.ZERO);
            }
            thread.shutdown();
        }
        Threads.finish(thread, timeout);
    }
}
