package io.fastdp.tests.e2e.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faults.ForgedVxlan;
import io.fastdp.tests.lab.run.AlsoOnKernel;
import io.fastdp.tests.lab.run.LabKernel;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A node with a password rejects cleartext VXLAN from non-members, even with a valid tunnel ID. */
@SharedPair({SharedPair.PASSWORD, SharedPair.TRUSTED})
@AlsoOnKernel(LabKernel.UML)
class ForgedVxlanIT {
    private static final int FASTDP = 6784;
    private static final int FRAME = 60;
    private static final int FRAMES = 20;

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String PLAIN_REFUSED = "XfrmInTmplMismatch";
    private static final String DROPPED_BY_AGENT = "fastdp_misses_from_strangers_total";

    @Test
    void framesOfANonMemberAreDroppedByTheKernel(NodePair pair) throws IOException {
        assertRefused(pair);
        assertThat(received(pair, stranger(pair))).isZero();
        assertThat(pair.cluster().agent(2).metric(DROPPED_BY_AGENT)).isZero();
    }

    @Thorough
    @Test
    void framesOfATrustedHostThatIsNoPeerAreDropped(NodePair pair) throws IOException {
        Agent agent = pair.cluster().agent(2);
        Node trusted = pair.cluster().node(3);

        assertThat(received(pair, trusted)).isZero();

        // The agent drops those that come before its flow against the rest of them.
        assertThat(agent.metric(DROPPED_BY_AGENT)).isPositive();
        assertThat(agent.metric(DROPPED_BY_AGENT) + droppedByFlow(pair, trusted))
                .isEqualTo(FRAMES);
    }

    @Thorough
    @Test
    void framesOfANonMemberAreDroppedWhileTheAgentIsDown(NodePair pair) throws IOException {
        Cluster cluster = pair.cluster();
        cluster.agent(2).kill();
        assertRefused(pair);
        Agent next = cluster.relaunch(2);
        assertRefused(pair);
        next.awaitEstablished("fastdp", 1);

        assertThat(received(pair, stranger(pair))).isZero();
    }

    @Thorough
    @Test
    void framesOfANonMemberAreDroppedWhilePeersUseSleeve(NodePair pair) throws IOException {
        byte[] forged = ForgedVxlan.packet(pair, 2, FRAME); // while a flow tells the tunnel id
        pair.moveToSleeve();

        assertThat(received(pair, stranger(pair), forged)).isZero();

        pair.unblockVxlan(NodePair.BOTH_WAYS);
        pair.cluster().agents().forEach(agent -> agent.awaitEstablished("fastdp", 1));
        pair.cluster().awaitForwardingEntry(pair.right(), pair.cluster().node(1));
    }

    @Thorough
    @Test
    void policiesGoWhenTheNetworkGivesUpItsPassword(NodePair pair) {
        Cluster cluster = pair.cluster();
        cluster.agents().forEach(Agent::kill);
        cluster.relaunchWith(1, "--drop-password");
        cluster.relaunchWith(2, "--drop-password");

        for (int number = 1; number <= 2; number++) {
            Node node = cluster.node(number);
            Await.until("no policy", LIMIT.multipliedBy(2), node::policies, () -> node.countXfrm("policy") == 0);
            cluster.agent(number).awaitEstablished("fastdp", 1);
        }
        pair.left().awaitPing(pair.right(), cluster::logs);
        SharedPair.Network.close();
    }

    private static Node stranger(NodePair pair) {
        return pair.cluster().node(4);
    }

    private static long droppedByFlow(NodePair pair, Node from) {
        return pair.cluster().node(2).flows().stream()
                .filter(flow -> flow.contains("src=" + from.address()) && flow.endsWith("actions:drop"))
                .mapToLong(flow -> Long.parseLong(flow.replaceAll(".*packets:(\\d+),.*", "$1")))
                .sum();
    }

    private static void assertRefused(NodePair pair) throws IOException {
        Node node = pair.cluster().node(2);
        long before = node.xfrmErrors(PLAIN_REFUSED);
        send(pair, stranger(pair), ForgedVxlan.packet(pair, 2, FRAME));
        assertThat(node.xfrmErrors(PLAIN_REFUSED) - before).isEqualTo(FRAMES);
    }

    /** How many of some frames from a host arrive in the pod behind the second node. */
    private static int received(NodePair pair, Node from) throws IOException {
        return received(pair, from, ForgedVxlan.packet(pair, 2, FRAME));
    }

    private static int received(NodePair pair, Node from, byte[] forged) throws IOException {
        TestPod pod = pair.right();
        RunningCommand capture = pod.start(
                "capture", "tcpdump", "-n", "-l", "-q", "-i", pod.device(), "ether proto " + ForgedVxlan.ETHER_TYPE);
        Await.until("capture", LIMIT, capture::errors, () -> capture.errors().contains("listening on"));
        send(pair, from, forged);
        Await.pause(Duration.ofSeconds(1));
        return Node.packets(capture).size();
    }

    private static void send(NodePair pair, Node from, byte[] forged) throws IOException {
        InetAddress to = InetAddress.getByName(pair.cluster().node(2).address());
        try (NetworkNamespace inside = NetworkNamespace.ofPath(from.namespace());
                DatagramSocket socket = inside.call(() -> new DatagramSocket())) {
            for (int i = 0; i < FRAMES; i++) {
                socket.send(new DatagramPacket(forged, forged.length, to, FASTDP));
            }
        }
    }
}
