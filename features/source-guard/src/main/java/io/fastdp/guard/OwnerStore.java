package io.fastdp.guard;

import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.controller.state.SaveFailures;
import io.fastdp.controller.state.StateFile;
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
 * Saves the owners of addresses for the next agent. Thread-safe; it writes on the thread {@code fastdp-owners}, so that no
 * attachment waits for the disk.
 */
final class OwnerStore implements Closeable {
    /** The next agent can recover only the first address of an attachment that was not saved. */
    static final Duration SOON = Duration.ofMillis(100);

    private static final Duration RETRY = Duration.ofSeconds(10);
    private static final Logger LOG = LoggerFactory.getLogger(OwnerStore.class);

    private final StateFile file;
    private final Supplier<SavedOwners> current;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, Threads.named("fastdp-owners"));
    private @Nullable ScheduledFuture<?> pending;

    /** Confined to the store's thread. */
    private final SaveFailures failures;

    OwnerStore(StateFile file, OpenProblems problems, Supplier<SavedOwners> current) {
        this.file = file;
        this.failures = new SaveFailures(file, problems);
        this.current = current;
        thread.setKeepAliveTime(1, TimeUnit.SECONDS);
        thread.allowCoreThreadTimeOut(true);
    }

    /** Returns what the last agent saved. A damaged file is moved aside. */
    SavedOwners load() {
        return file.read(SavedOwners::decode).orElse(SavedOwners.NONE);
    }

    /** Saves the state after this delay, or with an earlier write that is pending. */
    synchronized void saveWithin(Duration delay) {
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
            file.write(current.get().encode());
            failures.clear();
        } catch (IOException e) {
            String line = failures.add(e, "after a restart, the source guard would not know all addresses");
            if (failures.count() == 1) {
                LOG.warn("{}", line);
            }
            saveWithin(RETRY);
        }
    }

    /** Writes a pending change, and waits up to a second for that. */
    @Override
    public void close() {
        synchronized (this) {
            if (pending != null) {
                saveWithin(Duration.ZERO);
            }
            thread.shutdown();
        }
        Threads.finish(thread, Duration.ofSeconds(1));
    }
}
