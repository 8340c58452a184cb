package io.fastdp.mesh.wire;

import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.wire.Introduction.Progress;
import io.fastdp.mesh.wire.MessageFramer.Sealing;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The handshake of mesh protocol version 2 after the header: the encryption flag and public key, then the features as
 * the first frame.
 */
final class IntroductionV2 {
    private static final int UNENCRYPTED = 0;
    private static final int ENCRYPTED = 1;

    private final IntroductionSettings settings;
    private final Optional<EphemeralKey> key;
    private final List<Password> candidates;
    private final Consumer<Password> onChosen;
    private final LengthFraming framing = new LengthFraming();
    private Optional<SessionKey> sessionKey = Optional.empty();
    private Optional<Sealing> sealing = Optional.empty();

    private IntroductionV2(IntroductionSettings settings, List<Password> candidates, Consumer<Password> onChosen) {
        this.candidates = candidates;
        this.onChosen = onChosen;
        this.settings = settings;
        this.key = settings.freshKey();
    }

    static Optional<Progress> begin(
            IntroductionSettings settings, List<Password> candidates, Consumer<Password> onChosen) {
        IntroductionV2 introduction = new IntroductionV2(settings, candidates, onChosen);
        return Progress.to(introduction::readFlag, introduction.flag());
    }

    private byte[] flag() {
        if (key.isEmpty()) {
            return new byte[] {UNENCRYPTED};
        }
        byte[] flag = new byte[1 + EphemeralKey.LENGTH];
        flag[0] = ENCRYPTED;
        key.get().publicKey().toBuffer().get(flag, 1, EphemeralKey.LENGTH);
        return flag;
    }

    private Optional<Progress> readFlag(InputQueue queue) throws ProtocolException {
        if (queue.available() < 1) {
            return Optional.empty();
        }
        int flag = queue.peek(0);
        if (flag != UNENCRYPTED && flag != ENCRYPTED) {
            throw new ProtocolException("unknown encryption flag " + flag);
        }
        settings.requireSameEncryption(flag == ENCRYPTED);
        if (flag == ENCRYPTED && queue.available() < 1 + EphemeralKey.LENGTH) {
            return Optional.empty();
        }
        queue.take(1);
        if (flag == ENCRYPTED) {
            Octets remoteKey = Octets.owning(queue.take(EphemeralKey.LENGTH));
            if (candidates.size() > 1) {
                return Progress.to(more -> choosePassword(more, remoteKey), new byte[0]);
            }
            use(candidates.get(0), remoteKey);
        }
        return Progress.to(this::readFeatures, ourFeatures());
    }

    private void use(Password password, Octets remoteKey) throws ProtocolException {
        SessionKey agreed = key.orElseThrow().agree(remoteKey, password);
        sessionKey = Optional.of(agreed);
        sealing = Optional.of(Sealing.of(agreed, settings.dialler()));
        onChosen.accept(password);
    }

    private byte[] ourFeatures() throws ProtocolException {
        return framing.frame(
                Sealing.seal(sealing, FeatureCodec.encode(settings.features().entries())));
    }

    /** Answers with the password that opens the dialler's features. No dialler waits before it sends them. */
    private Optional<Progress> choosePassword(InputQueue queue, Octets remoteKey) throws ProtocolException {
        Optional<byte[]> frame = framing.next(queue, IntroductionSettings.LONGEST_FEATURES);
        if (frame.isEmpty()) {
            return Optional.empty();
        }
        for (Iterator<Password> rest = candidates.iterator(); ; ) {
            use(rest.next(), remoteKey);
            try {
                byte[] plain = open(frame.get());
                return Progress.to(more -> complete(plain, more), ourFeatures());
            } catch (ProtocolException e) {
                if (!rest.hasNext()) {
                    throw e;
                }
            }
        }
    }

    private Optional<Progress> readFeatures(InputQueue queue) throws ProtocolException {
        Optional<byte[]> frame = framing.next(queue, IntroductionSettings.LONGEST_FEATURES);
        return frame.isEmpty() ? Optional.empty() : complete(open(frame.get()), queue);
    }

    private Optional<Progress> complete(byte[] plain, InputQueue queue) throws ProtocolException {
        Features features = Features.parse(FeatureCodec.decode(plain));
        return Progress.end(new Introduced(2, features, sessionKey, new MessageFramer(framing, sealing, queue)));
    }

    /** Opens the first frame. A failure means another password, since the exchanged keys match. */
    private byte[] open(byte[] frame) throws ProtocolException {
        try {
            return Sealing.open(sealing, frame);
        } catch (ProtocolException e) {
            throw new ProtocolException(
                    ConnectionFailure.PASSWORD, e.getMessage() + ": the other host has another password", e);
        }
    }

    /** Frames of protocol version 2: a length of four octets, then the body. */
    static final class LengthFraming implements Framing {
        @Override
        public byte[] frame(byte[] body) throws ProtocolException {
            Framing.requireLength(body.length, MessageFramer.MAX_FRAME);
            return ByteBuffer.allocate(Integer.BYTES + body.length)
                    .putInt(body.length)
                    .put(body)
                    .array();
        }

        @Override
        public Optional<byte[]> next(InputQueue queue, int longest) throws ProtocolException {
            if (queue.available() < Integer.BYTES) {
                return Optional.empty();
            }
            long length = 0;
            for (int i = 0; i < Integer.BYTES; i++) {
                length = length << 8 | queue.peek(i);
            }
            Framing.requireLength(length, longest);
            if (queue.available() < Integer.BYTES + length) {
                return Optional.empty();
            }
            queue.take(Integer.BYTES);
            return Optional.of(queue.take((int) length));
        }
    }
}
