package io.fastdp.tests.e2e.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.SleeveAndDatapathNodes;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faults.UnloadedKernelModule;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import io.fastdp.tests.lab.traffic.MulticastTraffic;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters in which some nodes have no datapath, by configuration or because the kernel module is not loaded yet. */
@OnKernel(LabKernel.FULL_GUEST)
class SleeveAndDatapathNodesIT {

    private SleeveAndDatapathNodes nodes;

    @BeforeEach
    void open() {
        nodes = new SleeveAndDatapathNodes(Lab.open());
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    @Test
    void nodeWithADatapathAndNodeWithoutOneUseSleeve() {
        assertSleeve();
    }

    @Thorough
    @Test
    void nodeWhoseDatapathIsTheBridgeDoesToo() {
        assertSleeve("--no-bridged-fastdp");
    }

    private void assertSleeve(String... flags) {
        nodes.start(2, Set.of(2), flags);
        nodes.awaitEstablished("sleeve");

        assertThat(nodes.agent(1).connections()).contains("reason=the peer does not offer it");
        nodes.awaitTraffic(1, 2);
        nodes.awaitTraffic(2, 1);
        MulticastTraffic.assertEachOnce(nodes.pods());
    }

    /** Which of three nodes in a line has no datapath decides between which overlays the second relays. */
    @Thorough
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void nodeInTheMiddleRelays(int plain) {
        nodes.startLine(Set.of(plain));

        nodes.awaitTraffic(1, 3);
        assertThat(nodes.agent(2).log()).doesNotContain("Sleeve dropped a frame or packet: uncuttable");
        MulticastTraffic.assertEachOnce(nodes.pods());
    }

    @Thorough
    @Test
    void agentsMoveToADatapathWhenTheModuleAppears() {
        try (UnloadedKernelModule hidden = UnloadedKernelModule.hide(nodes.lab().directory("empty"))) {
            nodes.start(2, Set.of());
            nodes.awaitEstablished("fastdp");
            assertThat(nodes.agent(1).log())
                    .as("%s", hidden)
                    .contains("Bridge type is vxlan (this kernel has no openvswitch");
            assertThat(nodes.agent(1).http("/status").output()).contains("waiting for 'modprobe openvswitch'");
            MulticastTraffic.awaitReachable(nodes.pods());

            nodes.agent(1).stop();
            nodes.relaunch(Environment.program(), 1, false);
            nodes.awaitEstablished("fastdp");
            MulticastTraffic.awaitReachable(nodes.pods());
        }

        nodes.agents()
                .forEach(agent -> Await.until(
                        "a datapath",
                        Lab.COMMAND_LIMIT,
                        agent::log,
                        () -> agent.log().contains("Sniffing traffic on datapath")));
        nodes.awaitEstablished("fastdp");
        MulticastTraffic.awaitReachable(nodes.pods());
        assertThat(nodes.lab().node(1).links()).noneMatch(link -> link.startsWith("vethwe-x"));
        nodes.agents().forEach(agent -> assertThat(agent.log()).containsOnlyOnce("Bridge type is bridged_fastdp"));
    }
}
