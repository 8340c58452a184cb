package io.fastdp.agent.cds;

import io.fastdp.agent.AgentLifecycle;
import io.fastdp.agent.cli.Main;
import io.fastdp.agent.cli.launch.LaunchCommand;
import io.fastdp.agent.feature.Features;
import io.fastdp.base.file.Directories;
import io.fastdp.base.log.LogOutput;
import io.fastdp.controller.datapath.SleeveEventAdapter;
import io.fastdp.diagnostics.events.EventFile;
import io.fastdp.diagnostics.events.FlightRecorder;
import io.fastdp.feature.Feature;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetlinkProtocol;
import io.fastdp.netlink.NetlinkTransport;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.LinkSpec;
import io.fastdp.netlink.route.RouteEvents;
import io.fastdp.netlink.route.RouteGroup;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.odp.VportNumber;
import io.fastdp.sleeve.forwarder.SleeveForwarder;
import io.fastdp.sleeve.path.UdpAddress;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * The build's training run for class data sharing (CDS), which shortens the agent's start. It connects two agents on
 * simulated kernels and then restarts them, once with a password, so that the JVM loads every class that is needed up
 * to an established connection. In a new network namespace, one agent also runs on the real kernel. {@code
 * scripts/build} runs it; the machine's network is not changed.
 *
 * <p>A class that only a real start needs is missing from the archive and loads more slowly. {@code
 * FASTDP_JAVA_OPTS=-Xlog:class+load} shows it with a source other than {@code shared objects file}.
 */
public final class CdsTrainingRun {

    private static final int FIRST_PORT = 20_000;

    private static final int LAST_PORT = 32_000;
    private static final int MAX_ATTEMPTS = 100;
    /** Index of {@code lo} in every network namespace. */
    private static final int LOOPBACK = 1;

    private static final long TIMEOUT_NANOS = 15_000_000_000L;
    private static final long PAUSE_NANOS = 50_000_000;
    /** The time in which an agent connects to its peer and runs its periodic work once. */
    private static final long FIRST_ROUNDS_NANOS = 1_000_000_000;

    private final Path directory;
    private final List<Node> nodes = new ArrayList<>();

    private CdsTrainingRun(Path directory) {
        this.directory = directory;
    }

    private record Node(SimulatedNode kernel, int meshPort, int statusPort, int apiPort, List<Closeable> agent) {}

    /**
     * Exits with status 0 if the agents connected to each other.
     *
     * @param arguments {@code isolated} if the process has a new network namespace, which the run may change
     */
    public static void main(String[] arguments) throws IOException {
        Path directory = Files.createTempDirectory("fastdp-training");
        boolean succeeded = false;
        EventFile events = EventFile.of(directory.resolve("agents-").toString());
        // A standalone agent process starts the recorder, too.
        FlightRecorder recorder = FlightRecorder.start(events, LogOutput.standardError());
        try {
            succeeded = new CdsTrainingRun(directory).run(List.of(arguments).contains("isolated") && enableLoopback());
        } finally {
            recorder.close();
            remove(directory);
        }
        if (!succeeded) {
            System.exit(1);
        }
        Main.main(new String[] {"help"}); // loads the command line's classes, which the agents bypassed
    }

    /** Returns false, and changes nothing, if the namespace is already in use. */
    private static boolean enableLoopback() throws NetlinkException {
        try (RouteNetlink route = RouteNetlink.open(NetlinkKernel.host())) {
            if (route.links().list().stream().anyMatch(Link::isUp)) {
                return false;
            }
            route.links().setUp(new LinkIndex(LOOPBACK));
            return true;
        }
    }

    private static void remove(Path directory) throws IOException {
        for (Path file : Directories.matching(directory, "*")) {
            Files.deleteIfExists(file);
        }
        Files.delete(directory);
    }

