package io.fastdp.controller.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.path.VxlanPath;
import io.fastdp.controller.forwarding.plan.FlowPlan.Purpose;
import io.fastdp.controller.forwarding.routing.RoutingTable.Relay;
import io.fastdp.mesh.connection.CloseReason;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.ShortId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The flow table while agents of other nodes die, return, move and leave. */
class HeldPeersTest {
    private static final String TRIANGLE = "1-2 2-3 3-1";

    @Test
    void flowsStayWhenANeighboursAgentDies() {
        ForwardingFixture scene = ForwardingFixture.in("1-2", 1);
        scene.announce(1, new int[] {2, 1});
        String before = scene.flows();

        scene.stop(2, CloseReason.REMOTE_CLOSED);
        scene.mesh("");
        scene.pass(Duration.ofMinutes(4));

        assertThat(scene.flows()).isEqualTo(before);
        assertThat(scene.flows(Purpose.HEARTBEAT)).isNotEmpty();
    }

    @Test
    void flowsStayWhenTheMeshHearsOfTheDeathFirst() {
        ForwardingFixture scene = ForwardingFixture.in("1-2", 1);
        scene.announce(1, new int[] {2, 1});
        String before = scene.forwarding();

        scene.mesh("");
        scene.stop(2, CloseReason.REMOTE_CLOSED);

        assertThat(scene.forwarding()).isEqualTo(before);
    }

    @Test
    void flowsEndFiveMinutesAfterTheAgentDied() {
        ForwardingFixture scene = ForwardingFixture.in("1-2", 1);
        scene.announce(1, new int[] {2, 1});
        scene.stop(2, CloseReason.REMOTE_CLOSED);
        scene.mesh("");

        scene.pass(HeldPeers.LINGER.minusMillis(1));
        assertThat(scene.flows(Purpose.TO_ENDPOINT)).isEqualTo("br dst:02:00:00:00:02:01 -> T(1>2 to 2)");
        scene.pass(Duration.ofMillis(1));

        assertThat(scene.flows()).isEqualTo(ForwardingFixture.of(1).flows());
        assertThat(scene.state.links().kept()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"LOCAL", "ERROR"})
    void flowsEndAtOnceWhenTheConnectionIsEndedHereOrBroken(CloseReason reason) {
        ForwardingFixture scene = ForwardingFixture.in("1-2", 1);
        scene.announce(1, new int[] {2, 1});

        scene.stop(2, reason);
        scene.mesh("");

        assertThat(scene.flows()).isEqualTo(ForwardingFixture.of(1).flows());
        assertThat(scene.state.held()).isEqualTo(HeldPeers.NONE);
    }

    /** Only TCP may be cut. As both ends time out up to 20 s apart, silence proves nothing. */
    @Test
    void flowsStayWhenTheMeshTimesOutAndThereIsNoDetour() {
        ForwardingFixture scene = ForwardingFixture.in("1-2", 1);
        scene.announce(1, new int[] {2, 1});
        String before = scene.forwarding();

        scene.stop(2, CloseReason.TIMEOUT);
        scene.mesh("");
        assertThat(scene.forwarding()).isEqualTo(before);

        scene.pass(HeldPeers.LINGER);
        assertThat(scene.forwarding()).isEqualTo(ForwardingFixture.of(1).forwarding());
    }

    @Test
    void connectionThatIsNeverEstablishedExtendsTheHoldByAMinute() {
        ForwardingFixture scene = reconnectingAtTheEndOfTheHold();

        scene.pass(HeldPeers.EXTENSION);
        assertThat(scene.flows(Purpose.TO_ENDPOINT)).isNotEmpty();

        scene.pass(Duration.ofSeconds(1));
        assertThat(scene.flows(Purpose.TO_ENDPOINT)).isEmpty();
    }

