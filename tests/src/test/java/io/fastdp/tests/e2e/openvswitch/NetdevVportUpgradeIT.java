package io.fastdp.tests.e2e.openvswitch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faults.WithoutVxlanVportType;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.traffic.PingReport;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A node is rolled back to the release 290da586 and upgraded again, on a kernel where that release cannot use
 * openvswitch. The test prints the pause of each change, which the manual quotes.
 */
@WithoutVxlanVportType
@Needs(Need.PREVIOUS_RELEASE)
class NetdevVportUpgradeIT {

    @Test
    void containersStayAttachedIfTheAgentIsKilled() {
        assertRollbackAndUpgrade(Agent.End.KILL, "bridged_fastdp");
    }

    @Thorough
    @Test
    void containersStayAttachedWithAPassword() {
        assertRollbackAndUpgrade(Agent.End.TERM, "bridged_fastdp", SharedPair.PASSWORD);
    }

    @Thorough
    @Test
    void containersStayAttachedWithoutALinuxBridge() {
        assertRollbackAndUpgrade(Agent.End.TERM, "fastdp", "--no-bridged-fastdp");
    }

    private static void assertRollbackAndUpgrade(Agent.End end, String type, String... flags) {
        try (NodePair pair = NodePair.start(flags)) {
            Node node = pair.cluster().node(1);
            RunningCommand plain = node.capture("udp port 6784");

            replaceAgent(pair, end, Releases.program(Need.PREVIOUS_RELEASE), "vxlan");
            assertThat(node.links()).doesNotContain("datapath", "vxlan-6784");

            replaceAgent(pair, end, Environment.program(), type);
            assertThat(node.links()).contains("vxlan-6784").noneMatch(link -> link.startsWith("vethwe-x"));
            // From Linux 6.9 on, the earlier agent has a sender filter that would refuse all new peers if it stayed.
            Await.until(
                    "removal of the sender filter",
                    Lab.COMMAND_LIMIT,
                    pair.cluster()::logs,
                    () -> !node.run("nft", "list", "tables").output().contains("fastdp-vxlan"));
            assertThat(Node.packets(plain).isEmpty())
                    .as("no frame in the clear")
                    .isEqualTo(List.of(flags).contains(SharedPair.PASSWORD));
        }
    }

    private static void replaceAgent(NodePair pair, Agent.End end, Path program, String type) {
        Cluster cluster = pair.cluster();
        cluster.node(1).awaitSaved(cluster.node(2), pair.right());
        RunningCommand ping = pair.left().startPing(pair.right(), 100_000, 0.05);
        awaitReply(ping, cluster);

        end.of(cluster.agent(1));
        Agent agent = cluster.relaunch(1, program);
        agent.awaitEstablished("fastdp", 1);

        assertThat(agent.log()).contains("Bridge type is " + type);
        awaitReply(ping, cluster);
        double pause = PingReport.interrupt(ping, Lab.COMMAND_LIMIT).longestGapSeconds();
        System.out.printf("pause of the change to %s after %s: %.1f s%n", type, end, pause);
    }

    private static void awaitReply(RunningCommand ping, Cluster cluster) {
        int before = ping.output().length();
        Await.until(
                "reply", Lab.COMMAND_LIMIT, cluster::logs, () -> ping.output().indexOf("bytes from", before) >= 0);
    }
}
