package io.fastdp.ipam.service;

import io.fastdp.ipam.AllocatorChange;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorLogic;
import io.fastdp.ipam.AllocatorReply;
import io.fastdp.ipam.AllocatorSnapshot;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.service.BatchProcessor.Job;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.gossip.Gossiper;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the IP address allocator on its own thread, with a queue of client requests, peer messages and timer ticks. All
 * queued jobs are handled as one batch with one disk write, so many concurrent clients cost little more than one.
 *
 * <p>Thread-safe; only {@link #start} and {@link #close} block.
 */
public final class AllocatorService implements AddressControl, AutoCloseable {
    /** Interval of the allocator's clock ticks. */
    public static final Duration TICK = Duration.ofSeconds(5);

    /** The maximum number of jobs in one batch, which bounds how long the first of them waits. */
    private static final int MAX_BATCH_SIZE = 256;

    /** An absent peer delays the first address after a start by this long. */
    private static final Duration COMPARISON_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration STATUS_DELAY = Duration.ofMillis(20);
    /** Refreshing the status may take at most one part in this many of the thread's time. */
    private static final int STATUS_SHARE = 10;

    private static final Logger LOG = LoggerFactory.getLogger(AllocatorService.class);

    private final BlockingQueue<Job> queue = new LinkedBlockingQueue<>();
    private final BatchProcessor.Callers callers = new BatchProcessor.Callers();
    private final ClockSkewDetector clocks;
    private final AllocationGossip gossip;
    private final Store store;
    private final BatchProcessor work;
    private final Thread thread = new Thread(this::run, "fastdp-ipam");
    private volatile AllocatorStatus status;
    private final List<Consumer<AllocatorStatus>> listeners = new CopyOnWriteArrayList<>();
    private volatile boolean closed;
    private boolean statusIsOld;
    private long statusCost;
    private long statusAt;
    private long nextTick;

    private AllocatorService(
            AllocatorLogic logic, Store store, Function<Gossiper, GossipChannel> mesh, InstantSource clock) {
        this.store = store;
        this.clocks = new ClockSkewDetector(clock);
        this.status = logic.status();
        this.gossip = new AllocationGossip(queue::add, clocks);
        GossipChannel channel = mesh.apply(gossip);
        this.work =
                new BatchProcessor(logic, store, new BatchProcessor.Outgoing(gossip, channel, callers), callers, clock);
        thread.setDaemon(true);
    }

    /**
     * Creates the service without starting its thread.
     *
     * @param allocator owned by the service from here on
     * @param store owned by the service from here on
     * @param mesh opens the allocation channel for its owner
     * @param clock the time of day
     */
    public static AllocatorService of(
            AllocatorLogic allocator,
            Store store,
            BiFunction<String, Gossiper, GossipChannel> mesh,
            InstantSource clock) {
        return new AllocatorService(allocator, store, owner -> mesh.apply(AllocationGossip.CHANNEL, owner), clock);
    }

    /** Handles the first event on the caller's thread, so that {@link #status} shows the saved state, and then starts the thread. */
    public void start(AllocatorEvent.Start first) {
        processBatch(List.of(Job.ours(first)));
        nextTick = System.nanoTime() + TICK.toNanos();
        thread.start();
    }

    /** Queues an event for the allocator. Requests use {@link #ask}, which returns their reply. */
    public void post(AllocatorEvent event) {
        queue.add(Job.ours(event));
    }

    /**
     * Assigns no further address until the saved ring has been compared with those of other peers, or {@link
     * #COMPARISON_TIMEOUT} has passed. Call this once, just before the mesh starts.
     *
     * @param hasTargets whether the operator has named peers, which may have joined after the ring was saved
     */
    public void compareRing(PeerName self, boolean hasTargets) {
        List<AllocatorStatus.Entry> ring = status.entries();
        int owners = (int) ring.stream()
                .map(AllocatorStatus.Entry::peer)
                .filter(peer -> !peer.equals(self) && !peer.isUnknown())
                .distinct()
                .count();
        if (!ring.isEmpty() && (owners > 0 || hasTargets)) {
            RingComparison comparison = gossip.beginComparison(Math.max(owners, 1));
            CompletableFuture.delayedExecutor(COMPARISON_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(comparison::end);
        }
    }

    /** Saves the addresses to connect to after a restart, within seconds. */
    public void saveTargets(List<String> targets) {
        work.saveTargets(List.copyOf(targets));
    }

    /** A warning for the operator if a peer's clock differs. */
    public Optional<String> clockSkewWarning() {
        return clocks.trouble();
    }

    /** Whether a fault has stopped address allocation until the agent restarts. */
    public boolean isBroken() {
        return work.isBroken();
    }

    @Override
    public CompletableFuture<AllocatorReply> ask(LongFunction<AllocatorEvent.Request> request) {
        long number = callers.number();
        CompletableFuture<AllocatorReply> answer = callers.expect(number);
        queue.add(Job.ours(request.apply(number)));
        if (closed) {
            callers.answer(number, new AllocatorReply.Cancelled());
        }
        var _ = answer.whenComplete((reply, failure) -> {
            if (answer.isCancelled()) {
                withdraw(number);
            }
        });
        return answer;
    }

    @Override
    public void withdraw(long request) {
        queue.add(Job.ours(new AllocatorEvent.CallerGone(request)));
    }

    @Override
    public AllocatorStatus status() {
        return status;
    }

    /**
     * Passes the current status to a listener at once, and each later one before {@link #status} returns it.
     *
     * @param next is called on the allocator's thread, too, and must not block
     */
    public void listen(Consumer<AllocatorStatus> next) {
        listeners.add(next);
        next.accept(status);
    }

    private void run() {
        try {
            while (!closed) {
                processBatch(next());
            }
        } catch (InterruptedException e) {
            LOG.warn("the allocator's thread was interrupted; IP allocation has stopped");
        }
    }

    /** Waits for the next jobs; returns none if only the status is due. */
    private List<Job> next() throws InterruptedException {
        long wait = nextTick - System.nanoTime();
        Job first = queue.poll(statusIsOld ? Math.min(wait, STATUS_DELAY.toNanos()) : wait, TimeUnit.NANOSECONDS);
        List<Job> jobs = new ArrayList<>();
        if (first != null) {
            jobs.add(first);
            queue.drainTo(jobs, MAX_BATCH_SIZE - 1);
        }
        if (System.nanoTime() - nextTick >= 0) {
            nextTick = System.nanoTime() + TICK.toNanos();
            jobs.add(Job.ours(new AllocatorEvent.Tick()));
        }
        return jobs;
    }

    private void processBatch(List<Job> jobs) {
        guarded("processing allocator events", () -> work.processBatch(jobs));
        jobs.stream().filter(Job::isGossip).forEach(job -> gossip.taken());
        statusIsOld |= !jobs.isEmpty();
        if (statusIsOld) {
            guarded("refreshing the allocator's status", this::renewStatus);
        }
    }

    /** Keeps the thread alive when one batch fails. */
    private static void guarded(String what, Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | AssertionError e) {
            LOG.error("{} has failed", what, e);
        }
    }

    private void renewStatus() {
        long begin = System.nanoTime();
        // The first status is slow only because it loads classes. It must not delay reporting that there is a ring.
        if (!status.entries().isEmpty() && begin - statusAt < STATUS_SHARE * statusCost) {
            return;
        }
        statusIsOld = false;
        AllocatorStatus next = work.status();
        listeners.forEach(each -> each.accept(next));
        status = next;
        statusAt = System.nanoTime();
        statusCost = statusAt - begin;
    }

    /** Stops the thread after its current batch, and answers pending requests with {@code Cancelled}. Idempotent. */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        // The thread is not interrupted, because that would close the file during a write.
        queue.add(Job.ours(new AllocatorEvent.Tick()));
        try {
            thread.join(CLOSE_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        callers.answerAll(new AllocatorReply.Cancelled());
        store.close();
    }

    /** Keeps the allocator's state on disk. Used by the allocator's thread only. */
    public interface Store extends AutoCloseable {
        /**
         * Saves all of these changes or none, and returns when they survive the end of this process; also a loss of
         * power, if peers rely on them. Saving a change twice is harmless, so the caller repeats a failed call.
         *
         * @param all the whole state after the changes; requested occasionally
         * @throws IOException the changes may be lost; the message names the file and the kernel's error
         */
        void save(Collection<AllocatorChange> changes, Supplier<AllocatorSnapshot> all) throws IOException;

        /**
         * Saves the addresses to connect to after a restart.
         *
         * @param all as for {@link #save}
         * @throws IOException as for {@link #save}
         */
        void saveTargets(List<String> targets, Supplier<AllocatorSnapshot> all) throws IOException;

        @Override
        void close();
    }
}
