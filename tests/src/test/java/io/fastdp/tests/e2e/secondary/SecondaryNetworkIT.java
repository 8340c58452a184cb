package io.fastdp.tests.e2e.secondary;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.e2e.secondary.Bypasses.Way;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Smoke;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An agent with {@code --secondary} keeps its host out of the network. */
@AnyConfiguration
@Smoke
class SecondaryNetworkIT {
    @Test
    void hostStaysOutOfTheNetwork() throws IOException {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Agent agent = node.launch(
                    List.of(), "--secondary", "--ipalloc-range=198.18.0.0/16", "--ipalloc-init=consensus=1");
            agent.awaitReady();
            Bypasses bypasses = new Bypasses(node, node.pod("pod", "198.18.0.2/16"));

            assertThat(node.fastdp("status").output()).contains("Mode: secondary network");
            assertThat(node.fastdp("expose").errors()).contains("secondary network", "cannot have an address");
            assertThat(node.run("ip", "-o", "address", "show", "weave").orFail().output())
                    .isEmpty();
            assertThat(bypasses.isOpen(Way.BRIDGED_TO_SERVICE)).isFalse();

            agent.kill();
            bypasses.shell(Bypasses.DELETE_TABLES, Bypasses.RESET_SETTINGS);
            assertThat(bypasses.isOpen(Way.BRIDGED_TO_SERVICE))
                    .as("without the protection")
                    .isTrue();
        }
    }
}
