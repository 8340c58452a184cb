package io.fastdp.tests.e2e.weave;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.weave.SimulatedWeavePeer;
import io.fastdp.tests.lab.weave.WeaveSleeveOverlay;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * An agent interoperates with simulated Weave Net peers over unencrypted VXLAN, and over sleeve with and without
 * encryption.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class WeaveUnencryptedPeerIT {
    private static final String PASSWORD = "wfvAwt7sj";
    private static final Duration NOTICED = Duration.ofSeconds(150);

    private Lab lab;
    private Node node;
    private Agent agent;
    private TestPod ours;
    private TestPod theirs;
    private SimulatedWeavePeer peer;

    @BeforeAll
    void start() throws IOException {
        lab = Lab.open();
        node = lab.node(1);
        agent = node.launch(
                List.of(lab.node(2)),
                "--ipalloc-init=consensus=1",
                "--admit=" + lab.node(3).address());
        theirs = SimulatedWeavePeer.pod(lab.node(2), "theirs", "10.32.2.1/12");
        peer = new SimulatedWeavePeer(lab.node(2), "theirs", SimulatedWeavePeer.BOTH, "");
        agent.awaitReady();
        ours = node.pod("ours", "10.32.1.1/12");
    }

    @AfterAll
    void stop() throws IOException {
        if (peer != null) {
            peer.close();
        }
        if (lab != null) {
            lab.close();
        }
    }

    @Test
    @Order(1)
    void vxlanInTheClear() {
        awaitCarrier("fastdp", agent, peer);
        assertPings(ours, theirs, peer);
        String mac = theirs.mac();
        assertThat(node.flows())
                .as("flows by which the kernel knows where the pod is")
                .anyMatch(flow -> flow.matches(".*dst=" + mac + "\\).* packets:[1-9].*set\\(tunnel.*"))
                .anyMatch(flow -> flow.matches(".*tunnel\\(.*src=" + mac + ",.* packets:[1-9].*"));
    }

    @Test
    @Order(2)
    void sleeveInTheClear() throws IOException {
        TestPod pod = SimulatedWeavePeer.pod(lab.node(3), "plain", "10.32.3.1/12");
        try (SimulatedWeavePeer plain =
                new SimulatedWeavePeer(lab.node(3), "plain", SimulatedWeavePeer.NO_FASTDP, "")) {
            plain.dial(node);

            assertSleeve(agent, ours, pod, plain, 1438);
        }
    }

    @Test
    @Order(3)
    void sealedSleeve() throws IOException {
        Agent sealing = lab.node(4).launch(List.of(), "--password=" + PASSWORD, "--ipalloc-init=consensus=1");
        TestPod pod = SimulatedWeavePeer.pod(lab.node(5), "sealed", "10.32.5.1/12");
        try (SimulatedWeavePeer sealed =
                new SimulatedWeavePeer(lab.node(5), "sealed", SimulatedWeavePeer.NO_FASTDP, PASSWORD)) {
            sealing.awaitReady();
            lab.node(4).fastdp("connect", lab.node(5).address()).orFail();

            assertSleeve(sealing, lab.node(4).pod("sealing", "10.32.4.1/12"), pod, sealed, 1414);
        }
        sealing.stop();
    }

    /** Weave Net keeps flows when it changes the overlay, and so only pods that it has not seen yet get answers at once. */
    @Thorough
    @Test
    @Order(4)
    void blockedVxlanFallsBackToSleeveAndRecovers() {
        tc(NodePair.blocking(NodePair.BOTH_WAYS));
        awaitCarrier("sleeve", agent, peer);
        assertPings(node.pod("late", "10.32.1.2/12"), theirs, peer);

        tc(NodePair.unblocking(NodePair.BOTH_WAYS));
        awaitCarrier("fastdp", agent, peer);
        assertPings(ours, theirs, peer);
    }

    private static void assertSleeve(Agent agent, TestPod ours, TestPod theirs, SimulatedWeavePeer peer, int mtu) {
        awaitCarrier("sleeve", agent, peer);
        assertPings(ours, theirs, peer);
        Await.until(
                "path MTU of " + mtu,
                Lab.COMMAND_LIMIT,
                () -> peer.findings() + agent.connections(),
                () -> peer.findings().equals(Optional.of(new WeaveSleeveOverlay.Findings(mtu, true)))
                        && agent.connections().contains("mtu=" + mtu));
    }

    /** Waits until each end sends by this overlay. */
    private static void awaitCarrier(String overlay, Agent agent, SimulatedWeavePeer peer) {
        Pattern line = Pattern.compile(" established .*" + overlay + " +" + peer.name());
        Await.until(
                overlay + " to " + peer.name(),
                NOTICED,
                () -> agent.connections() + agent.log() + peer.carrier() + peer.complaints(),
                () -> peer.carrier().equals(Optional.of(overlay))
                        && line.matcher(agent.connections()).find());
    }

    private static void assertPings(TestPod ours, TestPod theirs, SimulatedWeavePeer peer) {
        ours.awaitPing(theirs, () -> peer.complaints().toString());
        theirs.awaitPing(ours, () -> peer.complaints().toString());
        assertThat(peer.complaints()).isEmpty();
    }

    private void tc(List<String> lines) {
        lines.forEach(line -> node.run(("tc " + line).split(" ")).orFail());
    }
}
