package io.fastdp.controller.kernel;

import com.google.common.util.concurrent.Uninterruptibles;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.device.BridgeException;
import io.fastdp.controller.kernel.ProgrammerCounters.Count;
import io.fastdp.netlink.NetlinkException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks that change or read the kernel, one at a time, on the thread {@code fastdp-kernel}. A task that fails is
 * logged and counted, and does not stop the others. Tasks are dropped once the scheduler has stopped. Thread-safe.
 */
public final class KernelScheduler {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);
    private static final Logger LOG = LoggerFactory.getLogger(KernelScheduler.class);

    private final ProgrammerCounters counters;
    private final OpenProblems problems;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Threads.named("fastdp-kernel"));

    private long queued;
    private volatile boolean repeats = true;

    /** Work that may fail in the kernel. */
    @FunctionalInterface
    public interface KernelWork {
        void run() throws Exception;
    }

    KernelScheduler(ProgrammerCounters counters, OpenProblems problems) {
        this.counters = counters;
        this.problems = problems;
    }

    /** Queues work behind all that is waiting. */
    public void run(String what, KernelWork work) {
        var _ = queue(what, work);
    }

    /** Like {@link #run}, and returns the task's sequence number for {@link #isLast}. */
    synchronized long queue(String what, KernelWork work) {
        Threads.executeOrDrop(thread, () -> guarded(what, work));
        return ++queued;
    }

    /** Whether no task has been queued since this one. Delayed and periodic tasks do not count. */
    synchronized boolean isLast(long task) {
        return task == queued;
    }

    /** Queues work after a delay, once. */
    public void later(Duration delay, String what, KernelWork work) {
        Threads.scheduleOrDrop(thread, delay, () -> guarded(what, work));
    }

    /**
     * Queues work repeatedly; the first run is at once. The later ones are at multiples of the interval, so that
     * the thread wakes up once for all periodic work. The pause between two runs is at least half an interval.
     */
    public void every(Duration interval, String what, KernelWork work) {
        repeat(0, interval.toNanos(), () -> watched(what, work));
    }

    private void repeat(long delay, long interval, Runnable work) {
        Runnable once = () -> {
            if (!repeats) {
                return;
            }
            work.run();
            long untilMultiple = interval - Math.floorMod(System.nanoTime(), interval);
            repeat(untilMultiple < interval / 2 ? untilMultiple + interval : untilMultiple, interval, work);
        };
        Threads.scheduleOrDrop(thread, Duration.ofNanos(delay), once);
    }

    /** Ends all periodic work, and waits for the run in progress. It would otherwise reopen what its owner has closed. */
    public void stopRepeating() {
        repeats = false;
        CountDownLatch idle = new CountDownLatch(1);
        run("the end of periodic work", idle::countDown);
        if (!thread.isShutdown() && !Uninterruptibles.awaitUninterruptibly(idle, STOP_TIMEOUT)) {
            LOG.debug("The agent stops although the kernel is still being programmed");
        }
    }

    /** Does the work at once, and keeps its failure as an open problem until it succeeds. On this thread. */
    void watched(String what, KernelWork work) {
        guarded(what, work)
                .ifPresentOrElse(
                        failure -> problems.report(
                                what,
                                ProblemCode.KERNEL_PROGRAMMING,
                                "Programming the kernel (" + what + ") failed: " + failure),
                        () -> problems.resolve(what));
    }

    /** Does the work at once; returns the reason if it failed. */
    Optional<String> guarded(String what, KernelWork work) {
        try {
            work.run();
            return Optional.empty();
        } catch (NetlinkException | BridgeException e) {
            counters.add(Count.FAILED, 1);
            LOG.warn("Programming the kernel ({}) failed: {}", what, e.getMessage());
            return Optional.of(String.valueOf(e.getMessage()));
        } catch (Exception e) {
            counters.add(Count.FAILED, 1);
            LOG.error("Programming the kernel ({}) failed", what, e);
            return Optional.of(e.getMessage() == null ? e.toString() : e.getMessage());
        }
    }

    /** Interrupts the current task, and drops those that are queued. Returns whether the thread has ended in time. */
    boolean stop() throws InterruptedException {
        thread.shutdownNow();
        return thread.awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
}