    private boolean run(boolean isolated) throws IOException {
        for (int i = 1; i <= 2; i++) {
            int meshPort = freePort();
            nodes.add(new Node(
                    new SimulatedNode(MacAddress.of(i), meshPort + 1),
                    meshPort,
                    freePort(),
                    freePort(),
                    new ArrayList<>()));
        }
        try {
            launch();
            boolean knowEachOther = awaitEstablished() && allocateAddresses() && awaitEndpoint() && readRealKernel();
            attachPod(true);
            KubernetesTraining.run(nodes.get(0).statusPort(), directory);
            for (Feature<?, ?> feature : Features.ALL) {
                feature.train();
            }
            stop();
            launch(); // with what they saved and what the kernels kept
            openSleeve();
            boolean restarted = knowEachOther && awaitEstablished() && allocateAddresses();
            stop();
            // The simulated kernels have no IPsec, so only the mesh is encrypted.
            launch("--password=only for this training run", "--trusted-subnets=127.0.0.0/8");
            boolean encrypted = awaitConnections("established unencrypted fastdp");
            stop();
            if (isolated) {
                runOnRealKernel();
            }
            return restarted && encrypted;
        } finally {
            stop();
        }
    }

    /** Loads the classes of VXLAN devices, the firewall and the source guard, as far as this kernel has them. */
    private void runOnRealKernel() {
        try {
            launch(1, nodes.get(1).kernel(), "--drop-password");
            launch(0, NetlinkKernel.host(), "--no-openvswitch", "--host-rules=auto", "--drop-password");
            attachPod(false);
            LockSupport.parkNanos(FIRST_ROUNDS_NANOS);
            page(nodes.get(0), "GET", "/status");
            page(nodes.get(0), "GET", "/metrics");
        } catch (IOException | IllegalStateException e) {
            System.err.println("the training run skips the real kernel: " + e);
        }
    }

    private void launch(String... more) {
        for (int i = 0; i < nodes.size(); i++) {
            launch(i, nodes.get(i).kernel(), more);
        }
    }

    private void stop() throws IOException {
        for (Node node : nodes) {
            for (Closeable agent : node.agent()) {
                agent.close();
            }
            node.agent().clear();
        }
    }

