package io.fastdp.tests.e2e.secondary;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.weave.WeaveRouter;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A secondary network shares neither a node nor a mesh with a real Weave Net router ({@code FASTDP_E2E_ORIGINAL}). */
@Thorough
class SecondaryBesideWeaveIT {
    @Test
    void agentRefusesTheRoutersNodeAndItsConnections() {
        WeaveRouter.assumeAvailable();
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Agent router = WeaveRouter.launch(node, List.of(), List.of());
            router.awaitReady();
            List<String> links = node.links();

            CommandResult refused = node.program(
                    "launch",
                    "--secondary",
                    "--db-prefix=" + lab.directory("secondary").resolve("state"));

            assertThat(refused.status()).as(refused::toString).isOne();
            assertThat(refused.errors()).contains("is the primary network of this node");
            assertThat(node.links()).isEqualTo(links);

            Agent other = lab.node(2).launch(List.of(node), "--secondary");
            Await.until(
                    "the refusal",
                    Lab.COMMAND_LIMIT,
                    other::log,
                    () -> other.connections().contains("--secondary must be the same on all nodes"));
            assertThat(router.isAlive()).isTrue();
        }
    }
}
