package io.fastdp.multicast.gossip;

import com.google.common.collect.Comparators;
import io.fastdp.mesh.connection.MeshScheduler;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.Subscription;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the changes of this node's subscription, and decides when each is announced. A join is announced at once.
 * Other changes can only save traffic, so they wait and are coalesced. Confined to the mesh loop.
 *
 * <p>A token bucket limits the rate of deltas. Delaying a join would lose datagrams, so a node that has emptied the
 * bucket asks for all groups instead, and stays silent until the bucket is full again.
 */
final class Announcer {
    /** Joins that follow a delta within this time share the next one. */
    static final Duration MIN_INTERVAL = Duration.ofMillis(50);

    static final Duration LEAVE_DELAY = Duration.ofSeconds(2);

    /** The size of the bucket. Tokens are measured as the time that it takes to refill them. */
    static final Duration BURST = Duration.ofSeconds(20);

    private static final Duration COST_PER_DELTA = Duration.ofMillis(500);
    private static final Duration COST_PER_GROUP = Duration.ofMillis(10);

    private final PeerUid uid;
    private final MeshScheduler scheduler;
    private final Consumer<Delta> broadcast;
    private Subscription announced = Subscription.everything(FloodReason.LEARNING);
    private Subscription wanted = announced;
    private long sequence = 1;
    private Duration bucketFullAt = Duration.ZERO;
    private Duration silentUntil = Duration.ZERO;
    private @Nullable Pending pending;

    private record Pending(Duration due, MeshScheduler.Timer timer) {}

    Announcer(PeerUid uid, MeshScheduler scheduler, Consumer<Delta> broadcast) {
        this.uid = uid;
        this.scheduler = scheduler;
        this.broadcast = broadcast;
    }

    PeerUid uid() {
        return uid;
    }

    /** The sequence number of {@link #announced}. */
    long sequence() {
        return sequence;
    }

    /** The subscription that the other peers should hold. */
    Subscription announced() {
        return announced;
    }

    void update(Subscription subscription) {
        wanted = subscription.groups().size() > Subscription.MAX_GROUPS
                ? Subscription.everything(FloodReason.TOO_MANY_GROUPS)
                : subscription;
        Duration now = scheduler.uptime();
        announceAt(Comparators.max(isUrgent() ? now : now.plus(LEAVE_DELAY), silentUntil));
    }

    private boolean isUrgent() {
        return !wanted.flood().equals(announced.flood())
                || !announced.groups().keySet().containsAll(wanted.groups().keySet());
    }

    /** Keeps an announcement that is due earlier. */
    private void announceAt(Duration due) {
        if (pending != null) {
            if (pending.due().compareTo(due) <= 0) {
                return;
            }
            pending.timer().cancel();
        }
        pending = new Pending(due, scheduler.schedule(due.minus(scheduler.uptime()), this::announce));
    }

    private void announce() {
        pending = null;
        if (wanted.equals(announced)) {
            return;
        }
        Duration now = scheduler.uptime();
        Delta delta = Delta.between(uid, sequence, announced, wanted);
        // A full bucket pays for any delta, even for one that replaces all groups.
        Duration cost = Comparators.min(
                COST_PER_DELTA.plus(COST_PER_GROUP.multipliedBy(delta.groups().size())), BURST);
        Duration fullAt = Comparators.max(bucketFullAt, now).plus(cost);
        if (fullAt.compareTo(now.plus(BURST)) <= 0) {
            bucketFullAt = fullAt;
            silentUntil = now.plus(MIN_INTERVAL);
            send(delta, wanted);
        } else if (!isUrgent()) {
            announceAt(fullAt.minus(BURST));
        } else {
            silentUntil = bucketFullAt;
            announceAt(silentUntil);
            Subscription all = new Subscription(announced.groups(), Optional.of(FloodReason.TOO_MANY_CHANGES));
            send(Delta.between(uid, sequence, announced, all), all);
        }
    }

    private void send(Delta delta, Subscription result) {
        announced = result;
        sequence = delta.to();
        broadcast.accept(delta);
    }
}
