package io.fastdp.tests.e2e.ipam;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.host.DockerNode;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The fixed range on hosts without Kubernetes. */
@AnyConfiguration
@Needs(Need.DOCKER)
class FixedRangeIT {
    private static final String FLAG = "--fixed-range=10.32.0.0/24";
    private static final String ALONE = "--ipalloc-init=consensus=1";

    @Test
    void onlyClaimsUseTheRangeAndTheDoctorNamesEarlierHoldersAndOtherSettings() {
        try (Lab lab = Lab.open()) {
            Node one = lab.node(1);
            Node two = lab.node(2);
            Agent earlier = one.launch(List.of(), ALONE);
            earlier.awaitReady();
            assertThat(one.fastdp("ip", "allocate", "old").output()).contains("10.32.0.1/12");
            earlier.stop();

            Agent agent = one.launch(List.of(), ALONE, FLAG, Lab.ADMIT_NODES);
            agent.awaitReady();
            two.launch(List.of(one), "--fixed-range=10.32.0.0/23").awaitReady();

            assertThat(one.fastdp("ip", "allocate", "new").output()).contains("10.32.1.0/12");
            assertThat(one.fastdp("ip", "lookup", "old").output()).contains("10.32.0.1/12");
            assertThat(one.fastdp("ip", "allocate", "none", "10.32.0.0/25").errors())
                    .contains("are in the fixed range 10.32.0.0/24");
            two.fastdp("ip", "claim", "vm", "10.32.0.9/12").orFail();
            Await.until(
                    "the other node's claim",
                    Lab.COMMAND_LIMIT,
                    agent::log,
                    () -> agent.http("/report").output().contains("10.32.0.9\""));
            assertThat(one.fastdp("doctor").output())
                    .contains("warning: ", "this node has the fixed range 10.32.0.0/24, but node02 has 10.32.0.0/23")
                    .contains("allocated earlier: old (10.32.0.1)");
        }
    }

    @Test
    @Thorough
    void dockerGetsAnAddressOfTheRangeOnlyByNameAndTheDoctorNamesANodeWithoutTheFlag() throws IOException {
        try (Lab lab = Lab.open()) {
            List<Node> nodes = List.of(lab.node(1), lab.node(2));
            DockerNode host = new DockerNode(nodes.get(0), nodes, FLAG);
            nodes.get(1).launch(nodes).awaitReady();
            host.docker(DockerNode.CREATE_NETWORK + "--subnet 10.32.0.0/16 lab");

            host.run("named", "--network lab --ip 10.32.0.9");
            host.run("any", "--network lab");

            assertThat(host.address("any")).doesNotStartWith("10.32.0.");
            host.await("docker exec any ping -c1 -W1 10.32.0.9", "1 packets received");
            assertThat(host.agent().http("/report").output()).contains("10.32.0.9\"");
            Await.until(
                    "the doctor's warning",
                    Lab.COMMAND_LIMIT,
                    host.agent()::log,
                    () -> nodes.get(0).fastdp("doctor").output().contains("but node02 has none"));
        }
    }
}
