package io.fastdp.tests.lab.direct;

import static io.fastdp.tests.lab.direct.RoundTrip.TUNNEL;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.traffic.TcpStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Nodes on one switch, with connected agents and one pod each. */
public final class DirectCluster implements AutoCloseable {
    public static final String RANGE = "10.32.0.0/12";
    public static final String ON = "--direct-routing";
    /** Explicit, because {@code FASTDP_E2E_DIRECT_ROUTING} may have turned it on for all agents. */
    public static final String OFF = "--direct-routing=false";

    private static final String HOST_RULES = "--host-rules=auto";
    /** Several times as long as the agents need to prove a path that works. */
    private static final Duration OBSERVATION = Duration.ofSeconds(4);

    private final Cluster cluster;
    private final List<TestPod> pods = new ArrayList<>();

    private DirectCluster(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Starts agents with direct routing and these flags. */
    public static DirectCluster start(int size, String... flags) {
        return start(Lab.open(), size, node -> {}, flags);
    }

    /** Prepares each node before its agent starts. The lab is closed with the cluster. */
    public static DirectCluster start(Lab lab, int size, Consumer<Node> prepare, String... flags) {
        try {
            for (int number = 1; number <= size; number++) {
                prepare.accept(lab.node(number));
            }
        } catch (RuntimeException | AssertionError e) {
            lab.close();
            throw e;
        }
        return of(Cluster.start(lab, size, withDefaults(flags)));
    }

    /** Attaches a pod to each node of a running cluster, which is closed with the result. */
    public static DirectCluster of(Cluster cluster) {
        DirectCluster direct = new DirectCluster(cluster);
        try {
            for (int number = 1; number <= cluster.agents().size(); number++) {
                direct.pods.add(cluster.node(number).pod("pod" + number));
            }
        } catch (RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
        return direct;
    }

    private static String[] withDefaults(String... flags) {
        return Stream.concat(Stream.of(ON, HOST_RULES), Stream.of(flags)).toArray(String[]::new);
    }

    /** Sets {@code rp_filter} for all interfaces of a node: 1 is strict, and 2 is loose. */
    public static void filterReversePaths(Node node, int mode) {
        node.run("sysctl", "-qw", "net.ipv4.conf.all.rp_filter=" + mode).orFail();
    }

    public Lab lab() {
        return cluster.lab();
    }

    public Node node(int number) {
        return cluster.node(number);
    }

    public Agent agent(int number) {
        return cluster.agent(number);
    }

    /** The pod that this node got at the start. */
    public TestPod pod(int number) {
        return pods.get(number - 1);
    }

    /** Starts the next agent of a node with direct routing and these flags, and waits until it is connected. */
    public void relaunch(int number, String... flags) {
        cluster.relaunchWith(number, withDefaults(flags))
                .awaitEstablished("", cluster.agents().size() - 1);
    }

    /** Starts the next agents of all nodes with direct routing and these flags, and waits until they are connected. */
    public void relaunchAll(String... flags) {
        int size = cluster.agents().size();
        for (int number = 1; number <= size; number++) {
            cluster.relaunchWith(number, withDefaults(flags));
        }
        cluster.agents().forEach(agent -> agent.awaitEstablished("", size - 1));
    }

    /** Starts another program on a node with the flags of its last agent, and waits until it is connected. */
    public void relaunch(int number, Path program) {
        cluster.relaunch(number, program).awaitEstablished("", cluster.agents().size() - 1);
    }

    /** Gives a node an address on the bridge, and returns the node as an end of pings. */
    public TestPod expose(int number) {
        String address = node(number)
                .fastdp("expose")
                .orFail()
                .output()
                .lines()
                .findFirst()
                .orElseThrow();
        return TestPod.existing(lab(), node(number).name(), address + "/12");
    }

    public RoundTrip ping(TestPod from, TestPod to, String... options) {
        return RoundTrip.ofPing(lab(), from, to, options);
    }

    /** Waits until a ping travels the expected way, and returns the elapsed time. */
    public Duration await(RoundTrip expected, TestPod from, TestPod to, String... options) {
        return expected.await(lab(), from, to, this::describe, options);
    }

    /** Waits until a ping between the pods of nodes 1 and 2 travels the expected way. */
    public Duration await(RoundTrip expected) {
        return await(expected, pod(1), pod(2));
    }

    /** Waits until a TCP stream between the two pods travels the expected way. */
    public void await(RoundTrip expected, TcpStream stream, TestPod from, TestPod to) {
        expected.await(lab(), stream, from, to, this::describe);
    }

    /** Waits for a first reply, and asserts that all pings of the next seconds are answered through the tunnel. */
    public void assertStaysInTunnel(TestPod from, TestPod to) {
        from.awaitPing(to, this::describe);
        for (long end = System.nanoTime() + OBSERVATION.toNanos(); System.nanoTime() - end < 0; ) {
            assertThat(ping(from, to)).as(this::describe).isEqualTo(TUNNEL);
            Await.pause(Duration.ofMillis(200));
        }
    }

    /** Returns the connections and logs of all agents, for failure messages. */
    public String describe() {
        return cluster.agents().stream().map(Agent::connections).collect(Collectors.joining()) + cluster.logs();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
