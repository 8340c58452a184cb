package io.fastdp.tests.e2e.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.host.DockerNode;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.RunsIn;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests Docker hosts without {@code --isolate-subnets}, which the main configuration would set. */
@RunsIn(Configuration.VXLAN)
@Thorough
@Needs(Need.DOCKER)
class IsolationDefaultIT {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void newHostFollowsItsNetworkAndKeepsThatSettingAlone(boolean isolates) throws IOException {
        try (Lab lab = Lab.open()) {
            List<Node> nodes = List.of(lab.node(1), lab.node(2));
            DockerNode founder = isolates
                    ? DockerNode.withDefaultIsolation(nodes.get(0), nodes)
                    : new DockerNode(nodes.get(0), nodes, "--isolate-subnets=false");
            founder.agent().awaitReady();

            DockerNode joiner = DockerNode.withDefaultIsolation(nodes.get(1), nodes);

            joiner.agent().awaitEstablished("fastdp", 1);
            assertIsolation(founder, isolates);
            assertIsolation(joiner, isolates);

            founder.cutPower();
            joiner.killAgent();
            joiner.startAgent();

            assertIsolation(joiner, isolates);
        }
    }

    private static void assertIsolation(DockerNode host, boolean isOn) {
        host.agent().awaitReady();
        String status = host.agent().http("/status").output();
        assertThat(status.contains(" Isolation: ")).as(status).isEqualTo(isOn);
    }
}
