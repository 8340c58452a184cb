package io.fastdp.mesh.connection;

import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.peer.PeerName;
import java.time.Duration;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The dial state of one peer address: whether it is connected, its last error, and its retry time with exponential
 * backoff. Confined to the mesh loop.
 */
final class DialTarget {
    static final Duration FIRST_INTERVAL = Duration.ofSeconds(2);
    static final Duration LONGEST_INTERVAL = Duration.ofMinutes(6);
    static final Duration STABLE = Duration.ofMinutes(1);

    /** A connection that ends later than this after its dial has worked, so its end resets the backoff. */
    private static final Duration WORKED = Duration.ofSeconds(5);

    enum State {
        WAITING,
        ATTEMPTING,
        CONNECTED,
        SUSPENDED
    }

    private State state = State.WAITING;
    private Duration due;
    private Duration interval = FIRST_INTERVAL;
    private Duration dialledAt = Duration.ZERO;
    private boolean never;
    /** Whether the target is dialled once although {@link #never} is set. That stays until the outcome is known. */
    private boolean recheck;

    /** Whether the peer has connected in another way since the current dial began. */
    private boolean redundant;

    private boolean met;
    private String error = "";
    private ConnectionFailure failure = ConnectionFailure.OTHER;
    private @Nullable PeerName leadsTo;

    /** @param met whether another peer is connected to the address */
    DialTarget(Duration now, boolean met) {
        due = now;
        this.met = met;
    }

    /** Creates a target for another address of the same host name, which inherits this one's backoff. */
    DialTarget elsewhere(Duration at) {
        DialTarget next = new DialTarget(at, false);
        next.interval = interval;
        next.error = error;
        next.failure = failure;
        return next;
    }

    State state() {
        return state;
    }

    boolean isIdle() {
        return state == State.WAITING || state == State.SUSPENDED;
    }

    void suspend() {
        state = State.SUSPENDED;
    }

    /**
     * The target is worth dialling. If another peer has newly connected to it, it is dialled at once, since after a
     * long outage its next try may be minutes away.
     */
    void resume(Duration now, boolean metByOthers) {
        if (state == State.SUSPENDED && !never && !error.isEmpty()) {
            // The last dial is older than the connection that has just ended, so its error no longer describes the
            // peer.
            setError(ConnectionFailure.OTHER, "the last connection has ended");
        }
        state = State.WAITING;
        if (metByOthers && !met) {
            due = now;
            interval = FIRST_INTERVAL;
        }
        met = metByOthers;
    }

    /** Whether another peer is connected to the address, which is then within reach without a connection of ours. */
    boolean isMet() {
        return met;
    }

    /**
     * Makes the target due, and lets its backoff start over. An address at which this peer or another with its name
     * answered is tried once more, since it may have moved to another host.
     */
    void resetBackoff(Duration now) {
        interval = FIRST_INTERVAL;
        if (isIdle()) {
            due = now;
            recheck = never;
        }
    }

    void attempt(Duration now) {
        recheck = false;
        redundant = false;
        dialledAt = now;
        state = State.ATTEMPTING;
    }

    void setRedundant(boolean isRedundant) {
        redundant = isRedundant;
    }

    /** An abandoned dial is no failure, so the target stays due. */
    boolean abandonIfRedundant() {
        if (redundant) {
            state = State.WAITING;
        }
        return redundant;
    }

    void connected(PeerName remote) {
        leadsTo = remote;
        never = false;
        state = State.CONNECTED;
    }

    /** The dial or the handshake failed, or the connection did not last. */
    void failed(Duration now, ConnectionFailure code, String text, RandomGenerator random) {
        if (state == State.ATTEMPTING) {
            never = false;
        }
        long nanos = interval.toNanos();
        due = now.plusNanos(nanos / 2 + random.nextLong(nanos));
        Duration longer = interval.multipliedBy(3).dividedBy(2);
        interval = longer.compareTo(LONGEST_INTERVAL) < 0 ? longer : LONGEST_INTERVAL;
        state = State.WAITING;
        setError(code, text);
    }

    /** A connection ended: one that was stable is dialled again at once. */
    void ended(Duration now, ConnectionFailure code, String text, RandomGenerator random) {
        if (now.minus(dialledAt).compareTo(WORKED) >= 0) {
            interval = FIRST_INTERVAL;
        }
        if (now.minus(due).compareTo(STABLE) <= 0) {
            failed(now, code, text, random);
            return;
        }
        due = now;
        interval = FIRST_INTERVAL;
        state = State.WAITING;
        setError(code, text);
    }

    void neverAgain(String text) {
        never = true;
        state = State.WAITING;
        setError(ConnectionFailure.OTHER, text);
    }

    /**
     * Notes the peer that answers at the address, which is not dialled while another connection to that peer exists.
     */
    void leadsTo(PeerName peer) {
        leadsTo = peer;
    }

    /** Forgets the peer that answers at the address. */
    void leadsToUnknown() {
        leadsTo = null;
    }

    @Nullable
    PeerName leadsTo() {
        return leadsTo;
    }

    boolean isNever() {
        return never;
    }

    /** Whether the target is to be dialled when it is {@link #due}. */
    boolean isScheduled() {
        return state == State.WAITING && (!never || recheck);
    }

    Duration due() {
        return due;
    }

    String error() {
        return error;
    }

    /** Notes why the last dial has failed, or why the target is not dialled although it is due. */
    void setError(ConnectionFailure code, String text) {
        error = text;
        failure = code;
    }

    ConnectionFailure failure() {
        return failure;
    }
}