    @Test
    void extendedHoldEndsWithTheNewConnection() {
        ForwardingFixture scene = reconnectingAtTheEndOfTheHold();
        scene.pass(Duration.ofSeconds(5));

        scene.stop(2, CloseReason.TIMEOUT);

        assertThat(scene.state.held()).isEqualTo(HeldPeers.NONE);
    }

    private static ForwardingFixture reconnectingAtTheEndOfTheHold() {
        ForwardingFixture scene = ForwardingFixture.in("1-2", 1);
        scene.announce(1, new int[] {2, 1});
        scene.stop(2, CloseReason.TIMEOUT);
        scene.mesh("");
        scene.pass(HeldPeers.LINGER.minusSeconds(1));
        scene.prepare(2);
        return scene;
    }

    @Test
    void lateViewOfAReplacedConnectionCausesNoDetour() {
        ForwardingFixture scene = ForwardingFixture.in(TRIANGLE, 1);
        scene.announce(1, new int[] {2, 1});
        String direct = scene.flows(Purpose.TO_ENDPOINT);

        scene.mesh("2-3 3-1");
        assertThat(scene.flows(Purpose.TO_ENDPOINT)).isEqualTo(direct);

        scene.mesh(TRIANGLE);
        assertThat(scene.state.held()).isEqualTo(HeldPeers.NONE);
    }

    @Test
    void aDetourTakesOverAtOnceAfterATimeout() {
        ForwardingFixture scene = ForwardingFixture.in(TRIANGLE, 1);
        scene.announce(1, new int[] {2, 1});

        scene.stop(2, CloseReason.TIMEOUT);
        scene.mesh("2-3 3-1");

        assertThat(scene.flows(Purpose.TO_ENDPOINT)).isEqualTo("br dst:02:00:00:00:02:01 -> T(1>2 to 3)");
    }

    @Test
    void theDirectPathIsPreferredForTenSecondsThenTheDetourIsTakenThenThePathIsLiveAgain() {
        ForwardingFixture scene = ForwardingFixture.in(TRIANGLE, 1);
        scene.announce(1, new int[] {2, 1});
        String direct = scene.forwarding();

        scene.stop(2, CloseReason.REMOTE_CLOSED);
        scene.mesh("2-3 3-1");
        assertThat(scene.forwarding()).isEqualTo(direct);
        scene.pass(HeldPeers.PREFER.minusMillis(1));
        assertThat(scene.forwarding()).isEqualTo(direct);

        scene.pass(Duration.ofMillis(1));
        assertThat(scene.flows(Purpose.TO_ENDPOINT, Purpose.FROM_PEER, Purpose.PATH_MTU))
                .isEqualTo("""
                br dst:02:00:00:00:02:01 -> T(1>2 to 3)
                vx 1>2 from 3 -> br
                vx 1>3 from 3 -> br
                vx 2>1 from 2 dst:unicast* -> br
                vx 2>1 from 3 dst:unicast* -> br""");

        scene.connect(2);
        scene.mesh(TRIANGLE);
        assertThat(scene.forwarding()).isEqualTo(direct);
        assertThat(scene.state.held()).isEqualTo(HeldPeers.NONE);
    }

    /** Agents that start together dial each other, and replace the first connection with its duplicate. */
    @ParameterizedTest
    @EnumSource(names = {"DUPLICATE", "REMOTE_CLOSED"})
    void aPeerBehindAReconnectedRelayIsReachedDirectlyAsSoonAsItConnects(CloseReason reason) {
        ForwardingFixture scene = ForwardingFixture.in("1-2 2-3", 1);
        scene.announce(1, new int[] {3, 1});
        scene.stop(2, reason);

        scene.connect(3);
        scene.mesh("2-3 3-1");
        scene.connect(2);
        scene.mesh(TRIANGLE);

        assertThat(scene.flows(Purpose.TO_ENDPOINT)).isEqualTo("br dst:02:00:00:00:03:01 -> T(1>3 to 3)");
        assertThat(scene.state.held()).isEqualTo(HeldPeers.NONE);
    }

