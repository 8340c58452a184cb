package io.fastdp.guard;

import com.google.common.util.concurrent.Uninterruptibles;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.state.StateFile;
import io.fastdp.netlink.IoReason;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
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
    private final OpenProblems problems;
    private final Supplier<SavedOwners> current;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, Threads.named("fastdp-owners"));
    private @Nullable ScheduledFuture<?> pending;

    /** Confined to the store's thread. */
    private boolean failing;

    OwnerStore(StateFile file, OpenProblems problems, Supplier<SavedOwners> current) {
        this.file = file;
        this.problems = problems;
        this.current = current;
        thread.setKeepAliveTime(1, TimeUnit.SECONDS);
        thread.allowCoreThreadTimeOut(true);
    }

    /** Returns what the last agent saved. A damaged file is moved aside. */
    SavedOwners load() {
        Optional<byte[]> content = file.read();
        try {
            return content.isPresent() ? SavedOwners.decode(content.get()) : SavedOwners.NONE;
        } catch (IOException e) {
            file.reject(String.valueOf(e.getMessage()));
            return SavedOwners.NONE;
        }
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
        String path = file.path().toString();
        try {
            file.write(current.get().encode());
            problems.resolve(path);
            failing = false;
        } catch (IOException e) {
            String line = "Cannot write " + path + ": " + IoReason.of(e)
                    + "; after a restart, the source guard would not know all addresses";
            problems.report(path, ProblemCode.STATE_NOT_SAVED, line);
            if (!failing) {
                LOG.warn("{}", line);
            }
            failing = true;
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
        if (!Uninterruptibles.awaitTerminationUninterruptibly(thread, Duration.ofSeconds(1))) {
            thread.shutdownNow();
        }
    }
}
