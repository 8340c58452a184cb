package io.fastdp.mesh.connection;

import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.wire.Introduced;
import io.fastdp.mesh.wire.Introduction;
import io.fastdp.mesh.wire.IntroductionSettings;
import io.fastdp.mesh.wire.MessageFramer;
import io.fastdp.mesh.wire.Octets;
import io.fastdp.mesh.wire.Password;
import io.fastdp.mesh.wire.ProtocolException;
import io.fastdp.mesh.wire.ProtocolMessage;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.temporal.ChronoField;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The protocol state machine of one TCP connection to a peer: handshake ("introduction"), then messages, heartbeats and
 * timeouts. It reports to a callback, the {@link Owner}, which handles the
 * messages and resolves duplicate connections. Confined to the mesh's event loop.
 *
 * <p>{@link #start} and {@link #send} never call the {@code Owner}. If a write fails during such a call, the failure is
 * reported in a later iteration of the loop. The {@code Owner} can therefore safely send while it is changing its own
 * state.
 */
public final class PeerConnection implements ByteStream.Listener {
    static final Duration HEADER_TIMEOUT = Duration.ofSeconds(10);
    static final Duration READ_TIMEOUT = Duration.ofSeconds(60);
    static final Duration HEARTBEAT = Duration.ofSeconds(30);
    /** The timer interval during the handshake; a late timer reveals that the loop was starved of CPU. */
    private static final Duration STALL_CHECK_INTERVAL = Duration.ofSeconds(1);

    /** The send queue size, three maximum frames, above which the remote counts as a slow consumer. */
    static final long QUEUE_LIMIT = 3L * MessageFramer.MAX_FRAME;
    /** Gossip is encoded only while the send queue is below this size; otherwise it waits, and can be merged. */
    static final long QUEUE_HIGH_WATER = 256 * 1024;

    private static final Logger log = LoggerFactory.getLogger(PeerConnection.class);

    /**
     * A remote that closes the connection between header and features has another password, unless its process ended.
     */
    private static final String REFUSED = " (the other host probably has another password)";

    private final ByteStream stream;
    private final boolean outbound;
    private final MeshScheduler scheduler;
    private final Introduction introduction;
    private final Owner owner;
    private @Nullable MessageFramer framer;
    private MeshScheduler.@Nullable Timer timer;
    private Duration readDeadline = Duration.ZERO;
    private Duration nextHeartbeat = Duration.ZERO;
    private Duration lastSent = Duration.ZERO;
    private boolean ended;
    private ConnectionFailure failure = ConnectionFailure.OTHER;
    private boolean slowConsumer;
    private boolean writing;
    /** The end of the connection, until the owner has been notified. */
    private @Nullable StreamEnd unreported;

    /** Gets the events of a connection, on the mesh loop. */
    public interface Owner {
        /** The remote has introduced itself. Messages follow, unless the owner closes the connection. */
        void onIntroduced(PeerConnection connection, Introduced introduced);

        /** A message, heartbeats excepted. An exception closes the connection. */
        void onMessage(PeerConnection connection, ProtocolMessage message) throws ProtocolException;

        /** There is room for more messages. */
        void onDrained(PeerConnection connection);

        /** The connection has ended, at either end; called exactly once. */
        void onEnd(PeerConnection connection, CloseReason reason, String text);
    }

    public PeerConnection(
            ByteStream stream,
            boolean outbound,
            MeshScheduler scheduler,
            IntroductionSettings introduction,
            Owner owner) {
        this(stream, outbound, scheduler, Introduction.of(introduction), owner);
    }

    public PeerConnection(
            ByteStream stream, boolean outbound, MeshScheduler scheduler, Introduction introduction, Owner owner) {
        this.stream = stream;
        this.outbound = outbound;
        this.scheduler = scheduler;
        this.introduction = introduction;
        this.owner = owner;
    }

    /** Starts the introduction. */
    public void start() {
        readDeadline = scheduler.uptime().plus(HEADER_TIMEOUT);
        stream.start(this);
        write(introduction.greeting());
        armTimer(scheduler.uptime().plus(STALL_CHECK_INTERVAL));
    }

    /** The password that the handshake has used, once it is complete. */
    public Optional<Password> password() {
        return introduction.password();
    }

    /** Whether this side dialled. */
    public boolean outbound() {
        return outbound;
    }

    /** The dialled address, or the source address of the remote. */
    public InetSocketAddress remoteAddress() {
        return stream.remote();
    }

    /** Our end. */
    public InetSocketAddress localAddress() {
        return stream.local();
    }

    /** Whether it ended because the remote did not take our messages. */
    public boolean wasSlowConsumer() {
        return slowConsumer;
    }

    /** Why the connection ended, once it has. */
    public ConnectionFailure failure() {
        return failure;
    }

    /** Whether it makes sense to encode gossip now rather than let it wait and merge. */
    public boolean hasRoom() {
        return !ended && stream.queuedBytes() < QUEUE_HIGH_WATER;
    }

    /** Sends a message after the introduction. A remote that does not take our messages is disconnected. */
    public void send(ProtocolMessage message) {
        MessageFramer out = framer;
        if (ended || out == null) {
            return;
        }
        try {
            Octets octets = out.encode(message);
            if (stream.queuedBytes() + octets.length() > QUEUE_LIMIT) {
                slowConsumer = true;
                abort(CloseReason.TIMEOUT, "slow consumer: " + stream.queuedBytes() + " bytes are queued");
                return;
            }
            write(octets);
        } catch (ProtocolException e) {
            abort(CloseReason.ERROR, String.valueOf(e.getMessage()));
        }
    }

    private void write(Octets octets) {
        lastSent = scheduler.uptime();
        writing = true;
        try {
            stream.write(octets.toArray());
        } finally {
            writing = false;
        }
    }

    /** Ends the connection with a reset, unless it has ended. The owner has been notified when this returns. */
    public void close(CloseReason reason, String text) {
        close(reason, reason == CloseReason.DUPLICATE ? ConnectionFailure.DUPLICATE : ConnectionFailure.OTHER, text);
    }

    /** The same with the code that {@link #failure} returns afterwards. */
    public void close(CloseReason reason, ConnectionFailure code, String text) {
        if (!ended) {
            failure = code;
            stream.reset();
            end(reason, text);
        }
        reportEnd();
    }

    /** Ends the connection with a reset, and notifies the owner in a later turn of the loop. */
    private void abort(CloseReason reason, String text) {
        stream.reset();
        end(reason, text);
        scheduler.execute(this::reportEnd);
    }

    private void end(CloseReason reason, String text) {
        ended = true;
        if (timer != null) {
            timer.cancel();
        }
        unreported = new StreamEnd(reason, text);
    }

    private void reportEnd() {
        StreamEnd end = unreported;
        if (end != null) {
            unreported = null;
            owner.onEnd(this, end.reason(), end.text());
        }
    }

    @Override
    public void onBytes(ByteBuffer bytes) {
        if (ended) {
            return;
        }
        try {
            MessageFramer in = framer;
            if (in == null) {
                introduce(bytes);
            } else {
                in.feed(bytes);
                readMessages(in);
            }
        } catch (ProtocolException e) {
            close(CloseReason.ERROR, e.failure(), String.valueOf(e.getMessage()));
        } catch (RuntimeException bug) {
            log.error("connection to {} closed because of an internal error", Addresses.text(remoteAddress()), bug);
            close(CloseReason.ERROR, "internal error: " + bug);
        }
    }

    private void introduce(ByteBuffer bytes) throws ProtocolException {
        boolean headerBefore = introduction.headerReceived();
        Octets reply = introduction.feed(bytes);
        if (!reply.isEmpty()) {
            write(reply);
        }
        introduction.requireIntact();
        if (!headerBefore && introduction.headerReceived()) {
            readDeadline = scheduler.uptime().plus(READ_TIMEOUT);
        }
        Optional<Introduced> outcome = introduction.outcome();
        if (outcome.isPresent() && !ended) {
            MessageFramer in = outcome.get().framer();
            framer = in;
            nextHeartbeat = scheduler.uptime().plus(HEARTBEAT);
            readDeadline = scheduler.uptime().plus(READ_TIMEOUT);
            owner.onIntroduced(this, outcome.get());
            readMessages(in);
        }
    }

    private void readMessages(MessageFramer in) throws ProtocolException {
        while (!ended) {
            Optional<ProtocolMessage> message = in.next();
            if (message.isEmpty()) {
                return;
            }
            readDeadline = scheduler.uptime().plus(READ_TIMEOUT);
            if (!(message.get() instanceof ProtocolMessage.Heartbeat)) {
                owner.onMessage(this, message.get());
            }
        }
    }

    @Override
    public void onDrained() {
        if (writing) {
            scheduler.execute(this::onDrained);
        } else if (!ended && framer != null) {
            owner.onDrained(this);
        }
    }

    @Override
    public void onEnd(StreamEnd how) {
        if (!ended) {
            boolean refused =
                    framer == null && introduction.headerReceived() && how.reason() == CloseReason.REMOTE_CLOSED;
            if (refused) {
                failure = ConnectionFailure.PASSWORD;
            } else if (outbound && !introduction.headerReceived() && how.reason() == CloseReason.REMOTE_CLOSED) {
                failure = ConnectionFailure.NOT_ADMITTED;
            } else if (ConnectErrors.isTimeout(how.text())) {
                failure = ConnectionFailure.TIMEOUT;
            }
            end(how.reason(), refused ? how.text() + REFUSED : how.text());
            if (writing) {
                scheduler.execute(this::reportEnd);
            } else {
                reportEnd();
            }
        }
    }

    /** One timer serves read timeout and heartbeat: deadlines move with each message, the timer does not. */
    private void armTimer(Duration deadline) {
        Duration delay = deadline.minus(scheduler.uptime());
        timer = scheduler.schedule(delay.isNegative() ? Duration.ZERO : delay, () -> onTime(deadline));
    }

    private void onTime(Duration due) {
        if (ended) {
            return;
        }
        Duration now = scheduler.uptime();
        boolean expired = due.compareTo(readDeadline) >= 0 && now.minus(due).compareTo(STALL_CHECK_INTERVAL) < 0;
        // Time for which this loop was stalled does not count against the remote.
        readDeadline = earlier(readDeadline.plus(now.minus(due)), now.plus(READ_TIMEOUT));
        if (expired) {
            String path = Addresses.text(localAddress()) + "->" + Addresses.text(remoteAddress());
            close(CloseReason.TIMEOUT, ConnectionFailure.TIMEOUT, "read tcp " + path + ": i/o timeout");
            return;
        }
        if (framer == null) {
            armTimer(earlier(readDeadline, now.plus(STALL_CHECK_INTERVAL)));
            return;
        }
        if (now.compareTo(nextHeartbeat) >= 0) {
            sendHeartbeatIfQuiet(now);
        }
        if (!ended) {
            armTimer(earlier(readDeadline, nextHeartbeat));
        }
    }

    /** Any message renews the remote's read timeout, so only a quiet connection needs a heartbeat. */
    private void sendHeartbeatIfQuiet(Duration now) {
        if (now.minus(lastSent).compareTo(HEARTBEAT.minusSeconds(1)) >= 0) {
            send(new ProtocolMessage.Heartbeat());
        }
        // On whole seconds of the wall clock, so that a peer receives the heartbeats of many others at once.
        int pastSecond = scheduler.now().plus(lastSent.minus(now)).get(ChronoField.NANO_OF_SECOND);
        nextHeartbeat = lastSent.plus(HEARTBEAT).minusNanos(pastSecond);
    }

    private static Duration earlier(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }
}
