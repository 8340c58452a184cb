package io.fastdp.tests.e2e.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.host.DockerNode;
import io.fastdp.tests.lab.policy.ListedFlows;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The flow history names the containers of real Docker daemons, also after they have ended. */
@AnyConfiguration
@Thorough
@Needs(Need.DOCKER)
class DockerFlowsIT {
    @Test
    void containersOfBothHostsHaveTheirNames() throws IOException {
        try (Lab lab = Lab.open()) {
            List<Node> nodes = List.of(lab.node(1), lab.node(2));
            DockerNode one = new DockerNode(nodes.get(0), nodes, "--flows");
            DockerNode two = new DockerNode(nodes.get(1), nodes, "--flows");
            for (DockerNode host : List.of(one, two)) {
                host.agent().awaitEstablished("fastdp", 1);
                host.docker(DockerNode.CREATE_NETWORK + "--subnet 10.32.0.0/16 lab");
            }
            two.run("web", "--network lab");

            // Each job runs for only milliseconds.
            String web = two.address("web");
            List<String> expected = new ArrayList<>();
            for (int job = 1; job <= 5; job++) {
                one.docker("run --rm --name job%d --ip 10.32.9.%1$d --network lab box sh -c '! nc %2$s 81'"
                        .formatted(job, web));
                expected.add("job" + job + " web 81/tcp allowed");
            }

            for (Node node : nodes) {
                ListedFlows.awaitNamed(node, "--local");
                assertThat(ListedFlows.of(node, "--local", "--workload", "web")).containsOnlyKeys(expected);
            }
        }
    }
}