    @Test
    void flowsStayWhileARestartedNeighbourConnectsAgain() {
        ForwardingFixture scene = ForwardingFixture.in("1-2", 1);
        scene.announce(1, new int[] {2, 1});
        String before = scene.forwarding();

        scene.stop(2, CloseReason.REMOTE_CLOSED);
        scene.mesh("");
        scene.prepare(2, 7, scene.linkTo(2));
        assertThat(scene.forwarding()).isEqualTo(before);
        scene.on(new AgentEvent.ConnectionConfirmed(7));
        assertThat(scene.forwarding()).isEqualTo(before);
        scene.on(new AgentEvent.HeartbeatAcknowledged(7));
        assertThat(scene.forwarding()).isEqualTo(before);
        scene.mesh("1-2");

        assertThat(scene.forwarding()).isEqualTo(before);
        assertThat(scene.state.held()).isEqualTo(HeldPeers.NONE);
        assertThat(scene.state.links().kept()).isEmpty();
    }

    @Test
    void sleeveDoesNotReplaceAKeptPathThatStillWorks() {
        ForwardingFixture scene = ForwardingFixture.in("1-2", 1);
        scene.announce(1, new int[] {2, 1});
        String before = scene.forwarding();
        scene.stop(2, CloseReason.REMOTE_CLOSED);
        scene.mesh("");

        scene.prepareBoth(2);
        scene.on(new AgentEvent.SleeveEstablished(2));
        scene.mesh("1-2");
        assertThat(scene.forwarding()).isEqualTo(before);
        scene.on(new AgentEvent.HeartbeatAcknowledged(2));
        scene.pass(Duration.ZERO);

        assertThat(scene.forwarding()).isEqualTo(before);
        assertThat(scene.state.held()).isEqualTo(HeldPeers.NONE);
    }

    @Test
    void flowsFollowANeighbourThatComesBackFromAnotherAddress() {
        ForwardingFixture scene = ForwardingFixture.in("1-2", 1);
        scene.announce(1, new int[] {2, 1});
        scene.stop(2, CloseReason.REMOTE_CLOSED);
        scene.mesh("");

        VxlanPath moved = new VxlanPath(
                ForwardingFixture.name(2), ForwardingFixture.underlay(1), ForwardingFixture.underlay(9), 6784);
        scene.prepare(2, 7, moved);
        assertThat(scene.flows(Purpose.TO_ENDPOINT)).endsWith("T(1>2 to 2)");
        scene.on(new AgentEvent.ConnectionConfirmed(7));
        scene.on(new AgentEvent.HeartbeatAcknowledged(7));

        assertThat(scene.flows(Purpose.TO_ENDPOINT)).endsWith("T(1>2 to 9)");
    }

    @Test
    void aReplacedConnectionHoldsNoPeer() {
        ForwardingFixture scene = ForwardingFixture.in("1-2", 1);
        scene.connect(2, 7);

        scene.stop(2, CloseReason.DUPLICATE);

        assertThat(scene.state.held()).isEqualTo(HeldPeers.NONE);
        assertThat(scene.flows(Purpose.PATH_MTU)).isEqualTo("vx 1>2 from 2 -> br");
    }

    @Test
    void aNeighbourWhoseDatapathWasNeverEstablishedIsNotHeld() {
        ForwardingFixture scene = ForwardingFixture.of(1);
        scene.prepare(2);
        scene.on(new AgentEvent.ConnectionConfirmed(2));

        scene.stop(2, CloseReason.REMOTE_CLOSED);

        assertThat(scene.flows()).isEqualTo(ForwardingFixture.of(1).flows());
    }

