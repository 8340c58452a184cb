package io.fastdp.tests.bench.containers;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.e2e.docker.DockerRestartIT;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.host.DockerNode;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Measures DNS among ten agents, and the delay that the plugin adds to Docker. */
@OnKernel(LabKernel.ANY)
@Needs(Need.DOCKER)
class DockerBench {
    private static final int PEERS = 10;
    private static final int CONTAINERS = 1000;

    @Test
    void namesOfManyContainers() {
        try (Cluster cluster = Cluster.start(
                PEERS, "--no-dns=false", "--dns-listen-address=127.0.0.1:53", "--resolv-conf=/dev/null")) {
            for (int each = 0; each < CONTAINERS; each++) {
                String path = "/name/c%d/10.32.%d.%d?fqdn=c%1$d.weave.local".formatted(each, each / 256, each % 256);
                cluster.agent(1 + each % PEERS).request("PUT", path).orFail();
            }
            for (Agent agent : cluster.agents()) {
                Await.until(
                        "all names",
                        Lab.COMMAND_LIMIT,
                        agent::log,
                        () -> agent.http("/status/dns").output().lines().count() == CONTAINERS);
            }

            double[] millis = cluster.node(1).inside(DockerBench::askForAll);

            Figures.record(
                    Subject.CONTAINERS,
                    "DNS query, 1000 names on 10 nodes: median",
                    millis[CONTAINERS / 2],
                    "ms",
                    Goal.atMost(1));
            Figures.record(
                    Subject.CONTAINERS,
                    "DNS query, 1000 names on 10 nodes: 99th percentile",
                    millis[CONTAINERS * 99 / 100],
                    "ms");
        }
    }

    /** How long each took, sorted. */
    private static double[] askForAll() throws IOException {
        double[] millis = new double[CONTAINERS];
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(InetAddress.getLoopbackAddress(), 53);
            socket.setSoTimeout((int) Lab.COMMAND_LIMIT.toMillis());
            for (int each = 0; each < CONTAINERS; each++) {
                long start = System.nanoTime();
                byte[] answer = ask(socket, "c" + each);
                millis[each] = (System.nanoTime() - start) / 1e6;
                assertThat(answer).endsWith(10, 32, each / 256, each % 256);
            }
        }
        Arrays.sort(millis);
        return millis;
    }

    /** Returns the response to a query for the IPv4 addresses of a short name. */
    static byte[] ask(DatagramSocket socket, String label) throws IOException {
        byte[] name = label.getBytes(StandardCharsets.US_ASCII);
        byte[] query = Bytes.concat(
                HexFormat.of().parseHex("000101000001000000000000"), new byte[] {(byte) name.length}, name, new byte[] {
                    0, 0, 1, 0, 1
                });
        DatagramPacket answer = new DatagramPacket(new byte[512], 512);
        socket.send(new DatagramPacket(query, query.length));
        socket.receive(answer);
        return Arrays.copyOf(answer.getData(), answer.getLength());
    }

    /**
     * Each container starts as soon as the one before it has released its address. Except on an internal network, Docker
     * gives it a second interface, on {@code docker_gwbridge}.
     */
    @ParameterizedTest
    @ValueSource(strings = {"--flows", "--flows=false"})
    void runOfShortContainers(String flag) throws IOException {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            DockerNode host = new DockerNode(node, List.of(node), flag);
            host.agent().awaitReady();
            host.docker(DockerNode.CREATE_NETWORK + "--subnet 10.32.0.0/13 lab");
            host.docker(DockerNode.CREATE_NETWORK + "--subnet 10.40.0.0/13 --internal inner");
            compareWithBridge(host, "lab", "docker run with " + flag);
            compareWithBridge(host, "inner", "docker run with " + flag + " on an internal network");
        }
    }

    private static void compareWithBridge(DockerNode host, String network, String what) {
        double[] ratios = new double[7];
        for (int round = 0; round < ratios.length; round++) {
            ratios[round] = timeOfRuns(host, network) / timeOfRuns(host, "bridge");
        }
        Arrays.sort(ratios);
        Figures.record(
                Subject.CONTAINERS,
                what + ", relative to Docker's bridge",
                ratios[ratios.length / 2],
                "times",
                Goal.atMost(1.2));
    }

    /** The first run is not timed, because it follows one on another network. */
    private static double timeOfRuns(DockerNode host, String network) {
        String run = "run --rm --network " + network + " box sleep 0";
        host.docker(run);
        long start = System.nanoTime();
        for (int i = 0; i < 3; i++) {
            host.docker(run);
        }
        return System.nanoTime() - start;
    }

    @Test
    void stopAndReboot() throws IOException {
        try (Lab lab = Lab.open()) {
            List<Node> nodes = List.of(lab.node(1), lab.node(2));
            DockerNode host = new DockerNode(nodes.get(0), nodes);
            DockerNode other = new DockerNode(nodes.get(1), nodes);
            host.agent().awaitEstablished("fastdp", 1);
            host.docker(DockerNode.CREATE_NETWORK + "--subnet 10.32.0.0/12 lab");
            for (int each = 1; each <= 5; each++) {
                host.run("web" + each, "--network lab --restart always");
            }
            other.awaitName("web1", host.address("web1"));

            long start = System.nanoTime();
            host.docker("stop web1");
            other.awaitName("web1");
            Figures.record(
                    Subject.CONTAINERS,
                    "time from docker stop until the name is gone on another node",
                    (System.nanoTime() - start) / 1e9,
                    "s",
                    Goal.atMost(2));

            for (boolean dockerFirst : new boolean[] {true, false}) {
                Duration waited = DockerRestartIT.reboot(host, dockerFirst);
                host.await("docker ps -q | wc -l", "5");
                Figures.record(
                        Subject.CONTAINERS,
                        "reboot " + (dockerFirst ? "without" : "with") + " a running agent: time until Docker answers",
                        waited.toMillis() / 1e3,
                        "s",
                        Goal.atMost(10));
            }

            host.shell("pkill -STOP -f 'agent.cli.Mai[n] launch'").orFail();
            start = System.nanoTime();
            assertThat(host.shell("docker run --rm --network lab box sleep 0").errors())
                    .contains("its agent does not respond");
            Figures.record(
                    Subject.CONTAINERS,
                    "docker run with a frozen agent: time until it fails",
                    (System.nanoTime() - start) / 1e9,
                    "s",
                    Goal.atMost(10));
        }
    }
}
