package io.fastdp.tests.e2e.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.Smoke;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Traffic follows pods that move and survives link flaps, without leaking state. */
@RunsIn({Configuration.VXLAN, Configuration.OPENVSWITCH})
@SharedPair
@Smoke
class PodMoveAndLinkFlapIT {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void podThatMovesToAnotherNodeIsFollowed(NodePair pair) {
        Cluster cluster = pair.cluster();
        TestPod pod = cluster.node(2).pod("moving", "10.32.2.20/12");
        String mac = pod.mac();
        cluster.awaitForwardingEntry(pod, cluster.node(1));
        pair.left().awaitPing(pod, cluster::logs);
        cluster.node(2).detach(pod);

        TestPod moved = cluster.node(1).pod("moved", pod.cidr());
        if (!moved.mac().equals(mac)) {
            moved.run("ip", "link", "set", moved.device(), "address", mac).orFail();
            moved.run("ping", "-c", "1", "-W", "1", pair.right().address());
        }

        pair.left().awaitPing(moved, cluster::logs);
        pair.right().awaitPing(moved, cluster::logs);
        Node old = cluster.node(2);
        Await.until(
                "no way to the old node",
                LIMIT,
                cluster::logs,
                () -> cluster.node(1).forwardingEntries().stream()
                        .noneMatch(way -> way.startsWith(mac)
                                || (way.contains("dst=" + mac) && way.contains("dst=" + old.address() + ","))));
    }

    @Thorough
    @Test
    void linkFlapsLeaveNothingBehind(NodePair pair) {
        Cluster cluster = pair.cluster();
        Node node = cluster.node(1);
        int ways = node.forwardingEntries().size();
        List<String> devices = node.links();
        int vports = vports(node);
        Agent.ResourceUsage before = cluster.agent(1).resourceUsage();

        String port = cluster.node(2).underlayPort();
        List<String> flap = List.of("link set " + port + " down", "link set " + port + " up");
        Lab.ip(Collections.nCopies(100, flap).stream().flatMap(List::stream).toList());

        pair.left().awaitPing(pair.right(), cluster::logs);
        Await.until(
                "as many ways as before",
                LIMIT,
                () -> String.join("\n", node.forwardingEntries()),
                () -> node.forwardingEntries().size() == ways);
        assertThat(node.links()).containsExactlyInAnyOrderElementsOf(devices);
        assertThat(vports(node)).isEqualTo(vports);
        // The JVM may start a service thread or open a jar of its own late; a leak would be dozens.
        Agent.ResourceUsage after = cluster.agent(1).resourceUsage();
        assertThat(after.threads()).isLessThanOrEqualTo(before.threads() + 2);
        assertThat(after.files()).isLessThanOrEqualTo(before.files() + 3);
    }

    private static int vports(Node node) {
        return node.links().contains("datapath") ? node.vports() : 0;
    }
}
