package io.fastdp.agent.cli.invitation;

import com.google.common.collect.Maps;
import com.google.common.net.HostAndPort;
import com.google.common.util.concurrent.Uninterruptibles;
import io.fastdp.base.concurrent.Futures;
import io.fastdp.base.concurrent.Threads;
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
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Runs the mesh's handshake with or without a password, and does not become a peer. */
final class MemberProbe {
    private static final int CONNECT_MILLIS = 5_000;
    private static final int READ_MILLIS = 20_000;

    /** A member of any release sends its own features, and then closes the connection and logs this unknown flavour. */
    private static final Features NO_PEER = new Features(
            PeerSummary.placeholder(PeerName.UNKNOWN),
            0,
            false,
            Optional.empty(),
            new TreeMap<>(Map.of("PeerNameFlavour", "harmless probe of bootstrap-node")));

    /**
     * @param member what the member says of itself; empty if it has refused the password or closed the connection
     * @param greeted whether the other end has sent the protocol's header
     */
    record Answer(Optional<Features> member, boolean greeted) {}

    /** Probes the member at one address. */
    interface Probe<T> {
        T run(String address) throws IOException;
    }

    private MemberProbe() {}

    /**
     * Probes all addresses at once, and returns the results in their order.
     *
     * @param failures receives each address whose probe has failed, with the reason
     */
    static <T> List<T> runAll(List<String> addresses, Probe<T> probe, List<String> failures) {
        Map<String, FutureTask<T>> tasks = Maps.toMap(addresses, each -> new FutureTask<>(() -> probe.run(each)));
        tasks.values().forEach(task -> Threads.start("fastdp-join", task));
        List<T> results = new ArrayList<>();
        tasks.forEach((address, task) -> {
            try {
                results.add(Uninterruptibles.getUninterruptibly(task));
            } catch (ExecutionException e) {
                failures.add(address + " (" + Futures.message(e) + ")");
            }
        });
        return results;
    }

    /**
     * Looks up a member's address.
     *
     * @throws IOException if the name is unknown, or the address is one of {@code own}
     */
    static InetSocketAddress resolve(HostAndPort member, List<InetAddress> own) throws IOException {
        InetAddress host = InetAddress.getByName(member.getHost());
        if (own.contains(host) || (host.isLoopbackAddress() && own.contains(InetAddress.getLoopbackAddress()))) {
            throw new IOException("this host's own address");
        }
        return new InetSocketAddress(host, member.getPort());
    }

    /** @throws IOException if the connection fails or times out, or if another program listens there */
    static Answer run(InetSocketAddress address, Optional<Secret> password) throws IOException {
        Answer first = handshake(address, password);
        // An agent that is shutting down closes the connection just like one with another password.
        return first.member().isPresent() ? first : handshake(address, password);
    }

    private static Answer handshake(InetSocketAddress address, Optional<Secret> password) throws IOException {
        Introduction handshake = Introduction.of(new IntroductionSettings(
                true,
                new ProtocolHeader(2, 2),
                password.map(Secret::reveal).map(Password::of),
                NO_PEER,
                () -> EphemeralKey.generate(new SecureRandom())));
        Socket socket = new Socket(Proxy.NO_PROXY);
        try (socket) {
            socket.connect(address, CONNECT_MILLIS);
            socket.setSoTimeout(READ_MILLIS);
            return new Answer(Optional.of(exchange(socket, handshake)), true);
        } catch (ProtocolException e) {
            if (e.failure() != ConnectionFailure.PASSWORD) {
                throw new IOException("another program listens there", e);
            }
            return new Answer(Optional.empty(), true);
        } catch (EOFException | SocketException e) {
            if (!socket.isConnected() && !isReset(e)) {
                throw e;
            }
            return new Answer(Optional.empty(), handshake.headerReceived());
        }
    }

    /** A member that does not admit this host may reset the connection before {@code connect} returns. Java has only a text for that. */
    private static boolean isReset(IOException e) {
        return String.valueOf(e.getMessage()).startsWith("Connection reset");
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
