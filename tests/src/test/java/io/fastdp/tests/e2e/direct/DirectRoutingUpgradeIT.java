package io.fastdp.tests.e2e.direct;

import static io.fastdp.tests.lab.direct.RoundTrip.DIRECT;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.direct.DirectCluster;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two nodes with direct routing are rolled back to the latest release one by one, and are upgraded again. */
@RunsIn(Configuration.VXLAN)
@Thorough
@Needs(Need.LATEST_RELEASE)
class DirectRoutingUpgradeIT {
    @ParameterizedTest
    @EnumSource(names = {"TERM", "KILL"})
    void nodesOfDifferentReleasesRouteDirectlyAndLoseNothing(Agent.End end) {
        Lab lab = Lab.open();
        Consumer<Node> prepare = node -> {
            node.enableForwarding();
            DirectCluster.filterReversePaths(node, 1);
        };
        try (DirectCluster cluster = DirectCluster.start(lab, 2, prepare)) {
            cluster.await(DIRECT);
            ContinuousPing ping = ContinuousPing.start(cluster.pod(1), cluster.pod(2));

            for (Path program : List.of(Releases.program(Need.LATEST_RELEASE), Environment.program())) {
                for (int number = 1; number <= 2; number++) {
                    cluster.node(number).awaitSaved(cluster.node(3 - number), cluster.pod(3 - number));
                    end.of(cluster.agent(number));
                    cluster.relaunch(number, program);
                    cluster.await(DIRECT);
                }
            }

            ping.awaitAnswers(20, cluster::describe);
            ping.endWithoutLoss(cluster::describe);
        }
    }
}
