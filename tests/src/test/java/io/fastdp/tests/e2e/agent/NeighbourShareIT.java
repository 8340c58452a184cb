package io.fastdp.tests.e2e.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.teardown.NodeTeardown;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A container scans a subnet, and fills the neighbour table that all network namespaces share. */
@Thorough
@RunsIn(Configuration.MAIN)
class NeighbourShareIT {
    private static final String CAPACITY = "net.ipv4.neigh.default.gc_thresh3";

    @Test
    void scannerIsNamedAndSuffersAlone() throws IOException {
        Environment.requireOwnKernel();
        String usualCapacity =
                Lab.shell("sysctl -n " + CAPACITY).orFail().output().strip();
        try (Lab lab = Lab.open()) {
            Lab.ip("netns attach node01 1"); // Only the first network namespace has the table's counters.
            Cluster cluster = Cluster.start(lab, 2);
            TestPod scanner = cluster.node(1).pod("scanner");
            TestPod bystander = cluster.node(1).pod("bystander");
            TestPod remote = cluster.node(2).pod("remote");
            bystander.awaitPing(remote, cluster::logs);
            Lab.shell("sysctl -qw " + CAPACITY + "=128").orFail();

            // At most 200 addresses a second: each holds its entry for 3 s at first, and for 60 ms later.
            scanner.start("scan", "bash", "-c", """
                    for i in {0..60000}; do
                        echo >/dev/udp/10.46.$((i / 250)).$((i % 250 + 1))/9
                        ((i % 10)) || sleep 0.05
                    done""");

            Await.until(
                    "a status that names the scanner",
                    Lab.COMMAND_LIMIT,
                    cluster::logs,
                    () -> cluster.agent(1)
                            .http("/status")
                            .output()
                            .matches("(?s).*container \\S+ \\(port \\S+\\) fills the neighbour table.*"));
            Await.pause(Duration.ofSeconds(2)); // The older entries keep their timers for a second.
            for (int round = 0; round < 10; round++) {
                bystander.run("ip", "neigh", "flush", "all").orFail();
                assertThat(bystander.ping(remote, 2, 0.1).lost()).isZero();
            }
            assertThat(bystander
                            .run("sysctl", "-n", "net.ipv4.neigh." + bystander.device() + ".retrans_time_ms")
                            .output())
                    .isEqualToIgnoringWhitespace("1000");
        } finally {
            Lab.shell("sysctl -qw " + CAPACITY + "=" + usualCapacity).orFail();
            NodeTeardown.removeNetwork(NetlinkKernel.host(), "weave", "datapath");
        }
    }
}
