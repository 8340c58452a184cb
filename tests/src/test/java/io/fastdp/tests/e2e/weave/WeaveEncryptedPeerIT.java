package io.fastdp.tests.e2e.weave;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.weave.SimulatedWeavePeer;
import io.fastdp.tests.lab.weave.WeaveFastdpOverlay;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** An agent with a password interoperates with a simulated Weave Net peer, whichever side dials. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class WeaveEncryptedPeerIT {
    private static final String PASSWORD = "wfvAwt7sj";
    private static final Duration LONGER_THAN_AN_AUDIT = Duration.ofSeconds(11);
    /** In each direction: what decides whether two kernels understand each other. */
    private static final Pattern ASSOCIATION = Pattern.compile(
            "src (\\S+) dst (\\S+)\\s+proto esp spi (\\S+) reqid \\S+ mode transport\\s+replay-window 0 flag esn\\s+"
                    + "aead (\\S+ \\S+ 128)");

    private Lab lab;
    private Node node;
    private Node other;
    private Agent agent;
    private TestPod ours;
    private TestPod theirs;
    private RunningCommand plain;
    private RunningCommand esp;

    @BeforeAll
    void start() {
        lab = Lab.open();
        node = lab.node(1);
        other = lab.node(2);
        theirs = SimulatedWeavePeer.pod(other, "theirs", "10.32.2.1/12");
        // Sleeve encrypts its own packets. Its later fragments and the ICMP errors that quote it have no port.
        plain = node.capture(
                "ip and not esp and not port 6783 and ip[6:2] & 0x1fff = 0 and not (icmp[0] = 3 and icmp[30:2] = 6783)");
        esp = node.capture("esp");
        agent = node.launch(List.of(), "--password=" + PASSWORD, "--ipalloc-init=consensus=1", "--rekey-after=1s");
        agent.awaitReady();
        ours = node.pod("ours", "10.32.1.1/12");
    }

    @AfterAll
    void stop() {
        if (lab != null) {
            lab.close();
        }
    }

    @Test
    @Order(1)
    void thePeerDials() throws IOException {
        try (SimulatedWeavePeer peer = new SimulatedWeavePeer(other, "theirs", SimulatedWeavePeer.BOTH, PASSWORD)) {
            peer.dial(node);

            assertEncryptedFastdp(peer);
            // Frames are under way while the peer stops and starts again.
            var _ = ours.start("steady", "ping", "-q", "-i", "0.01", theirs.address());
        }
    }

    /** The same peer started again, so that its keys are new. */
    @Test
    @Order(2)
    void theAgentDials() throws IOException {
        try (SimulatedWeavePeer peer = new SimulatedWeavePeer(other, "theirs", SimulatedWeavePeer.BOTH, PASSWORD)) {
            node.fastdp("connect", other.address()).orFail();

            assertEncryptedFastdp(peer);
            // Over an audit, at which another agent would be offered a new key.
            Await.pause(LONGER_THAN_AN_AUDIT);
            ours.awaitPing(theirs, () -> agent.log() + peer.complaints());
            assertThat(peer.complaints()).isEmpty();
        }
    }

    @Test
    @Order(3)
    void nothingWasSentInTheClear() {
        assertThat(Node.packets(esp)).isNotEmpty();
        assertThat(Node.packets(plain)).isEmpty();
    }

    private void assertEncryptedFastdp(SimulatedWeavePeer peer) {
        Await.until(
                "encrypted fastdp",
                Lab.COMMAND_LIMIT,
                () -> agent.connections() + agent.log() + peer.complaints(),
                () -> agent.connections().contains("established encrypted   fastdp"));
        ours.awaitPing(theirs, () -> agent.log() + peer.complaints());
        theirs.awaitPing(ours, () -> agent.log() + peer.complaints());
        assertThat(ours.mtu()).isEqualTo(WeaveFastdpOverlay.MTU);
        assertThat(associations(other)).hasSize(2).isSubsetOf(associations(node));
        assertThat(peer.complaints()).isEmpty();
    }

    private static List<List<String>> associations(Node on) {
        return ASSOCIATION
                .matcher(on.run("ip", "xfrm", "state").orFail().output())
                .results()
                .map(WeaveEncryptedPeerIT::groups)
                .toList();
    }

    private static List<String> groups(MatchResult found) {
        return List.of(found.group(1), found.group(2), found.group(3), found.group(4));
    }
}
