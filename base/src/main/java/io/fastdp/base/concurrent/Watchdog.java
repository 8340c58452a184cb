package io.fastdp.base.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs an action after a timeout unless it is closed first. It puts a timeout on blocking I/O, by closing the socket or
 * killing the process. The action runs on the JDK's shared timer thread and must not block. Thread-safe.
 */
public final class Watchdog implements AutoCloseable {
    private final CompletableFuture<Boolean> expired = new CompletableFuture<>();

    private Watchdog() {}

    public static Watchdog start(Duration timeout, Runnable action) {
        Watchdog watchdog = new Watchdog();
        var _ = watchdog.expired.thenAccept(isExpired -> {
            if (isExpired) {
                action.run();
            }
        });
        var unusedTimer = watchdog.expired.completeOnTimeout(true, timeout.toNanos(), TimeUnit.NANOSECONDS);
        return watchdog;
    }

    /** Returns a watchdog that never expires. */
    public static Watchdog disabled() {
        return new Watchdog();
    }

    /** Whether the timeout has passed. It is true by the time the action starts. */
    public boolean isExpired() {
        return expired.getNow(false);
    }

    @Override
    public void close() {
        expired.complete(false);
    }
}
