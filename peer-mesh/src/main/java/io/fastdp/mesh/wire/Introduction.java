package io.fastdp.mesh.wire;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The handshake of a mesh connection, as a state machine without I/O. It begins with
 * the protocol header, and ends when the remote has announced its {@link Features}, such as its peer name. Not
 * thread-safe.
 *
 * <p>The caller first sends {@link #greeting}. It then passes all received bytes to {@link #feed} and sends what that
 * returns, until there is an {@link #outcome}. After a {@link ProtocolException} it must close the connection.
 */
public final class Introduction {
    private final IntroductionSettings settings;
    private final List<Password> candidates;
    private final InputQueue queue = new InputQueue();
    private Stage stage = this::readHeader;
    private boolean headerReceived;
    private Optional<Introduced> outcome = Optional.empty();
    private Optional<ProtocolException> failure = Optional.empty();

    private Optional<Password> password;

    private Introduction(IntroductionSettings settings, List<Password> candidates) {
        this.candidates = List.copyOf(candidates);
        this.password = settings.password();
        this.settings = settings;
    }

    /** A new introduction. */
    public static Introduction of(IntroductionSettings settings) {
        return of(settings, settings.password().stream().toList());
    }

    /**
     * A new introduction with a choice of passwords. Protocol version 1 knows only the password of the settings.
     *
     * @param candidates one password for a dialler; an acceptor uses whichever the dialler has
     */
    public static Introduction of(IntroductionSettings settings, List<Password> candidates) {
        if (candidates.isEmpty() != settings.password().isEmpty() || (settings.dialler() && candidates.size() > 1)) {
            throw new IllegalArgumentException(candidates.size() + " passwords do not fit the settings");
        }
        return new Introduction(settings, candidates);
    }

    /** The password of the {@link #outcome}. */
    public Optional<Password> password() {
        return password;
    }

    /** One step of the exchange. */
    interface Stage {
        /** Consumes the octets of the step from the queue; returns empty until they have arrived. */
        Optional<Progress> advance(InputQueue queue) throws ProtocolException;
    }

    /** The result of a step: octets to send, and the next step or the end. */
    record Progress(Octets reply, Optional<Stage> next, Optional<Introduced> outcome) {
        static Optional<Progress> to(Stage next, byte[] reply) {
            return Optional.of(new Progress(Octets.owning(reply), Optional.of(next), Optional.empty()));
        }

        static Optional<Progress> end(Introduced outcome) {
            return Optional.of(new Progress(Octets.EMPTY, Optional.empty(), Optional.of(outcome)));
        }
    }

    /** What to send at once, before anything is received. */
    public Octets greeting() {
        return settings.versions().encode();
    }

    /** Whether the remote's header has arrived; it must within ten seconds, and from then on the read timeout rules. */
    public boolean headerReceived() {
        return headerReceived;
    }

    /**
     * Consumes all of {@code received}, however it is segmented. Bytes after the handshake go to the framer of the
     * {@link #outcome}; once there is one, feed the framer instead.
     *
     * @return what to send now, possibly empty
     */
    public Octets feed(ByteBuffer received) throws ProtocolException {
        if (outcome.isPresent()) {
            throw new IllegalStateException("the introduction is over: feed the framer");
        }
        requireIntact();
        queue.append(received);
        ByteArrayOutputStream reply = new ByteArrayOutputStream();
        try {
            advance(reply);
        } catch (ProtocolException e) {
            failure = Optional.of(e);
        }
        if (reply.size() == 0) {
            requireIntact();
        }
        return Octets.owning(reply.toByteArray());
    }

    /**
     * Throws the error, if any, that {@link #feed} found after the bytes that it replied to. Call it after sending the
     * reply.
     */
    public void requireIntact() throws ProtocolException {
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    private void advance(ByteArrayOutputStream reply) throws ProtocolException {
        while (outcome.isEmpty()) {
            Optional<Progress> progress = stage.advance(queue);
            if (progress.isEmpty()) {
                return;
            }
            reply.writeBytes(progress.get().reply().shared());
            stage = progress.get().next().orElse(stage);
            outcome = progress.get().outcome();
        }
    }

    /** The result once the remote's features have arrived. */
    public Optional<Introduced> outcome() {
        return outcome;
    }

    private Optional<Progress> readHeader(InputQueue received) throws ProtocolException {
        if (received.available() < ProtocolHeader.LENGTH) {
            return Optional.empty();
        }
        ProtocolHeader remote = ProtocolHeader.decode(received.take(ProtocolHeader.LENGTH));
        int version = settings.versions().negotiate(remote);
        headerReceived = true;
        return version == 1
                ? IntroductionV1.begin(settings)
                : IntroductionV2.begin(settings, candidates, used -> password = Optional.of(used));
    }
}
