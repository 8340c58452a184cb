package io.fastdp.base.concurrent;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates the agent's named threads and thread pools. All are daemon threads. */
public final class Threads {
    private static final int IDLE_SECONDS = 5;

    private Threads() {}

    /** Creates a thread without starting it. */
    public static Thread of(String name, Runnable task) {
        return Thread.ofPlatform().name(name).daemon().unstarted(task);
    }

    /** Starts a thread. */
    public static Thread start(String name, Runnable task) {
        Thread thread = of(name, task);
        thread.start();
        return thread;
    }

    /** Computes a result on a new thread. */
    public static <T> Future<T> submit(String name, Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        start(name, task);
        return task;
    }

    /** Lets an executor run its remaining tasks, and interrupts it after the timeout. */
    public static void finish(ExecutorService executor, Duration timeout) {
        executor.shutdown();
        try {
            if (!executor.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                executor.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Queues a task, or drops it if the executor has shut down. */
    public static void executeOrDrop(Executor executor, Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException ended) {
            return;
        }
    }

    /** Queues a task after a delay, or drops it if the executor has shut down. */
    public static void scheduleOrDrop(ScheduledExecutorService executor, Duration delay, Runnable task) {
        executeOrDrop(
                delayed -> {
                    var _ = executor.schedule(delayed, delay.toNanos(), TimeUnit.NANOSECONDS);
                },
                task);
    }

    /** Returns a factory whose threads all have the given name. */
    public static ThreadFactory named(String name) {
        return task -> of(name, task);
    }

    /**
     * Creates a bounded pool whose threads exit when they are idle.
     *
     * @param queueCapacity how many tasks may be queued; further ones are rejected
     */
    public static ExecutorService pool(String name, int maxThreads, int queueCapacity) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                maxThreads,
                maxThreads,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(queueCapacity),
                named(name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Removes a shutdown hook. Returns false if it was not registered, or if the JVM is already shutting down. */
    public static boolean removeShutdownHook(Thread hook) {
        try {
            return Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            return false;
        }
    }
}
