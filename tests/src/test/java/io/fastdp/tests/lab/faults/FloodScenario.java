package io.fastdp.tests.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Floods an overlay's UDP port with {@link ForgedUdpSender}, and asserts that the agent and its connections survive.
 */
public final class FloodScenario {

    /** The whole claim is made with 10 million. */
    public static final int PACKETS = Environment.number("FASTDP_E2E_HOSTILE", 100_000);

    private static final int VXLAN_HEADER = 8;

    private FloodScenario() {}

    /** By the second node, with what it overheard of the pods' traffic; {@code what} names the overlay. */
    public static void assertSurvived(NodePair pair, String what, int port) throws IOException {
        // A ping with a count waits only one interval for its last replies, and sleeve can be slower on a busy machine.
        ContinuousPing ping = ContinuousPing.start(pair.left(), pair.right());
        ping.awaitAnswers(10, pair.cluster()::logs);
        ping.endWithoutLoss(pair.cluster()::logs);
        assertSurvived(pair, what, port, pair.cluster().node(2), capture(pair, port, pair.left(), pair.right()));
    }

    /**
     * By any node, with packets like these.
     *
     * @return how many packets were sent to that port
     */
    public static long assertSurvived(NodePair pair, String what, int port, Node attacker, List<byte[]> overheard)
            throws IOException {
        Agent agent = pair.cluster().agent(1);
        String logBefore = agent.log();
        long sent;
        try (ForgedUdpSender hostile = from(attacker, pair, overheard)) {
            sent = hostile.flood(port, PACKETS);
        }
        assertThat(agent.isAlive()).as(what).isTrue();
        assertThat(agent.log().substring(logBefore.length()))
                .as(what)
                .doesNotContain("internal error", "connection deleted");
        pair.left().awaitPing(pair.right(), agent::log);
        return sent;
    }

    /** What the first node receives on a port while one pod pings another. */
    public static List<byte[]> capture(NodePair pair, int port, TestPod left, TestPod right) throws IOException {
        List<byte[]> overheard =
                ForgedUdpSender.capture(pair.cluster().node(1), port, () -> left.ping(right, 100, 0.01));
        assertThat(overheard).hasSizeGreaterThan(50);
        return overheard;
    }

    /** These VXLAN packets, and each with both MAC addresses zero: the agent must look at some, should a neighbour have moved. */
    public static List<byte[]> withHeartbeats(List<byte[]> packets) {
        List<byte[]> all = new ArrayList<>(packets);
        for (byte[] packet : packets) {
            byte[] zeroed = packet.clone();
            Arrays.fill(zeroed, VXLAN_HEADER, VXLAN_HEADER + 12, (byte) 0);
            all.add(zeroed);
        }
        return all;
    }

    /** A sender on this node, whose packets go to the first one. */
    public static ForgedUdpSender from(Node attacker, NodePair pair, List<byte[]> overheard) throws IOException {
        return new ForgedUdpSender(attacker, pair.cluster().node(1), overheard, 42);
    }
}
