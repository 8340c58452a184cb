package io.fastdp.agent.cli.invitation;

import io.fastdp.controller.config.Secret;
import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.PeerSummary;
import io.fastdp.mesh.wire.EphemeralKey;
import io.fastdp.mesh.wire.Features;
import io.fastdp.mesh.wire.Introduction;
import io.fastdp.mesh.wire.IntroductionSettings;
import io.fastdp.mesh.wire.Password;
import io.fastdp.mesh.wire.ProtocolException;
import io.fastdp.mesh.wire.ProtocolHeader;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Tries a password in the mesh's handshake, without becoming a peer. */
final class MemberProbe {
    private static final int CONNECT_MILLIS = 5_000;
    private static final int READ_MILLIS = 20_000;

    /** A member of any release sends its own features, and then closes the connection and logs this unknown flavour. */
    private static final Features NO_PEER = new Features(
            PeerSummary.placeholder(PeerName.UNKNOWN),
            0,
            false,
            Optional.empty(),
            new TreeMap<>(Map.of("PeerNameFlavour", "harmless probe of bootstrap-node --join")));

    private MemberProbe() {}

    /**
     * Returns what the member says of itself, or empty if it refuses the password.
     *
     * @throws IOException if no agent answers there
     */
    static Optional<Features> run(InetSocketAddress address, Secret password) throws IOException {
        Optional<Features> first = handshake(address, password);
        // An agent that is shutting down closes the connection just like one with another password.
        return first.isPresent() ? first : handshake(address, password);
    }

    private static Optional<Features> handshake(InetSocketAddress address, Secret password) throws IOException {
        Introduction handshake = Introduction.of(new IntroductionSettings(
                true,
                new ProtocolHeader(2, 2),
                Optional.of(Password.of(password.reveal())),
                NO_PEER,
                () -> EphemeralKey.generate(new SecureRandom())));
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(address, CONNECT_MILLIS);
            socket.setSoTimeout(READ_MILLIS);
            return Optional.of(exchange(socket, handshake));
        } catch (ProtocolException e) {
            if (e.failure() != ConnectionFailure.PASSWORD) {
                throw new IOException("another program listens there", e);
            }
        } catch (EOFException | SocketException e) {
            if (!handshake.headerReceived()) {
                throw e;
            }
        }
        return Optional.empty();
    }

    private static Features exchange(Socket socket, Introduction handshake) throws IOException, ProtocolException {
        socket.getOutputStream().write(handshake.greeting().toArray());
        byte[] buffer = new byte[4096];
        while (handshake.outcome().isEmpty()) {
            int length = socket.getInputStream().read(buffer);
            if (length < 0) {
                throw new EOFException("the connection was closed");
            }
            socket.getOutputStream()
                    .write(handshake.feed(ByteBuffer.wrap(buffer, 0, length)).toArray());
            handshake.requireIntact();
        }
        return handshake.outcome().get().features();
    }
}
