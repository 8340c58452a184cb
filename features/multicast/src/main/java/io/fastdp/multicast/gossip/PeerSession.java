package io.fastdp.multicast.gossip;

import io.fastdp.base.retry.Backoff;
import io.fastdp.mesh.connection.MeshScheduler;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.multicast.gossip.GossipPaths.Path;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.Subscription;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Synchronizes subscriptions with one run of one peer, in both directions. Confined to the mesh loop, except for {@link
 * #subscription}.
 *
 * <p>The peer is <em>in sync</em> while nothing suggests that one of its deltas was lost. Three things do: a gap in its
 * sequence numbers, a change of the path that its broadcasts take, and an overdue acknowledgement of our own delta. The
 * session then probes the peer, with exponential backoff, until a reply proves that the subscription is current. Each
 * probe states our own sequence number, so it also shows the peer that it has missed our last delta.
 */
final class PeerSession {
    static final Duration FIRST_TIMEOUT = Duration.ofMillis(500);

    private static final Backoff TIMEOUTS = new Backoff(FIRST_TIMEOUT, Duration.ofSeconds(16));

    /** A peer that has never answered is taken not to snoop after so many probes, which take about 80 s. */
    private static final int MAX_UNANSWERED_PROBES = 10;

    static final Subscription NOT_ANNOUNCED = Subscription.everything(FloodReason.NOT_ANNOUNCED);
    private static final Subscription TOO_MANY_GROUPS = Subscription.everything(FloodReason.TOO_MANY_GROUPS);

    private final PeerName name;
    private final PeerUid uid;
    private final Context context;
    private Optional<Path> path = Optional.empty();

    /** Whether the peer has sent anything on the channel. */
    private boolean snoops;

    /** The peer's subscription, and its sequence number, which is 0 if none has arrived. */
    private Subscription held = NOT_ANNOUNCED;

    private long heldSequence;

    /** Whether the peer's groups did not fit, so that {@link #held} lacks them. */
    private boolean overflowed;

    private long newestSequence;
    private long relayedSequence;

    /** The sequence number of our own subscription that the peer holds. */
    private long acknowledged;

    private long probe;

    /** The oldest probe whose reply ends the current doubt; 0 if there is no doubt. */
    private long awaitedProbe;

    private long answeredProbe;
    private int attempts;
    private MeshScheduler.@Nullable Timer timer;
    private volatile Subscription subscription = NOT_ANNOUNCED;

    /**
     * What all sessions share.
     *
     * @param probeNumbers rises with each call, so that no reply to an earlier session is mistaken for a current one
     * @param onChange runs when {@link #subscription} has changed
     */
    record Context(
            MeshScheduler scheduler,
            Announcer own,
            GroupPool pool,
            LongSupplier probeNumbers,
            BiConsumer<PeerName, Sync> unicast,
            Runnable onChange) {}

    PeerSession(PeerName name, PeerUid uid, Context context) {
        this.name = name;
        this.uid = uid;
        this.context = context;
        doubt();
    }

    PeerUid uid() {
        return uid;
    }

    boolean snoops() {
        return snoops;
    }

    /** What the peer is to be sent. It stays the same object until it changes. From any thread. */
    Subscription subscription() {
        return subscription;
    }

    /**
     * Takes the peer's path in a new view.
     *
     * @param settlingTime how long a relayed peer that has not answered yet is given to connect directly
     */
    void onPath(Optional<Path> current, Duration settlingTime) {
        if (current.equals(path)) {
            return;
        }
        path = current;
        doubt();
        resetBackoff();
        if (snoops || current.filter(Path::isDirect).isPresent()) {
            sendProbe();
        } else {
            timer = context.scheduler().schedule(settlingTime, this::onTimeout);
        }
        settle();
    }

    /** The probe waits for the next view, because the current routes still use the connection. */
    void onConnectionClosed(PeerName neighbour) {
        if (path.map(known -> known.lastHop().equals(neighbour)).orElse(true)) {
            path = Optional.empty();
            doubt();
            settle();
        }
    }

    /** Waits for the peer to acknowledge the delta that this node has just broadcast. */
    void onOwnDelta() {
        if (snoops) {
            settle();
        }
    }

    /** Returns whether the delta is to be relayed, which it is only once. */
    boolean onDelta(Delta delta) {
        boolean wasInSync = isInSync();
        heard(delta.to());
        boolean applies = delta.follows(heldSequence);
        if (applies) {
            if (!overflowed) {
                hold(delta.applyTo(held));
            }
            heldSequence = delta.to();
        }
        if (wasInSync && !isInSync()) {
            doubt();
            sendProbe();
        } else if (applies) {
            send(0, 0, false);
        }
        settle();
        boolean isNew = delta.to() > relayedSequence;
        relayedSequence = Math.max(relayedSequence, delta.to());
        return isNew;
    }

    void onSync(Sync sync) {
        boolean wasInSync = isInSync();
        heard(sync.sequence());
        boolean installs = sync.subscription().isPresent() && sync.sequence() > heldSequence;
        if (installs) {
            hold(sync.subscription().get());
            heldSequence = sync.sequence();
        }
        if (sync.echo() >= awaitedProbe) {
            awaitedProbe = 0;
        }
        boolean gap = wasInSync && !isInSync();
        if (gap) {
            doubt();
        }
        if (isInSync() && (!wasInSync || sync.acknowledged() > acknowledged)) {
            resetBackoff();
        }
        acknowledged = sync.acknowledged();
        // Each probe is answered once, so replies that carry probes cannot go back and forth without end.
        boolean answers = sync.probe() != 0 && sync.probe() != answeredProbe;
        if (answers) {
            answeredProbe = sync.probe();
        }
        if (answers || installs || gap) {
            send(
                    isInSync() ? 0 : probe,
                    answers ? sync.probe() : 0,
                    answers && acknowledged != context.own().sequence());
        }
        settle();
    }

    /** Fetches the peer's groups again, which did not fit before. */
    void retryOverflowed() {
        heldSequence = 0;
        doubt();
        sendProbe();
        settle();
    }

    void close() {
        resetBackoff();
        context.pool().release(name, held);
    }

    private void heard(long sequence) {
        if (!snoops && attempts > 0) {
            resetBackoff();
        }
        snoops = true;
        newestSequence = Math.max(newestSequence, sequence);
    }

    private void hold(Subscription received) {
        context.pool().release(name, held);
        Optional<Subscription> shared = context.pool().acquire(name, received);
        overflowed = shared.isEmpty();
        held = shared.orElse(TOO_MANY_GROUPS);
    }

    private boolean isInSync() {
        return awaitedProbe == 0 && heldSequence >= newestSequence;
    }

    /** From now on, only the reply to a probe that is sent later proves that the subscription is current. */
    private void doubt() {
        probe = context.probeNumbers().getAsLong();
        awaitedProbe = probe;
    }

    private void onTimeout() {
        timer = null;
        if (isInSync()) {
            doubt();
        } else {
            probe = context.probeNumbers().getAsLong();
        }
        sendProbe();
        settle();
    }

    private void sendProbe() {
        attempts++;
        send(probe, 0, false);
    }

    private void send(long probeNumber, long echo, boolean whole) {
        Announcer own = context.own();
        Optional<Subscription> state = whole ? Optional.of(own.announced()) : Optional.empty();
        context.unicast()
                .accept(name, new Sync(own.uid(), uid, own.sequence(), heldSequence, probeNumber, echo, state));
    }

    private void resetBackoff() {
        attempts = 0;
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    /** Ends each event: runs the timer while something is unconfirmed, and publishes the subscription. */
    private void settle() {
        if (isInSync() && acknowledged == context.own().sequence()) {
            resetBackoff();
        } else if (timer == null && (snoops || attempts < MAX_UNANSWERED_PROBES)) {
            timer = context.scheduler().schedule(TIMEOUTS.delay(attempts - 1), this::onTimeout);
        }
        Subscription current =
                isInSync() || !snoops ? held : new Subscription(held.groups(), Optional.of(FloodReason.OUT_OF_SYNC));
        if (!current.equals(subscription)) {
            subscription = current;
            context.onChange().run();
        }
    }
}
