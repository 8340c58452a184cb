package io.fastdp.tests.e2e.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.concurrent.Threads;
import io.fastdp.controller.shares.SharedResource;
import io.fastdp.netlink.packet.NeighbourSocket;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One container exhausts a resource. The status names it, and a bystander on its node notices nothing. */
@Thorough
@RunsIn(Configuration.MAIN)
class ContainerSharesIT {
    private static final String CONNTRACK_MAX = "net.netfilter.nf_conntrack_max";
    private static final int METRICS_PORT = 6781;
    private static final int OUTSIDE_PORT = 8080;
    private static final int TIMEOUT_MILLIS = 10_000;

    private final List<Closeable> sockets = new CopyOnWriteArrayList<>();
    private Lab lab;
    private Cluster cluster;
    private TestPod offender;
    private TestPod bystander;
    private TestPod remote;
    private String outsideHost;
    private String gateway;
    private String usualCapacity;

    @BeforeEach
    void start() throws IOException {
        Environment.requireOwnKernel();
        lab = Lab.open();
        outsideHost = lab.ownAddress();
        serveOutside();
        Path resolvers = Files.writeString(lab.directory("etc").resolve("resolv.conf"), "nameserver " + outsideHost);
        cluster = Cluster.start(
                lab,
                2,
                "--host-rules=auto",
                "--no-dns=false",
                "--dns-listen-address=0.0.0.0:53",
                "--resolv-conf=" + resolvers,
                "--metrics-addr=0.0.0.0:" + METRICS_PORT);
        Node node = cluster.node(1);
        node.enableForwarding();
        gateway = node.fastdp("expose").orFail().output().strip();
        offender = node.pod("offender");
        bystander = node.pod("bystander");
        remote = cluster.node(2).pod("remote");
        for (TestPod each : List.of(offender, bystander)) {
            each.run("ip", "route", "replace", "default", "via", gateway).orFail();
            each.awaitPing(remote, cluster::logs);
        }
        usualCapacity =
                Lab.shell("sysctl -n " + CONNTRACK_MAX).orFail().output().strip();
    }

    @AfterEach
    void stop() throws IOException {
        for (Closeable each : sockets) {
            each.close();
        }
        if (usualCapacity != null) {
            Lab.shell("sysctl -qw " + CONNTRACK_MAX + "=" + usualCapacity).orFail();
        }
        if (lab != null) {
            lab.close();
        }
    }

    /** {@link NeighbourShareIT} has the remaining resource. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NEIGHBOURS")
    void offenderIsNamedAndSuffersAlone(SharedResource resource) {
        Runnable misbehaviour = misbehaviour(resource);

        Await.until("a status that names the offender", Lab.COMMAND_LIMIT, this::describe, () -> {
            misbehaviour.run();
            return status().matches("(?s).*container \\S+ \\(port \\S+\\) " + excess(resource) + ".*");
        });

        for (int round = 0; round < 5; round++) {
            misbehaviour.run();
            assertThatTheBystanderWorks();
        }
        assertThat(cluster.node(1).fastdp("doctor").output()).contains(excess(resource));
        assertThat(cluster.agent(1).connections()).contains("fastdp");

        cluster.node(1).detach(offender);

        Await.until("a clean status", Lab.COMMAND_LIMIT, this::status, () -> !status().contains("(port "));
        cluster.node(1).pod("newcomer").awaitPing(remote, cluster::logs);
    }

    private static String excess(SharedResource resource) {
        return switch (resource) {
            case HTTP_CONNECTIONS -> "holds too many connections to the agent";
            case DNS_QUERIES -> "has too many unanswered DNS queries";
            case DNS_CONNECTIONS -> "holds too many connections to the name server";
            case CONNTRACK -> "fills the conntrack table";
            case RARE_FRAMES -> "sends frames with too many different VLANs";
            case MISSES -> "sends too many frames for which openvswitch has no flow";
            case NEIGHBOURS -> "fills the neighbour table";
            case MAC_ADDRESSES -> "sends from too many MAC addresses";
        };
    }

    private Runnable misbehaviour(SharedResource resource) {
        if (resource == SharedResource.CONNTRACK) {
            Lab.shell("sysctl -qw " + CONNTRACK_MAX + "=1000").orFail();
        }
        String towardsRemote = remote.mac().replace(":", "");
        String own = offender.mac().replace(":", "");
        int[] rounds = {0};
        return switch (resource) {
            case HTTP_CONNECTIONS -> () -> connect(gateway, METRICS_PORT, 70);
            case DNS_CONNECTIONS -> () -> connect(gateway, 53, 150);
            case CONNTRACK ->
                () -> {
                    connect(outsideHost, OUTSIDE_PORT, 200);
                    Await.pause(Duration.ofMillis(500));
                };
            case DNS_QUERIES -> this::askForADeadName;
            case RARE_FRAMES ->
                () -> {
                    int first = 300 * rounds[0]++;
                    offender.sendFrames(
                            300,
                            each -> towardsRemote + own + "81000005%04x".formatted(0x1000 + (first + each) % 0x7000));
                };
            case MISSES -> {
                sendToUnknownAddresses(own);
                yield () -> {};
            }
            case NEIGHBOURS -> throw new IllegalArgumentException();
            case MAC_ADDRESSES ->
                () -> {
                    int first = 300 * rounds[0]++;
                    offender.sendFrames(300, each -> towardsRemote + "0277%08x".formatted(first + each) + "88b5");
                };
        };
    }

    private void connect(String address, int port, int count) {
        lab.inside(offender.toString(), () -> {
            for (int i = 0; i < count; i++) {
                SocketChannel channel = SocketChannel.open();
                sockets.add(channel);
                channel.configureBlocking(false);
                channel.connect(new InetSocketAddress(address, port));
                Thread.sleep(2);
            }
            return count;
        });
    }

    private void askForADeadName() {
        lab.inside(offender.toString(), () -> {
            try (DatagramSocket socket = new DatagramSocket()) {
                for (int id = 0; id < 400; id++) {
                    socket.send(query(id, "dead"));
                    Thread.sleep(1);
                }
            }
            return true;
        });
    }

    /** Asks for the address of a name with one label of four letters in the domain {@code test}. */
    private DatagramPacket query(int id, String label) {
        byte[] message = ByteBuffer.allocate(27)
                .putShort((short) id)
                .put(HexFormat.of().parseHex("01000001000000000000"))
                .put(("\4" + label + "\4test\0").getBytes(StandardCharsets.US_ASCII))
                .putInt(0x0001_0001)
                .array();
        return new DatagramPacket(message, message.length, new InetSocketAddress(gateway, 53));
    }

