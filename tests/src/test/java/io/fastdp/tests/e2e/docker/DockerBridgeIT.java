package io.fastdp.tests.e2e.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import org.junit.jupiter.api.Test;

/** Containers on Docker's own bridge, when that bridge shares the overlay's subnet and is connected to it. */
@AnyConfiguration(repeatedInMain = false)
@Needs(Need.DOCKER)
class DockerBridgeIT {
    private static final String MASQUERADE = "-t nat -A POSTROUTING -s 10.32.0.0/12 ! -o docker0 -j MASQUERADE";

    @Test
    void containersOfAJoinedBridgeAreInTheNetworkAsThemselves() {
        try (Cluster cluster = Cluster.start(2, "--host-rules=auto")) {
            Node node = cluster.node(1);
            TestPod beside = dockerContainer(node);
            TestPod near = node.pod("near", "10.32.1.1/12");
            TestPod far = cluster.node(2).pod("far", "10.32.2.1/12");
            assertThat(far.reaches(beside)).isFalse();

            node.fastdp("attach-bridge").orFail();

            beside.awaitPing(far, cluster.agent(1)::log);
            assertSeenAsItself(far, beside);
            assertSeenAsItself(near, beside);
            node.fastdp("attach-bridge").orFail();
            beside.awaitPing(far, cluster::logs);

            node.fastdp("detach-bridge").orFail();

            assertThat(far.reaches(beside)).isFalse();
            assertThat(node.links()).contains("docker0").noneMatch(link -> link.startsWith("vethweb"));
        }
    }

    private static TestPod dockerContainer(Node node) {
        TestPod container = TestPod.create(node.lab(), "beside", "10.32.9.2/12");
        Lab.ip("-n %s link add docker0 type bridge", node.name());
        Lab.ip("-n %s link add docker1 master docker0 type veth peer name eth0 netns beside", node.name());
        Lab.ip("-n beside address add %s dev eth0", container.cidr());
        Lab.ip("-n beside link set eth0 up");
        Lab.ip("-n %s link set docker1 up", node.name());
        Lab.ip("-n %s link set docker0 up", node.name());
        Lab.ip("-n %s address add 10.32.9.1/12 dev docker0", node.name());
        // In whichever flavour this kernel has; it meets bridged frames where br_netfilter is loaded.
        node.run("sh", "-c", "iptables-nft " + MASQUERADE + " || iptables-legacy " + MASQUERADE)
                .orFail();
        return container;
    }

    private static void assertSeenAsItself(TestPod from, TestPod beside) {
        RunningCommand capture = beside.start("capture", "tcpdump", "-n", "-l", "-q", "-i", "eth0", "icmp");
        Await.until(
                "a request of " + from,
                Lab.COMMAND_LIMIT,
                capture::output,
                () -> from.reaches(beside) && capture.output().contains("echo request"));
        assertThat(Node.packets(capture))
                .filteredOn(line -> line.contains("echo request"))
                .allMatch(line -> line.contains(from.address() + " > " + beside.address()));
    }
}
