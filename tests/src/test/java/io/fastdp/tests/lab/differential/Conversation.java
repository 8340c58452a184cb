package io.fastdp.tests.lab.differential;

import com.google.common.hash.Hashing;
import com.google.common.net.InetAddresses;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.differential.PosixSocket.Kind;
import io.fastdp.tests.lab.differential.PosixSocket.Option;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * The sockets of one scenario on one route, and a transcript of what they have received. All its connections have the
 * same pair of ports, which no other conversation uses. One thread plays both the client and the server.
 */
final class Conversation implements AutoCloseable {
    static final int FIRST_PORT = 10_000;
    /** Hardly any other message has this size, so the hosts' rules can count the greetings that reach them. */
    static final int GREETING_BYTES = 300;

    private static final int CLIENT_PORT_OFFSET = 10_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(Environment.isEmulated() ? 60 : 10);
    private static final int LARGEST_MESSAGE = 65_536;

    private final TrafficNetwork network;
    private final Timeline timeline;
    private final Route route;
    private final int port;
    private final Random random;
    private final List<PosixSocket> sockets = new ArrayList<>();
    private final List<String> transcript = new ArrayList<>();

    private TestPod serverPod;
    private int greetings;

    /** The ends of the latest connection. */
    PosixSocket client;

    PosixSocket server;

    Conversation(TrafficNetwork network, Timeline timeline, Route route, int port, long seed) {
        this.network = network;
        this.timeline = timeline;
        this.route = route;
        this.port = port;
        this.random = new Random(seed);
        this.serverPod = network.server("old", route);
    }

    Route route() {
        return route;
    }

    int port() {
        return port;
    }

    /** How many greetings each end has sent. */
    int greetings() {
        return greetings;
    }

    List<String> transcript() {
        return transcript;
    }

    void await(Stage stage) {
        timeline.await(stage);
    }

    int between(int least, int most) {
        return random.nextInt(least, most + 1);
    }

    byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return WireWatch.mark(bytes);
    }

    // Opening

    private PosixSocket bind(Kind kind, TestPod pod, int ownPort) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddresses.forString(pod.address()), ownPort);
        PosixSocket socket = network.lab().inside(pod.toString(), () -> PosixSocket.bind(kind, address));
        sockets.add(socket.setTimeout(TIMEOUT));
        return kind == Kind.TCP ? socket.set(Option.TCP_NODELAY, 1) : socket.set(Option.SO_RCVBUFFORCE, 4 << 20);
    }

    private PosixSocket bindClient(Kind kind) throws IOException {
        return bind(kind, network.client(route), port + CLIENT_PORT_OFFSET);
    }

    private InetSocketAddress destination() {
        return new InetSocketAddress(
                InetAddresses.forString(route.usesService() ? route.serviceAddress() : serverPod.address()), port);
    }

    /** Opens a TCP connection, and sends enough for the cache to learn it. */
    void connect() throws IOException {
        connectSilently();
        greet();
    }

    void connectSilently() throws IOException {
        try (PosixSocket listener = bind(Kind.TCP, serverPod, port).listen()) {
            client = bindClient(Kind.TCP).connect(destination());
            accept(listener);
        }
    }

    void connectWithDataInTheSyn() throws IOException {
        try (PosixSocket listener = bind(Kind.TCP, serverPod, port).listen()) {
            client = bindClient(Kind.TCP).set(Option.TCP_FASTOPEN_CONNECT, 1).connect(destination());
            client.send(bytes(100));
            accept(listener);
            read(server, 100);
        }
    }

    private void accept(PosixSocket listener) throws IOException {
        server = listener.accept();
        sockets.add(server);
        transcript.add("accepted by " + serverPod);
    }

    /** Both ends send a SYN, and neither listens. */
    void connectSimultaneously() throws IOException {
        filterAtServer("output", "tcp flags rst drop");
        client = bindClient(Kind.TCP).startConnecting(destination()).setTimeout(TIMEOUT);
        server = bind(Kind.TCP, serverPod, port).connect(client.address());
    }

    /** Records the error of a connection to a port without a listener. */
    void connectToClosedPort() throws IOException {
        try (PosixSocket refused = bindClient(Kind.TCP)) {
            refused.connect(destination());
            transcript.add("connected");
        } catch (PosixSocket.Failure e) {
            recordError(e);
        }
    }

    /** Uses the same ports again after the change. A Service must lead to its new pod, and the old pod is forbidden. */
    void reconnectAfterChange() throws IOException {
        await(Stage.AFTER_CHANGE);
        close();
        if (route.usesService()) {
            serverPod = network.server("new", route);
            connect();
            return;
        }
        bind(Kind.TCP, serverPod, port).listen();
        client = bindClient(Kind.TCP).startConnecting(destination());
        await(Stage.END);
        if (client.isEstablished()) {
            throw new IOException("a forbidden connection was made");
        }
        transcript.add("blocked, with errno " + client.get(Option.SO_ERROR));
    }

    /** Opens a pair of UDP sockets, and sends enough for the cache to learn them. */
    void connectUdp() throws IOException {
        client = bindClient(Kind.UDP).connect(destination());
        server = bind(Kind.UDP, serverPod, port).connect(client.address());
        greet();
    }

    // Talking

    void greet() throws IOException {
        for (int left = between(6, 10); left > 0; left--) {
            greetOnce();
        }
    }

    void greetOnce() throws IOException {
        greetings++;
        transfer(client, server, GREETING_BYTES);
        transfer(server, client, GREETING_BYTES);
    }

    /** Records how many of the connections have been new to each node's rules. The flow history counts the same. */
    void recordOpenings() {
        PosixSocket.withoutClosing(() -> transcript.add("new connections: " + network.openings(port)));
    }

    void transfer(PosixSocket from, PosixSocket to, int count) throws IOException {
        byte[] data = bytes(count);
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        while (received.size() < count) {
            received.writeBytes(readFully(to, from.offer(Arrays.copyOfRange(data, received.size(), count))));
        }
        transcript.add(summary(received.toByteArray()));
    }

    void read(PosixSocket end, int count) throws IOException {
        transcript.add(summary(readFully(end, count)));
    }

    private static byte[] readFully(PosixSocket end, int count) throws IOException {
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        while (received.size() < count) {
            byte[] part = end.receive(Math.min(count - received.size(), LARGEST_MESSAGE));
            if (part.length == 0) {
                throw new IOException("the stream ended early");
            }
            received.writeBytes(part);
        }
        return received.toByteArray();
    }

    /** Records datagrams without their order, which the guide to the cache does not promise. */
    void readDatagrams(PosixSocket end, int count) throws IOException {
        List<String> received = new ArrayList<>();
        while (received.size() < count) {
            received.add(summary(end.receive(LARGEST_MESSAGE)));
        }
        Collections.sort(received);
        transcript.addAll(received);
    }

    /** Discards data, and records whether an error or the end of the stream follows. */
    void readToEnd(PosixSocket end) throws IOException {
        try {
            int length;
            do {
                length = end.receive(LARGEST_MESSAGE).length;
            } while (length > 0);
            transcript.add("end of stream");
        } catch (PosixSocket.Failure e) {
            recordError(e);
        }
    }

    /** Records an ICMP error that does not end the client's connection. */
    void readSoftError() throws IOException {
        poll("an ICMP error", () -> {
            int errno = client.get(Option.SO_ERROR);
            return errno != 0 && transcript.add("soft error " + errno);
        });
    }

    void awaitClosed(PosixSocket end) throws IOException {
        poll("the last acknowledgement", end::isClosed);
    }

    private interface Condition {
        boolean holds() throws IOException;
    }

    private static void poll(String what, Condition condition) throws IOException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException(what + " has not arrived");
            }
            Await.pause(Duration.ofMillis(20));
        }
    }

    private void recordError(PosixSocket.Failure error) throws IOException {
        if (error.isTimeout()) {
            throw error;
        }
        transcript.add(error.getMessage());
    }

    private static String summary(byte[] data) {
        return data.length + " bytes with the CRC " + Hashing.crc32().hashBytes(data);
    }

    // Disturbing

    /** Sends a segment that the socket knows nothing of, at a distance from the socket's next sequence number. */
    void sendStray(PosixSocket end, int flags, int distance) throws IOException {
        Await.pause(Duration.ofMillis(250)); // A delayed acknowledgement would hide the effect.
        boolean isClient = end.equals(client);
        try (PosixSocket raw = isClient ? bindClient(Kind.RAW_TCP) : bind(Kind.RAW_TCP, serverPod, port)) {
            raw.sendSegment(isClient ? destination() : client.address(), flags, end.nextSequence() + distance);
        }
    }

    /** Adds a rule for this conversation's TCP packets to the hook {@code input} or {@code output} of the server's pod. */
    void filterAtServer(String hook, String rule) {
        String table = "table inet port%d { chain rules { type filter hook %s priority 0; tcp %s %1$d %s; }; }"
                .formatted(port, hook, hook.equals("input") ? "dport" : "sport", rule);
        PosixSocket.withoutClosing(() -> serverPod.run("nft", table).orFail());
    }

    void removeFilter() {
        PosixSocket.withoutClosing(
                () -> serverPod.run("nft", "delete table inet port" + port).orFail());
    }

    @Override
    public void close() {
        sockets.forEach(PosixSocket::close);
    }
}