    @Test
    void flowsStayWhenTheRelaysAgentDies() {
        ForwardingFixture scene = ForwardingFixture.in("1-2 2-3", 1);
        scene.announce(1, new int[] {2, 1}, new int[] {3, 1});
        String before = scene.forwarding();

        scene.stop(2, CloseReason.REMOTE_CLOSED);
        scene.mesh("");

        assertThat(scene.forwarding()).isEqualTo(before).contains("T(1>3 to 2)");
    }

    @Test
    void flowsStayWhenAnAgentBehindTheRelayDies() {
        ForwardingFixture scene = ForwardingFixture.in("1-2 2-3", 1);
        scene.announce(1, new int[] {2, 1}, new int[] {3, 1});
        String before = scene.forwarding();

        scene.mesh("1-2");

        assertThat(scene.forwarding()).isEqualTo(before).contains("T(1>3 to 2)");
    }

    @Test
    void theRelayRelaysOnWhenAnAgentAtItsEndDies() {
        ForwardingFixture scene = ForwardingFixture.in("1-2 2-3", 2);
        scene.announce(1, new int[] {1, 1}, new int[] {3, 1});
        String before = scene.forwarding();

        scene.stop(3, CloseReason.REMOTE_CLOSED);
        scene.mesh("1-2");

        assertThat(scene.forwarding()).isEqualTo(before).contains("vx 1>3 from 1 -> T(1>3 to 3)");
    }

    @Test
    void theHubOfAStarRelaysForEveryPairOnceWhileAllAgentsAroundItAreAway() {
        ForwardingFixture scene = ForwardingFixture.in("1-2 1-3 1-4 1-5 1-6", 1);
        List<Relay> before = scene.state.routingTable().relays();

        for (int peer = 2; peer <= 6; peer++) {
            scene.stop(peer, CloseReason.REMOTE_CLOSED);
        }
        scene.mesh("");

        assertThat(before).hasSize(5 * 4);
        assertThat(scene.state.routingTable().relays()).containsExactlyInAnyOrderElementsOf(before);
    }

    @Test
    void whileOnlySomeAreAwayTheOtherPairsAreRelayedAsTheMeshSays() {
        ForwardingFixture scene = ForwardingFixture.in("1-2 1-3 1-4", 1);
        List<Relay> before = scene.state.routingTable().relays();

        scene.stop(2, CloseReason.REMOTE_CLOSED);
        scene.mesh("1-3 1-4");

        assertThat(scene.state.routingTable().relays()).containsExactlyInAnyOrderElementsOf(before);
    }

    @Test
    void allAgentsMayDieAtOnce() {
        ForwardingFixture scene = ForwardingFixture.in(TRIANGLE, 1);
        scene.announce(1, new int[] {2, 1}, new int[] {3, 1});
        String before = scene.forwarding();

        scene.stop(2, CloseReason.REMOTE_CLOSED);
        scene.stop(3, CloseReason.REMOTE_CLOSED);
        scene.mesh("");

        assertThat(scene.forwarding()).isEqualTo(before);
    }

    @Test
    void aPeerWhoseShortIdIsTakenOverIsLetGo() {
        ForwardingFixture scene = ForwardingFixture.in("1-2 1-3", 1);
        scene.announce(1, new int[] {2, 1}, new int[] {3, 1});
        scene.stop(2, CloseReason.REMOTE_CLOSED);
        scene.mesh("1-3");
        assertThat(scene.flows(Purpose.TO_ENDPOINT)).contains("T(1>2 to 2)");

        scene.mesh("1-3", Map.of(3, 2));

        assertThat(scene.flows(Purpose.TO_ENDPOINT)).isEqualTo("br dst:02:00:00:00:03:01 -> T(1>2 to 3)");
    }

