package io.fastdp.base.retry;

import com.google.common.collect.Comparators;
import com.google.common.util.concurrent.Uninterruptibles;
import io.fastdp.base.concurrent.MonotonicTime;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.ProblemCode;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread that runs a task, and runs it again with exponential backoff whenever it ends. Each failure is counted, and is
 * logged unless it repeats the last one. An {@link IOException} is the host's refusal, which the owner's status explains.
 * Any other exception is also reported as a problem of the agent, until the task works again. Thread-safe.
 */
public final class SupervisedLoop {
    private static final Logger LOG = LoggerFactory.getLogger(SupervisedLoop.class);
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(200), Duration.ofSeconds(30));

    /** A task that runs for this long has recovered. */
    private static final Duration STABLE = Duration.ofSeconds(10);

    private final String name;
    private final String consequence;
    private final OpenProblems problems;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Semaphore changes = new Semaphore(0);
    private volatile Optional<Thread> thread = Optional.empty();

    // These are confined to the thread.
    private final Supplier<Duration> clock;
    private Duration startedAt = Duration.ZERO;
    private Duration delay = Duration.ZERO;
    private String lastError = "";

    /** Work that repeats for as long as {@link #nextRound} allows. */
    public interface Task {
        void run() throws Exception;
    }

    /**
     * Prepares the thread {@code fastdp-NAME}.
     *
     * @param consequence the clause with which the report of a failure begins
     */
    public SupervisedLoop(String name, String consequence, OpenProblems problems) {
        this(name, consequence, problems, MonotonicTime::now);
    }

    SupervisedLoop(String name, String consequence, OpenProblems problems, Supplier<Duration> clock) {
        this.name = name;
        this.consequence = consequence;
        this.problems = problems;
        this.clock = clock;
    }

    /** Starts the thread, which passes the description of each failure to {@code onFailure}. */
    public void start(Task task, Consumer<String> onFailure) {
        start(task, onFailure, BACKOFF::max);
    }

    /** Starts the thread, with a further limit for each delay of the backoff. */
    public void start(Task task, Consumer<String> onFailure, Supplier<Duration> maxDelay) {
        problems.countFailures(name, 0);
        thread = Optional.of(Threads.start("fastdp-" + name, () -> {
            do {
                attempt(task, onFailure);
                delay = BACKOFF.next(delay);
            } while (pause(Comparators.min(delay, maxDelay.get())));
        }));
    }

    private void attempt(Task task, Consumer<String> onFailure) {
        startedAt = clock.get();
        try {
            task.run();
            recovered();
        } catch (InterruptedException e) {
            stop();
        } catch (Exception e) {
            if (!isStopped()) {
                onFailure.accept(report(e));
            }
        }
    }

    private String report(Exception failure) {
        boolean isRefusal = failure instanceof IOException;
        String error = isRefusal ? String.valueOf(failure.getMessage()) : failure.toString();
        String line = consequence + "; retrying: " + error;
        if (!error.equals(lastError)) {
            LOG.warn("{}", line);
            LOG.debug("The cause of that failure", failure);
        }
        lastError = error;
        if (isRefusal) {
            problems.resolve(consequence);
        } else {
            problems.report(consequence, ProblemCode.TASK_FAILED, line);
        }
        problems.countFailures(name, 1);
        return error;
    }

    private void recovered() {
        lastError = "";
        problems.resolve(consequence);
    }

    /** The task calls this before each round of its work, and ends if the result is false. */
    public boolean nextRound() {
        changes.drainPermits();
        if (!delay.isZero() && clock.get().minus(startedAt).compareTo(STABLE) >= 0) {
            delay = Duration.ZERO;
            recovered();
        }
        return !isStopped();
    }

    /** Waits until {@link #wake} has been called in this round, and returns false if the timeout comes first. */
    public boolean awaitChange(Duration timeout) throws InterruptedException {
        return changes.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    public void wake() {
        if (changes.availablePermits() == 0) {
            changes.release();
        }
    }

    /** Waits for this long, or returns false as soon as the loop is stopped. */
    public boolean pause(Duration time) {
        return !Uninterruptibles.awaitUninterruptibly(stopped, time);
    }

    public boolean isStopped() {
        return stopped.getCount() == 0;
    }

    /** Ends the loop after the current round, without waiting for that. */
    public void stop() {
        stopped.countDown();
        wake();
    }

    /** Stops the loop, and interrupts the current round. */
    public void interrupt() {
        stop();
        thread.ifPresent(Thread::interrupt);
    }

    /** Stops the loop, and returns whether the thread has ended within the timeout. */
    public boolean stopAndJoin(Duration timeout) {
        stop();
        thread.ifPresent(it -> Uninterruptibles.joinUninterruptibly(it, timeout));
        return thread.filter(Thread::isAlive).isEmpty();
    }
}
