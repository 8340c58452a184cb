package io.fastdp.controller.loop;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Multiset;
import io.fastdp.base.concurrent.LatestValue;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.EventSink;
import io.fastdp.mesh.MeshView;
import io.fastdp.netlink.MacAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The input queue of the agent's main event loop. Thread-safe. It treats events differently by kind:
 *
 * <ul>
 *   <li>Control events are never dropped, except excessive messages from one peer.
 *   <li>Events that carry a frame (flow table misses, and frames relayed by sleeve) are bounded. Further ones are
 *       dropped and counted, as the kernel itself would do. Heartbeats have a limit of their own.
 *   <li>Of the mesh topology and of the peers' address announcements, only the newest version is kept.
 *   <li>Consecutive {@code LocalSeen} events, which report local MAC addresses, are merged, since an event with one
 *       address costs as much to handle as one with thousands.
 *   <li>Heartbeats, and the messages that count them, can wait briefly for others, so that one turn of the loop handles
 *       many. Requests for a count come last, so that it includes the heartbeats that arrived with the request.
 * </ul>
 */
public final class EventQueue implements EventSink {
    /** Missed frames that may wait, about 3 MB at full Ethernet size. */
    private static final int MAX_QUEUED_FRAMES = 2048;

    /** Messages of one connection's peer that may wait: more than an agent sends in a minute. */
    private static final int MAX_PEER_MESSAGES = 256;

    /** Guards everything below, and is held only while events are put or taken. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition posted = lock.newCondition();
    private final Queue<AgentEvent> control = new ArrayDeque<>();
    private final Multiset<Long> peerMessages = HashMultiset.create();
    private final Queue<AgentEvent> misses = new ArrayDeque<>();
    private int queuedHeartbeats;
    private final Queue<Posted> countRequests = new ArrayDeque<>();

    /** Ordered by generation, since two threads may post their changes in the wrong order. */
    private final LatestValue<MeshView> view = new LatestValue<>(MeshView::generation);

    private final LatestValue<EndpointClaims> claims = new LatestValue<>(EndpointClaims::generation);
    private long droppedFrames;
    private boolean closed;

    /** Whether an event waits that must not be delayed. */
    private boolean urgent;

    private record Posted(AgentEvent event, long nanoTime) {}

    @Override
    public void post(AgentEvent event) {
        lock.lock();
        try {
            boolean first = isEmpty();
            enqueue(event);
            urgent |= !isRoutine(event);
            if (first || urgent) {
                posted.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Whether working paths cause this event all the time. */
    private static boolean isRoutine(AgentEvent event) {
        return event instanceof AgentEvent.HeartbeatArrived
                || event instanceof AgentEvent.HeartbeatCountRequested
                || (event instanceof AgentEvent.HeartbeatCountReported report && report.count() > 0)
                || (event instanceof AgentEvent.FrameMissed missed
                        && missed.frame().isHeartbeat());
    }

    private void enqueue(AgentEvent event) {
        if (event instanceof AgentEvent.FrameMissed
                || event instanceof AgentEvent.FrameRelayed
                || event instanceof AgentEvent.HeartbeatArrived) {
            boolean isHeartbeat = isRoutine(event);
            if ((isHeartbeat ? queuedHeartbeats : misses.size() - queuedHeartbeats) >= MAX_QUEUED_FRAMES) {
                droppedFrames++;
            } else {
                misses.add(event);
                queuedHeartbeats += isHeartbeat ? 1 : 0;
            }
        } else if (event instanceof AgentEvent.MeshChanged changed) {
            view.put(changed.view());
        } else if (event instanceof AgentEvent.EndpointsChanged changed) {
            claims.put(changed.claims());
        } else if (!(event instanceof AgentEvent.PeerMessage message)
                || peerMessages.add(message.connection(), 1) < MAX_PEER_MESSAGES) {
            if (event instanceof AgentEvent.HeartbeatCountRequested) {
                countRequests.add(new Posted(event, System.nanoTime()));
            } else {
                control.add(event);
            }
        }
    }

    /**
     * Waits for events.
     *
     * @param timeout longest wait
     * @param batching how long to wait for further events while all are heartbeats or their counts. A request for a
     *     count stays queued for at least half of that time, because its heartbeat is read by another thread
     * @return the waiting events in the order to handle them; empty after the timeout
     * @throws InterruptedException the queue was closed, or the thread interrupted
     */
    List<AgentEvent> take(Duration timeout, Duration batching) throws InterruptedException {
        lock.lock();
        try {
            long left = timeout.toNanos();
            while (!closed && isEmpty() && left > 0) {
                left = posted.awaitNanos(left);
            }
            left = Math.min(left, batching.toNanos());
            while (!closed && !urgent && left > 0) {
                left = posted.awaitNanos(left);
            }
            if (closed) {
                throw new InterruptedException("the queue is closed");
            }
            return takeAll(System.nanoTime() - batching.toNanos() / 2);
        } finally {
            lock.unlock();
        }
    }

    private boolean isEmpty() {
        return control.isEmpty() && misses.isEmpty() && countRequests.isEmpty() && view.isEmpty() && claims.isEmpty();
    }

    private List<AgentEvent> takeAll(long requestsUntil) {
        List<AgentEvent> batch = takeControl();
        view.take().map(AgentEvent.MeshChanged::new).ifPresent(batch::add);
        claims.take().map(AgentEvent.EndpointsChanged::new).ifPresent(batch::add);
        batch.addAll(misses);
        misses.clear();
        queuedHeartbeats = 0;
        while (!countRequests.isEmpty() && countRequests.element().nanoTime() - requestsUntil <= 0) {
            batch.add(countRequests.remove().event());
        }
        urgent = false;
        return batch;
    }

    private List<AgentEvent> takeControl() {
        List<AgentEvent> batch = new ArrayList<>();
        ImmutableSet.Builder<MacAddress> seen = ImmutableSet.builder();
        for (AgentEvent event : control) {
            if (event instanceof AgentEvent.LocalSeen more) {
                seen.addAll(more.macs());
            } else {
                seen = endRun(seen, batch);
                batch.add(event);
            }
        }
        endRun(seen, batch);
        control.clear();
        peerMessages.clear();
        return batch;
    }

    private static ImmutableSet.Builder<MacAddress> endRun(
            ImmutableSet.Builder<MacAddress> seen, List<AgentEvent> batch) {
        ImmutableSet<MacAddress> macs = seen.build();
        if (macs.isEmpty()) {
            return seen;
        }
        batch.add(new AgentEvent.LocalSeen(macs));
        return ImmutableSet.builder();
    }

    /** How many events wait. */
    int length() {
        lock.lock();
        try {
            return control.size() + misses.size() + countRequests.size();
        } finally {
            lock.unlock();
        }
    }

    /** Missed frames that were dropped because too many waited. */
    public long droppedFrames() {
        lock.lock();
        try {
            return droppedFrames;
        } finally {
            lock.unlock();
        }
    }

    /** Ends a waiting {@link #take} and drops all events. */
    void close() {
        lock.lock();
        try {
            closed = true;
            posted.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