    /** As Weave Net does: only frames with the new id reach it, the first heartbeat included. */
    @Test
    void aNeighbourThatReturnsWithAnotherShortIdIsReleased() {
        ForwardingFixture scene = ForwardingFixture.in("1-2", 1);
        scene.announce(1, new int[] {2, 1});
        scene.stop(2, CloseReason.REMOTE_CLOSED);
        scene.mesh("");

        scene.on(new AgentEvent.ConnectionPrepared(NeighbourConnection.prepared(
                7, 7, new PeerId(ForwardingFixture.name(2), "node2"), Optional.of(ShortId.of(5)), scene.linkTo(2))));

        assertThat(scene.on(new AgentEvent.ConnectionConfirmed(7)))
                .filteredOn(Effect.SendHeartbeat.class::isInstance)
                .singleElement()
                .asString()
                .contains("TunnelKey[id=" + (1 | 5 << 12) + ",");
        assertThat(scene.state.held()).isEqualTo(HeldPeers.NONE);
    }

    @Test
    void aPeerIsLetGoWhenWeTakeItsShortId() {
        ForwardingFixture scene = ForwardingFixture.in("1-2", 1);
        scene.announce(1, new int[] {2, 1});
        scene.stop(2, CloseReason.REMOTE_CLOSED);

        scene.mesh("", Map.of(1, 2));

        assertThat(scene.flows(Purpose.TO_ENDPOINT)).isEmpty();
    }

    @Test
    void aPeerThatSaidFarewellIsDroppedAtOnce() {
        ForwardingFixture scene = ForwardingFixture.in("1-2", 1);
        scene.announce(1, new int[] {2, 1});
        scene.stop(2, CloseReason.REMOTE_CLOSED);
        scene.mesh("");

        scene.depart(2, 2);

        assertThat(scene.flows()).isEqualTo(ForwardingFixture.of(1).flows());
    }

    @Test
    void aPeerThatSaidFarewellBeforeItClosedIsDroppedAtOnce() {
        ForwardingFixture scene = ForwardingFixture.in("1-2", 1);
        scene.announce(1, new int[] {2, 1});

        scene.depart(2, 2);
        scene.stop(2, CloseReason.REMOTE_CLOSED);
        scene.mesh("");

        assertThat(scene.flows()).isEqualTo(ForwardingFixture.of(1).flows());
    }

    @Test
    void peersBehindARelayThatLeftForGoodAreNotHeldThroughIt() {
        ForwardingFixture scene = ForwardingFixture.in("1-2 2-3 1-4", 1);
        scene.announce(1, new int[] {2, 1}, new int[] {3, 1});

        scene.depart(2, 2);
        scene.stop(2, CloseReason.REMOTE_CLOSED);
        scene.mesh("1-4 4-3");

        assertThat(scene.flows(Purpose.PATH_MTU)).isEqualTo("""
                vx 1>3 from 4 -> br
                vx 1>4 from 4 -> br""");
    }

    @Test
    void theReleaseTimeOfAHeldPeerIsKnown() {
        ForwardingFixture scene = ForwardingFixture.in(TRIANGLE, 1);
        scene.stop(2, CloseReason.REMOTE_CLOSED);
        HeldPeer two = Objects.requireNonNull(scene.state.held().byName().get(ForwardingFixture.name(2)));

        scene.mesh("2-3 3-1");
        assertThat(two.releaseAt(scene.state)).isEqualTo(HeldPeers.PREFER);
        scene.mesh("3-1");
        assertThat(two.releaseAt(scene.state)).isEqualTo(HeldPeers.LINGER);
    }

    @Test
    void furtherMeshChangesDoNotExtendTheHold() {
        ForwardingFixture scene = ForwardingFixture.in("1-2", 1);
        scene.announce(1, new int[] {2, 1});
        scene.stop(2, CloseReason.REMOTE_CLOSED);
        scene.mesh("");

        for (int minute = 0; minute < 5; minute++) {
            scene.pass(Duration.ofMinutes(1));
            scene.mesh("");
            scene.announce(3 + minute, new int[] {2, 1});
        }

        assertThat(scene.flows(Purpose.TO_ENDPOINT)).isEmpty();
    }
}
