package io.fastdp.tests.e2e.openvswitch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faults.WithoutVxlanVportType;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node whose tunnel is a netdev vport is rolled back to the latest release and upgraded again, during a ping. */
@WithoutVxlanVportType
@Needs(Need.LATEST_RELEASE)
class NetdevVportUpgradeIT {

    @Test
    void noPingIsLostIfTheAgentIsKilled() {
        assertRollbackAndUpgrade(Agent.End.KILL, "bridged_fastdp");
    }

    @Thorough
    @Test
    void noPingIsLostWithAPassword() {
        assertRollbackAndUpgrade(Agent.End.TERM, "bridged_fastdp", SharedPair.PASSWORD);
    }

    @Thorough
    @Test
    void noPingIsLostWithoutALinuxBridge() {
        assertRollbackAndUpgrade(Agent.End.TERM, "fastdp", "--no-bridged-fastdp");
    }

    private static void assertRollbackAndUpgrade(Agent.End end, String type, String... flags) {
        try (NodePair pair = NodePair.start(flags)) {
            Cluster cluster = pair.cluster();
            Node node = cluster.node(1);
            RunningCommand plain = node.capture("udp port 6784");
            ContinuousPing ping = ContinuousPing.start(pair.left(), pair.right());

            for (Path program : List.of(Releases.program(Need.LATEST_RELEASE), Environment.program())) {
                node.awaitSaved(cluster.node(2), pair.right());
                end.of(cluster.agent(1));
                Agent agent = cluster.relaunch(1, program);
                agent.awaitEstablished("fastdp", 1);
                ping.awaitAnswers(20, cluster::logs);

                assertThat(agent.log()).contains("Bridge type is " + type);
                assertThat(node.links()).contains("vxlan-6784").noneMatch(link -> link.startsWith("vethwe-x"));
            }

            ping.endWithoutLoss(cluster::logs);
            assertThat(Node.packets(plain).isEmpty())
                    .as("no frame in the clear")
                    .isEqualTo(List.of(flags).contains(SharedPair.PASSWORD));
        }
    }
}
