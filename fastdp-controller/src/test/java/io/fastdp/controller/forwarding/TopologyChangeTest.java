package io.fastdp.controller.forwarding;

import static io.fastdp.controller.forwarding.ForwardingFixture.name;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.mesh.peer.PeerName;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Node 3 of a ring gets the broadcasts of node 1 from node 2, until the connection between those two ends. */
class TopologyChangeTest {
    private static final String REST = "2-3 3-4 4-5 5-1";

    private final ForwardingFixture scene = ForwardingFixture.in("1-2 " + REST, 3);

    private Set<PeerName> relayedTo() {
        return scene.state.routingTable().peer(name(1)).orElseThrow().broadcastTo();
    }

    @Test
    void aReversedHopIsUsedOnceBothEndsHaveReportedTheChange() {
        scene.mesh("1>2 " + REST);
        assertThat(relayedTo()).isEmpty();
        ForwardingState before = scene.state;

        scene.mesh(REST);

        assertThat(relayedTo()).containsExactly(name(2));
        assertThat(scene.state.forwardsLike(before)).isFalse();
    }

    @Test
    void aReversedHopIsUsedAfterTheTimeoutIfOneEndStaysSilent() {
        scene.mesh("1>2 " + REST);

        scene.pass(TopologyChange.TIMEOUT.minusMillis(1));
        assertThat(relayedTo()).isEmpty();
        assertThat(ForwardingStateMachine.nextWake(scene.state, scene.now)).contains(TopologyChange.TIMEOUT);
        scene.pass(Duration.ofMillis(1));

        assertThat(relayedTo()).containsExactly(name(2));
    }
}