    /** Sends up to 50 000 frames a second, each to a new MAC address, until the container is detached. */
    private void sendToUnknownAddresses(String source) {
        String device = offender.device();
        LinkIndex card = Lab.routing(
                offender.toString(),
                route -> route.links().get(device).orElseThrow().index());
        NeighbourSocket socket = lab.inside(offender.toString(), () -> NeighbourSocket.ofArp(card, device));
        sockets.add(socket);
        int[] sent = {0};
        untilClosed(() -> {
            for (int i = 0; i < 500; i++) {
                byte[] header = HexFormat.of().parseHex("0278%08x".formatted(sent[0]++) + source + "88b5");
                socket.send(ByteBuffer.allocate(64).put(header).array(), card);
            }
            Await.pause(Duration.ofMillis(10));
        });
    }

    @Test
    void oneContainerCannotFillTheForwardingTable() {
        Runnable misbehaviour = misbehaviour(SharedResource.MAC_ADDRESSES);
        Await.until("the limit", Lab.COMMAND_LIMIT, this::describe, () -> {
            misbehaviour.run();
            return cluster.node(1)
                    .run("nft", "list", "table", "bridge", "fastdp-shares")
                    .succeeded();
        });
        long before = learntAddresses();

        for (int round = 0; round < 15; round++) {
            misbehaviour.run();
        }

        assertThat(learntAddresses() - before).isBetween(1L, 2048L);
        offender.awaitPing(remote, cluster::logs);
    }

    private long learntAddresses() {
        return cluster.node(1)
                .run("bridge", "fdb", "show", "br", "weave")
                .orFail()
                .output()
                .lines()
                .filter(line -> line.startsWith("02:77:"))
                .count();
    }

    private void assertThatTheBystanderWorks() {
        assertThat(bystander.ping(remote, 3, 0.1).lost()).isZero();
        lab.inside(bystander.toString(), () -> {
            try (Socket outside = new Socket();
                    Socket probe = new Socket();
                    DatagramSocket lookup = new DatagramSocket()) {
                outside.connect(new InetSocketAddress(outsideHost, OUTSIDE_PORT), TIMEOUT_MILLIS);

                probe.connect(new InetSocketAddress(gateway, METRICS_PORT), TIMEOUT_MILLIS);
                probe.setSoTimeout(TIMEOUT_MILLIS);
                probe.getOutputStream().write("GET /live HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                assertThat(new String(probe.getInputStream().readNBytes(12), StandardCharsets.US_ASCII))
                        .endsWith("200");

                DatagramPacket answer = new DatagramPacket(new byte[512], 512);
                lookup.setSoTimeout(TIMEOUT_MILLIS);
                lookup.send(query(1, "live"));
                lookup.receive(answer);
                assertThat(answer.getData()[3] & 0xf).as("the response code").isZero();
            }
            return true;
        });
    }

    private String describe() {
        return status()
                + cluster.node(1)
                        .run("sysctl", "net.netfilter.nf_conntrack_count")
                        .output()
                + "misses: " + cluster.agent(1).metric("fastdp_misses_total")
                + cluster.logs();
    }

    private String status() {
        return cluster.agent(1).http("/status").output();
    }

    /** Starts a server that keeps its connections open, and a name server that ignores the name {@code dead.test}. */
    private void serveOutside() throws IOException {
        ServerSocket server = new ServerSocket();
        DatagramSocket names = new DatagramSocket(new InetSocketAddress(outsideHost, 53));
        sockets.addAll(List.of(server, names));
        server.bind(new InetSocketAddress(outsideHost, OUTSIDE_PORT), 1024);
        untilClosed(() -> sockets.add(server.accept()));
        untilClosed(() -> {
            DatagramPacket packet = new DatagramPacket(new byte[512], 512);
            names.receive(packet);
            if (packet.getData()[13] != 'd') {
                packet.getData()[2] |= (byte) 0x80;
                names.send(packet);
            }
        });
    }

    private interface Step {
        void run() throws IOException;
    }

    private static void untilClosed(Step step) {
        Threads.start("outside", () -> {
            try {
                while (true) {
                    step.run();
                }
            } catch (IOException closed) {
                // The test is over.
            }
        });
    }
}
