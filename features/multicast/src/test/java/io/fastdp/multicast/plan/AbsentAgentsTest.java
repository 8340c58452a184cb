package io.fastdp.multicast.plan;

import static io.fastdp.controller.forwarding.ForwardingFixture.name;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.ForwardingFixture;
import io.fastdp.controller.forwarding.path.HeartbeatState;
import io.fastdp.mesh.connection.CloseReason;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.group.Subscription;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AbsentAgentsTest {
    private static final Subscription JOINED =
            new Subscription(ImmutableMap.of(new Group(InetAddresses.forString("239.1.1.1")), 1), Optional.empty());
    private static final Map<PeerName, Subscription> ANNOUNCED = Map.of(name(2), JOINED);

    private final ForwardingFixture agent = ForwardingFixture.in("1-2", 1);

    private void sendHeartbeats(int count) {
        for (int i = 0; i < count; i++) {
            agent.pass(HeartbeatState.ANSWERED);
        }
    }

    @Test
    void neighbourIsAwayFromItsEighthUnansweredHeartbeatUntilItAnswers() {
        agent.on(new AgentEvent.HeartbeatCountReported(2, 1));
        sendHeartbeats(7);
        assertThat(AbsentAgents.mark(ANNOUNCED, agent.state)).isEqualTo(ANNOUNCED);

        sendHeartbeats(1);
        assertThat(AbsentAgents.mark(ANNOUNCED, agent.state))
                .isEqualTo(Map.of(name(2), new Subscription(JOINED.groups(), Optional.of(FloodReason.AGENT_AWAY))));

        agent.on(new AgentEvent.HeartbeatCountReported(2, 8));
        assertThat(AbsentAgents.mark(ANNOUNCED, agent.state)).isEqualTo(ANNOUNCED);
    }

    @Test
    void peerThatNeverAnswersHeartbeatsIsNotAway() {
        sendHeartbeats(200);

        assertThat(AbsentAgents.mark(ANNOUNCED, agent.state)).isEqualTo(ANNOUNCED);
    }

    @Test
    void peerThatTheMeshHasLostIsListed() {
        agent.stop(2, CloseReason.REMOTE_CLOSED);
        agent.mesh("");

        assertThat(AbsentAgents.mark(Map.of(), agent.state))
                .isEqualTo(Map.of(name(2), Subscription.everything(FloodReason.AGENT_AWAY)));
    }
}
