package io.fastdp.kubernetes.testing;

import java.time.Duration;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A single-threaded scheduler whose delays are a thousand times shorter than requested. Thread-safe. */
public final class AcceleratedScheduler extends ScheduledThreadPoolExecutor {
    private static final int SPEED = 1000;

    private Duration passed = Duration.ZERO;

    /** A thread that ends with the program. */
    public AcceleratedScheduler() {
        super(1, task -> {
            Thread thread = new Thread(task, "quick timer");
            thread.setDaemon(true);
            return thread;
        });
        setRemoveOnCancelPolicy(true);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return super.schedule(
                () -> {
                    pass(Duration.of(delay, unit.toChronoUnit()));
                    task.run();
                },
                unit.toNanos(delay) / SPEED,
                TimeUnit.NANOSECONDS);
    }

    private synchronized void pass(Duration time) {
        passed = passed.plus(time);
    }

    /** How long the thread has waited, in its own time. */
    public synchronized Duration passed() {
        return passed;
    }
}
