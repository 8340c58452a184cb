package io.fastdp.tests.e2e.nat;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.PasswordFiles;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.nat.NatCluster;
import io.fastdp.tests.lab.nat.Sites;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The password changes on three nodes that WireGuard connects, and then again without the third. */
@Thorough
class TunnelPasswordIT {
    @Test
    void changeLosesNoPingAndRemovesTheKeyOfALostHost() {
        try (NatCluster cluster = new NatCluster()) {
            PasswordFiles files = PasswordFiles.create(cluster.lab().directory("secret"), "first");
            cluster.sites().publicNode(1, false);
            cluster.sites().home(2, Sites.Router.STRICT);
            cluster.sites().home(3, Sites.Router.STRICT);
            List<Agent> agents = Stream.of(1, 2, 3)
                    .map(number -> cluster.launch(number, NatCluster.FLAG, files.flag()))
                    .toList();
            cluster.awaitTunnel(1, 2);
            cluster.awaitTunnel(1, 3);
            cluster.awaitTunnel(2, 3);
            cluster.pod(2).awaitPing(cluster.pod(1), cluster::describe);
            cluster.pod(2).awaitPing(cluster.pod(3), cluster::describe);
            ContinuousPing remaining = ContinuousPing.start(cluster.pod(2), cluster.pod(1));
            ContinuousPing homes = ContinuousPing.start(cluster.pod(2), cluster.pod(3));

            change(files, "second", agents, "use the new one");
            cluster.awaitTunnel(2, 3);
            homes.endWithoutLoss(cluster::describe);
            cluster.agent(3).kill();
            change(
                    files,
                    "third",
                    agents.subList(0, 2),
                    "still used by " + cluster.node(3).name());

            Await.until(
                    "the removal of the key",
                    Lab.COMMAND_LIMIT,
                    cluster::describe,
                    () -> cluster.wireGuardPeers(1) == 1 && cluster.wireGuardPeers(2) == 1);
            assertThat(cluster.pod(3).reaches(cluster.pod(2))).isFalse();
            remaining.endWithoutLoss(cluster::describe);
        }
    }

    private static void change(PasswordFiles files, String password, List<Agent> agents, String status) {
        files.add(password);
        agents.forEach(agent -> PasswordFiles.awaitStatus(agent, status));
        files.removeOld();
        agents.forEach(agent -> PasswordFiles.awaitStatus(agent, ""));
    }
}
