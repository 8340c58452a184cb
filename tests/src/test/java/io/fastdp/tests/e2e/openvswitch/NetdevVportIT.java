package io.fastdp.tests.e2e.openvswitch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faults.WithoutVxlanVportType;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes forward with openvswitch on a kernel that refuses its VXLAN vport type. */
@WithoutVxlanVportType
@SharedPair
class NetdevVportIT {
    private static final String VPORT = "vxlan-6784";

    @Test
    void firstPingsAndARestartCauseNoMissAndNoLoss(NodePair pair) {
        assertNoMissAndNoLoss(pair.cluster());
    }

    @Thorough
    @Test
    void withAPasswordNoFrameIsLostOrSentInTheClear() {
        try (Cluster cluster = Cluster.start(2, SharedPair.PASSWORD)) {
            RunningCommand plain = cluster.node(1).capture("udp port 6784");

            assertNoMissAndNoLoss(cluster);

            assertThat(Node.packets(plain)).isEmpty();
        }
    }

    private static void assertNoMissAndNoLoss(Cluster cluster) {
        Node node = cluster.node(1);
        TestPod left = node.pod("first", "10.32.1.10/12");
        TestPod right = cluster.node(2).pod("second", "10.32.2.10/12");
        cluster.awaitForwardingEntry(left, cluster.node(2));
        cluster.awaitForwardingEntry(right, node);
        String device = node.run("ip", "link", "show", VPORT).orFail().output();
        long before = cluster.misses();

        assertThat(left.ping(right, 5, 0.05).lost()).as("first pings lost").isZero();
        assertThat(cluster.misses() - before).as("misses of the first pings").isZero();
        node.awaitSaved(cluster.node(2), right);
        ContinuousPing ping = ContinuousPing.start(left, right);
        cluster.agent(1).kill();
        cluster.relaunch(1).awaitEstablished("fastdp", 1);
        ping.awaitAnswers(20, cluster::logs);

        ping.endWithoutLoss(cluster::logs);
        assertThat(cluster.misses() - before).as("misses at the restart").isZero();
        assertThat(cluster.agent(1).log()).contains("Bridge type is bridged_fastdp");
        assertThat(node.run("ip", "link", "show", VPORT).output())
                .isEqualTo(device)
                .contains("alias fastdp VXLAN vport");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"ip link delete " + VPORT, "ovs-dpctl del-if datapath " + VPORT, "ip link set " + VPORT + " down"
            })
    void agentRepairsTheVport(String damage, NodePair pair) {
        Cluster cluster = pair.cluster();
        Node node = cluster.node(1);

        node.run(damage.split(" ")).orFail();

        Await.until(
                "repaired vport",
                Lab.COMMAND_LIMIT,
                cluster::logs,
                () -> node.run("ip", "link", "show", "up", "master", "datapath")
                        .output()
                        .contains(VPORT));
        cluster.agents().forEach(agent -> agent.awaitEstablished("fastdp", 1));
        pair.left().awaitPing(pair.right(), cluster::logs);
    }

    @Test
    void runningAgentHandsBackABridgeWithoutADatapath() {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Agent agent = node.launch(List.of(), "--ipalloc-init=consensus=1");
            agent.awaitReady();
            agent.allocate("container");

            agent.request("POST", "/hand-back").orFail();

            assertThat(node.links())
                    .as(agent.log())
                    .contains("weave", "vethwe-pcap")
                    .doesNotContain("datapath", VPORT);
        }
    }

    @Test
    void datapathCommandDeletesOnlyTheDevicesThatItCreated(NodePair pair) {
        Node node = pair.cluster().node(1);
        node.run("ip", "link", "add", "foreign", "type", "vxlan", "external", "dstport", "7000")
                .orFail();
        node.fastdp("datapath", "add", "other").orFail();
        node.fastdp("datapath", "vport", "add", "other", "foreign").orFail();
        node.fastdp("datapath", "vport", "add", "other", "one", "--type", "vxlan", "--udp-port", "7001")
                .orFail();
        node.fastdp("datapath", "vport", "add", "other", "two", "--type", "vxlan", "--udp-port", "7002")
                .orFail();
        assertThat(node.fastdp("datapath", "show", "other").output()).contains("one (vxlan: dst_port=7001)");

        node.fastdp("datapath", "vport", "delete", "other", "one").orFail();
        assertThat(node.links()).contains("two").doesNotContain("one");
        node.fastdp("datapath", "delete", "other").orFail();

        assertThat(node.links()).contains("foreign").doesNotContain("two");
        node.run("ip", "link", "delete", "foreign").orFail();
    }
}