    /** Picks a port below the ephemeral range, so that no outgoing connection takes it before the agent listens. */
    private static int freePort() throws IOException {
        for (int tries = 0; ; tries++) {
            int port = ThreadLocalRandom.current().nextInt(FIRST_PORT, LAST_PORT);
            try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return probe.getLocalPort();
            } catch (BindException e) {
                if (tries == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private void launch(int index, NetlinkKernel kernel, String... more) {
        Node node = nodes.get(index);
        String name = MacAddress.of(index + 1L).toString();
        List<String> flags = new ArrayList<>(List.of(
                "--host=127.0.0.1",
                "--port=" + node.meshPort(),
                "--weave-bridge=" + SimulatedNode.BRIDGE,
                "--datapath=" + SimulatedNode.DATAPATH,
                "--name=" + name,
                "--nickname=training" + index,
                "--status-addr=127.0.0.1:" + node.statusPort(),
                "--http-addr=127.0.0.1:" + node.apiPort(),
                "--restrict-api=false", // Any user may build the program.
                "--db-prefix=" + directory.resolve("agent" + index + "-"),
                "--docker-api=",
                "--cni-socket=" + cniSocket(index),
                "--no-dns",
                "--host-rules=off",
                "--ipalloc-range=10.32.0.0/12",
                "--log-level=info"));
        flags.addAll(List.of(more));
        nodes.forEach(other -> flags.add("127.0.0.1:" + other.meshPort()));
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        int status = new LaunchCommand(Map.of(), nowhere, System.err, config -> {
                    try {
                        node.agent().add(AgentLifecycle.start(config, kernel));
                        return 0;
                    } catch (IOException e) {
                        throw new IllegalStateException("agent " + name + " cannot start", e);
                    }
                })
                .run(flags);
        if (status != 0) {
            throw new IllegalArgumentException("agent " + name + " refuses its flags");
        }
    }

    private boolean awaitEstablished() throws IOException {
        return awaitConnections("established fastdp");
    }

    private boolean awaitConnections(String state) throws IOException {
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        boolean established = false;
        while (!established && System.nanoTime() < deadline) {
            exchangeFrames();
            established = true;
            for (Node node : nodes) {
                established &= page(node, "GET", "/status/connections").contains(state);
            }
        }
        for (Node node : nodes) {
            for (String path : List.of("/status", "/report", "/metrics")) {
                established &= !page(node, "GET", path).isEmpty();
            }
        }
        return established;
    }

    private void exchangeFrames() {
        nodes.get(0).kernel().deliverTo(nodes.get(1).kernel());
        nodes.get(1).kernel().deliverTo(nodes.get(0).kernel());
        LockSupport.parkNanos(PAUSE_NANOS);
    }

    /** The agents establish the address ring; then each allocates two addresses and frees one. */
    private boolean allocateAddresses() throws IOException {
        boolean taken = true;
        for (Node node : nodes) {
            taken &= page(node, "POST", "/ip/kept").contains("10.");
            taken &= page(node, "POST", "/ip/training").contains("10.");
            taken &= page(node, "GET", "/ip").contains("training");
            taken &= page(node, "DELETE", "/ip/training").contains(" 204 ");
        }
        return taken;
    }

    /** A pod on the first node sends a frame, and the second node installs a flow for it. */
    private boolean awaitEndpoint() {
        MacAddress pod = MacAddress.parse("0a:58:0a:20:00:02");
        SimulatedNode first = nodes.get(0).kernel();
        SimulatedNode second = nodes.get(1).kernel();
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        first.podSends(pod);
        while (!second.hasFlow(pod.toString()) && System.nanoTime() < deadline) {
            // A late second dial may have replaced the connection, and the new one needs its heartbeats.
            exchangeFrames();
        }
        return second.hasFlow(pod.toString());
    }

    /** Loads the many classes for real netlink sockets, which simulated kernels bypass. Reading needs no privilege. */
    private static boolean readRealKernel() throws IOException {
        NetlinkKernel kernel = NetlinkKernel.host();
        try (RouteEvents events = RouteEvents.open(kernel, EnumSet.of(RouteGroup.LINK));
                RouteNetlink route = RouteNetlink.open(kernel);
                NetlinkTransport many = kernel.open(NetlinkProtocol.GENERIC)) {
            events.receive(Duration.ZERO);
            many.receiveMany(Duration.ZERO, datagram -> {});
            return !route.links().list().isEmpty();
        }
    }

    /**
     * Runs CNI ADD and DEL on a real network namespace. Without the privilege for that, a node's first pods start a
     * little slower.
     */
    private void attachPod(boolean simulated) throws IOException {
        try (NetworkNamespace pod = NetworkNamespace.create();
                RouteNetlink inside = RouteNetlink.open(pod.kernel())) {
            if (simulated) {
                // The simulated kernel only pretends to create this interface.
                inside.links().create(LinkSpec.veth("eth0", LinkSpec.peer("other")));
            }
            for (String command : List.of("ADD", "DEL")) {
                String answer = call(command, Path.of("/proc/self/fd/" + pod.fd()));
                if (answer.contains("\"code\"")) {
                    System.err.println(command + " failed in the training run: " + answer);
                }
            }
        } catch (NetlinkException e) {
            System.err.println("the training run skips pods: " + e.getMessage());
        }
    }

    private String call(String command, Path namespace) throws IOException {
        try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(cniSocket(0)))) {
            String call =
                    "fastdp-cni 1\nCNI_COMMAND=" + command + "\0CNI_CONTAINERID=training\0CNI_IFNAME=eth0\0CNI_NETNS="
                            + namespace + "\0\0{\"cniVersion\":\"1.0.0\",\"name\":\"weave\",\"type\":\"weave-net\"}";
            socket.write(ByteBuffer.wrap(call.getBytes(StandardCharsets.UTF_8)));
            socket.shutdownOutput();
            return new String(Channels.newInputStream(socket).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private Path cniSocket(int index) {
        return directory.resolve("cni" + index);
    }

    /**
     * Opens sleeve on the loopback device, since a simulated device cannot be captured. Without the privilege for that,
     * agents start a little slower.
     */
    private static void openSleeve() {
        SleeveEventAdapter events = new SleeveEventAdapter(event -> {}, Optional.of(new VportNumber(1)));
        try (SleeveForwarder sleeve = SleeveForwarder.open(
                PeerName.of(1),
                new UdpAddress(0, freePort()),
                new LinkIndex(LOOPBACK),
                "lo",
                events,
                () -> Duration.ZERO)) {
            sleeve.start();
            LockSupport.parkNanos(PAUSE_NANOS);
        } catch (IOException e) {
            System.err.println("the training run skips sleeve: " + e.getMessage());
        }
    }

    private static String page(Node node, String method, String path) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.apiPort())) {
            String request = method + " " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
