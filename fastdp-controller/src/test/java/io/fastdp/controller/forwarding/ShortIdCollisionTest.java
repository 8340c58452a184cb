package io.fastdp.controller.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.forwarding.path.HeartbeatFrame;
import io.fastdp.controller.forwarding.path.HeartbeatState;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.path.SleeveState;
import io.fastdp.controller.forwarding.plan.TunnelPlan;
import io.fastdp.controller.forwarding.routing.TunnelId;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.ShortId;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A new neighbour whose short id is taken leaves sleeve as soon as one of the two peers has drawn another id. */
class ShortIdCollisionTest {
    private static final int SELF = 2;
    private static final int OTHER = 4;

    private final ForwardingFixture scene = ForwardingFixture.in("2-4", SELF);

    /** The peer with the higher name draws the new id, 7. */
    @ParameterizedTest
    @CsvSource({"5, 4, 2, 7, 4", "3, 4, 2, 4, 7", "3, 2, 2, 7, 4", "1, 2, 7, 2, 4"})
    void heartbeatsUseTheNewShortIdOnTheSameConnection(int peer, int taken, int ours, int theirs, int others) {
        String edges = "2-4 2-" + peer + " 4-" + peer;
        connectOverSleeve(peer, taken);
        scene.mesh(edges, Map.of(peer, taken));
        scene.pass(HeartbeatState.SLOW);

        scene.mesh(edges, Map.of(SELF, ours, peer, theirs, OTHER, others));

        assertThat(scene.pass(HeartbeatState.FAST))
                .contains("heartbeat " + ForwardingFixture.uid(peer) + " -> T(" + ours + ">" + theirs);
        byte[] heartbeat = HeartbeatFrame.encode(ForwardingFixture.uid(peer), 100);
        assertThat(ForwardingFixture.text(scene.tunnelled(peer, theirs, ours, heartbeat)))
                .isEqualTo("acknowledge " + peer);
        TunnelPlan.Tunnel device =
                TunnelPlan.of(scene.state).tunnels().get(new TunnelId(ShortId.of(theirs), ShortId.of(ours)));
        assertThat(device.source()).isEqualTo(ForwardingFixture.name(peer));
        assertThat(device.is(TunnelPlan.Role.HEARTBEATS)).isTrue();
        assertThat(ForwardingFixture.text(scene.on(new AgentEvent.HeartbeatAcknowledged(peer))))
                .endsWith("using fastdp");
    }

    private void connectOverSleeve(int peer, int shortId) {
        NeighbourConnection neighbour = NeighbourConnection.prepared(
                peer,
                ForwardingFixture.uid(peer),
                new PeerId(ForwardingFixture.name(peer), "node" + peer),
                Optional.of(ShortId.of(shortId)),
                scene.linkTo(peer));
        scene.on(new AgentEvent.ConnectionPrepared(neighbour.with(SleeveState.prepared(false))));
        scene.on(new AgentEvent.ConnectionConfirmed(peer));
        scene.on(new AgentEvent.SleeveEstablished(peer));
    }
}
