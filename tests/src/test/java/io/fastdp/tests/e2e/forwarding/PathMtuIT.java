package io.fastdp.tests.e2e.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

/**
 * The pod MTU is detected if it is not configured, follows changes of the path MTU, and is reported to pods that exceed
 * it.
 */
@RunsIn({Configuration.VXLAN, Configuration.OPENVSWITCH})
@SharedPair
class PathMtuIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void podsGetWhatTheUnderlayCarries(NodePair pair) {
        Agent agent = pair.cluster().agent(1);

        assertFullSize(pair, 1450);
        awaitStatus(agent, "PodMTU: 1450 (path to node02 over VXLAN)");
        assertThat(agent.metric("fastdp_pod_mtu_bytes")).isEqualTo(1450);
        assertThat(agent.http("/report").output()).contains("\"MTU\": 1450,");
    }

    @Test
    void podsFollowAPathThatShrinks(NodePair pair) {
        Cluster cluster = pair.cluster();

        underlay(cluster, 1400);

        awaitMtu(pair.left(), 1350);
        awaitMtu(pair.right(), 1350);
        assertFullSize(pair, 1350);
        awaitStatus(cluster.agent(2), "PodMTU: 1350 (path to node01 over VXLAN)");
        assertThat(cluster.node(1).pod("late", "10.32.1.2/12").mtu()).isEqualTo(1350);

        underlay(cluster, 1500);

        awaitMtu(pair.left(), 1450);
        awaitMtu(pair.right(), 1450);
    }

    @Thorough
    @Test
    void jumboFramesReachPods() {
        try (NodePair pair = NodePair.start(9000)) {
            assertFullSize(pair, 8950);
        }
    }

    @Thorough
    @Test
    void encryptedJumboFramesReachPods() {
        Assumptions.assumeTrue(Environment.encryptedOverlay().equals("fastdp"), "needs a kernel with ESP");
        try (NodePair pair = NodePair.start(9000, SharedPair.PASSWORD)) {
            assertFullSize(pair, 8916);
            awaitStatus(pair.cluster().agent(1), "PodMTU: 8916 (path to node02 over VXLAN in ESP)");
            // The kernel is of the same opinion.
            TestPod left = pair.left();
            left.run("ip", "link", "set", left.device(), "mtu", "65000").orFail();
            assertThat(fullSize(left, pair.right(), 8917)).isFalse();
            assertThat(left.run("ip", "route", "get", pair.right().address()).output())
                    .contains("mtu 8916");
        }
    }

    /** A switch that drops what is too large and tells no sender. */
    @Thorough
    @Test
    void hopThatDropsSilentlyIsFound() {
        try (NodePair pair = NodePair.start(1500)) {
            Cluster cluster = pair.cluster();

            cluster.lab().dropLarger(cluster.node(1), 1400);
            cluster.lab().dropLarger(cluster.node(2), 1400);

            awaitMtu(pair.left(), 1350);
            awaitMtu(pair.right(), 1350);
            assertThat(cluster.agent(1).connections()).contains("established fastdp");
            assertThat(cluster.agent(1).log()).doesNotContain("no longer receives our frames");
        }
    }

    /**
     * A kernel drops without a word what is larger than the receiving pod's MTU, so a path of two nodes matters to the
     * third.
     */
    @Thorough
    @Test
    void podsOfAllNodesFollowThePathBetweenTwo() {
        try (Cluster cluster = Cluster.start(3)) {
            List<TestPod> pods = new ArrayList<>();
            for (int number = 1; number <= 3; number++) {
                pods.add(cluster.node(number).pod("pod" + number, "10.32." + number + ".1/12"));
            }
            TestPod second = pods.get(1);
            assertThat(fullSize(second, pods.get(0), 1450)).isTrue();

            lower(cluster.node(1), cluster.node(3), 1400);
            lower(cluster.node(3), cluster.node(1), 1400);
            pods.forEach(pod -> awaitMtu(pod, 1350));

            assertThat(fullSize(second, pods.get(0), 1350)).isTrue();
            assertThat(ping(second, pods.get(0), 1450).errors()).contains("mtu=1350");
            awaitStatus(cluster.agent(2), "PodMTU: 1350 (node01 sets the limit; its status says why)");
            awaitStatus(cluster.agent(1), "PodMTU: 1350 (path to node03 over VXLAN)");
        }
    }

    @Thorough
    @Test
    void givenMtuHolds() {
        try (Cluster cluster = Cluster.start(1500, 2, "--mtu=1300")) {
            TestPod left = cluster.node(1).pod("left", "10.32.1.1/12");

            assertThat(left.mtu()).isEqualTo(1300);
            awaitStatus(cluster.agent(1), "PodMTU: 1300 (--mtu)");
        }
    }

    private static void assertFullSize(NodePair pair, int mtu) {
        awaitMtu(pair.left(), mtu);
        assertThat(fullSize(pair.left(), pair.right(), mtu)).isTrue();
        assertThat(fullSize(pair.left(), pair.right(), mtu + 1)).isFalse();
    }

    /** Whether a packet of this size goes and its answer comes. */
    private static boolean fullSize(TestPod from, TestPod to, int size) {
        return ping(from, to, size).status() == 0;
    }

    private static CommandResult ping(TestPod from, TestPod to, int size) {
        String options = "ping -n -M do -c 3 -i 0.2 -W 1 -s " + (size - 28) + " " + to.address();
        return from.run(options.split(" "));
    }

    private static void awaitMtu(TestPod pod, int mtu) {
        Await.until("MTU " + mtu + " of " + pod, LIMIT, () -> String.valueOf(pod.mtu()), () -> pod.mtu() == mtu);
    }

    private static void awaitStatus(Agent agent, String line) {
        Await.until(
                line,
                LIMIT,
                () -> agent.http("/status").output(),
                () -> agent.http("/status").output().contains(line));
    }

    /** The kernel of a node knows that the way to another carries no more. */
    private static void lower(Node from, Node to, int mtu) {
        from.run(("ip route replace " + to.address() + "/32 dev eth0 mtu " + mtu).split(" "))
                .orFail();
    }

    private static void underlay(Cluster cluster, int mtu) {
        for (int number = 1; number <= 2; number++) {
            Lab.ip("-n %s link set eth0 mtu %d", cluster.node(number).name(), mtu);
        }
    }
}
