package io.fastdp.agent.cli;

import io.fastdp.agent.AgentLifecycle;
import io.fastdp.agent.cds.SimulatedNode;
import io.fastdp.agent.cli.launch.LaunchCommand;
import io.fastdp.feature.cli.Console;
import io.fastdp.netlink.MacAddress;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Two agents on simulated kernels, with the first one's HTTP API and command line. Each listens on its own loopback
 * address.
 */
final class SimulatedAgentPair implements AutoCloseable {
    private static final int MESH_PORT = 16783;
    private static final int API_PORT = 16784;
    private static final int DNS_PORT = 16753;
    private static final long PATIENCE_NANOS = 60_000_000_000L;
    private static final long PAUSE_NANOS = 20_000_000;

    private final String network = "127." + ThreadLocalRandom.current().nextInt(1, 255) + "."
            + ThreadLocalRandom.current().nextInt(255) + ".";
    private final Path directory;
    private final boolean serveNames;
    private final List<SimulatedNode> nodes;
    private final List<Closeable> agents = new ArrayList<>();
    private final ScheduledExecutorService wire = Executors.newSingleThreadScheduledExecutor();

    /** What was answered or printed, and how it ended; the type is empty for a command. */
    record Answer(int status, String type, String text) {}

    SimulatedAgentPair(Path directory, boolean serveNames) throws IOException {
        this.directory = directory;
        this.serveNames = serveNames;
        this.nodes = List.of(
                new SimulatedNode(MacAddress.of(1), MESH_PORT + 1), new SimulatedNode(MacAddress.of(2), MESH_PORT + 1));
        var _ = wire.scheduleWithFixedDelay(this::deliver, 0, PAUSE_NANOS, TimeUnit.NANOSECONDS);
    }

    private void deliver() {
        nodes.get(0).deliverTo(nodes.get(1));
        nodes.get(1).deliverTo(nodes.get(0));
    }

    /** Starts the agent of a node, 1 or 2; the first connects to the second. */
    void start(int node) {
        List<String> flags = new ArrayList<>(List.of(
                "--host=" + network + node,
                "--port=" + MESH_PORT,
                "--weave-bridge=made-up-bridge",
                "--datapath=made-up-dp",
                "--name=" + MacAddress.of(node),
                "--nickname=node" + node,
                "--http-addr=" + network + node + ":" + API_PORT,
                "--db-prefix=" + directory.resolve("node" + node + "-"),
                "--docker-api=",
                serveNames ? "--dns-listen-address=" + network + node + ":" + DNS_PORT : "--no-dns",
                "--host-rules=off",
                "--restrict-api=false", // Any user may run the tests.
                "--ipalloc-range=10.32.0.0/12",
                "--log-level=fatal"));
        flags.add(node == 1 ? network + 2 + ":" + MESH_PORT : "--admit=" + network + 1);
        int status = new LaunchCommand(Map.of(), System.out, System.err, config -> {
                    try {
                        agents.add(AgentLifecycle.start(config, nodes.get(node - 1)));
                        return 0;
                    } catch (IOException e) {
                        throw new AssertionError(e);
                    }
                })
                .run(flags);
        if (status != 0) {
            throw new AssertionError("agent " + node + " ended with " + status);
        }
    }

    /** Waits until frames go from one to the other in their kernels. */
    void awaitConnection() {
        long deadline = System.nanoTime() + PATIENCE_NANOS;
        while (!isConnected(1) || !isConnected(2)) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError(ask(1, "GET /status/connections").text());
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private boolean isConnected(int node) {
        return ask(node, "GET /status/connections").text().contains("established fastdp");
    }

    /**
     * What the first agent answers to a request, or what a command prints that begins with {@code fastdp}. In both, {@code 127.0.0.1} is
     * the first agent's address, {@code 127.0.0.2} the second's, and nothing listens at others.
     */
    Answer answer(String call) {
        String own = call.replace("127.0.0.", network);
        return own.matches("(away: )?fastdp .*") ? run(own) : ask(1, own);
    }

    /** Of a method, a target and headers, such as {@code GET /status Accept:text/html}. */
    private Answer ask(int node, String request) {
        String[] words = request.split(" ", -1);
        StringBuilder head = new StringBuilder(words[0] + " " + words[1] + " HTTP/1.0\r\nHost: localhost\r\n");
        Arrays.stream(words).skip(2).forEach(header -> head.append(header).append("\r\n"));
        try (Socket socket = new Socket(network + node, API_PORT)) {
            socket.getOutputStream().write((head + "Content-Length: 0\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            int end = answer.indexOf("\r\n\r\n");
            int status = Integer.parseInt(answer.substring("HTTP/1.0 ".length(), "HTTP/1.0 200".length()));
            String type = answer.substring(0, end)
                    .lines()
                    .filter(line -> line.toLowerCase(Locale.ROOT).startsWith("content-type: "))
                    .map(line -> line.substring("content-type: ".length()))
                    .findFirst()
                    .orElse("");
            return new Answer(status, type, plain(answer.substring(end + 4)));
        } catch (IOException e) {
            throw new UncheckedIOException(request, e);
        }
    }

    /** With {@code away:} before it the command finds no agent. */
    private Answer run(String line) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream all = new PrintStream(printed, true, StandardCharsets.UTF_8);
        boolean away = line.startsWith("away: ");
        String[] words = line.replaceFirst("^(away: )?fastdp ", "").split(" ", -1);
        int status = new Main(
                        Map.of("WEAVE_HTTP_ADDR", network + (away ? 9 : 1) + ":" + API_PORT), new Console(all, all))
                .run(Arrays.asList(words));
        return new Answer(status, "", plain(printed.toString(StandardCharsets.UTF_8)));
    }

    /** With the same addresses in each run. */
    private String plain(String text) {
        return text.replace(network, "127.0.0.");
    }

    @Override
    public void close() throws IOException {
        for (Closeable agent : agents) {
            agent.close();
        }
        wire.shutdownNow();
    }
}
