package io.fastdp.tests.e2e.weave;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.TransmitChecksum;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node rolls back to Weave Net: the router gets its addresses back, and pod traffic continues. */
@RunsIn(Configuration.VXLAN)
class WeaveRollbackIT {

    @Test
    void nodeKeepsItsPodsAndWeaveNetGetsItsAddresses() throws Exception {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Agent agent = node.launch(List.of(node), "--no-fastdp", "--host-rules=auto", "--ipalloc-init=consensus=1");
            agent.awaitReady();
            TestPod left = node.pod("left");
            TestPod right = node.pod("right");
            Path data = lab.directory(node.name()).resolve("weavedata.db");

            String done = node.program("hand-back").orFail().output();

            assertThat(done)
                    .contains("wrote " + data + ": addresses in use 2, owned ", "Weave Net's router can start here");
            assertThat(data).isNotEmptyFile();
            assertThat(node.run("sh", "-c", "iptables-save; iptables-legacy-save; nft list ruleset")
                            .output())
                    .doesNotContainIgnoringCase("weave", "fastdp");
            assertThat(node.inside(() -> TransmitChecksum.isOffloaded("vethwe-bridge")))
                    .as("Weave Net sends frames as it captures them")
                    .isFalse();
            left.awaitPing(right, () -> done);

            // And forth again.
            Agent next = node.launch(List.of(node), "--no-fastdp", "--ipalloc-init=consensus=1");
            next.awaitReady();
            assertThat(next.addresses()).contains(left.address(), right.address());
            assertThat(node.inside(() -> TransmitChecksum.isOffloaded("vethwe-bridge")))
                    .isTrue();
            byte[] before = Files.readAllBytes(data);
            node.pod("third");
            next.stop();
            assertThat(Files.readAllBytes(data)).as("has the third address").isNotEqualTo(before);

            // Also of an agent that has ended.
            String prefix = "--db-prefix=" + lab.directory(node.name()).resolve("weave");
            assertThat(node.program("hand-back", prefix).orFail().output())
                    .contains("wrote " + data + ": addresses in use 3, owned ");
        }
    }

    /** An agent without peers or containers has no ring yet, and therefore no journal. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void agentThatHasSavedNothingIsHandedBack(boolean killed) {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Agent agent = node.launch(List.of(), "--no-fastdp", "--host-rules=auto");
            agent.awaitReady();
            Path state = lab.directory(node.name());
            if (killed) {
                agent.kill();
            }
            assertThat(state.resolve("weaveipam.journal")).doesNotExist();

            String done = node.program("hand-back", "--db-prefix=" + state.resolve("weave"))
                    .orFail()
                    .output();

            assertThat(done).contains("no addresses to hand back", "Weave Net's router can start here");
            assertThat(state.resolve("weavedata.db")).doesNotExist();
        }
    }
}
