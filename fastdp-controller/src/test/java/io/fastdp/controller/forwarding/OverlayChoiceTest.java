package io.fastdp.controller.forwarding;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import io.fastdp.controller.forwarding.learning.FrameKind;
import io.fastdp.controller.forwarding.path.ConnectionEncryptionTest;
import io.fastdp.controller.forwarding.path.HeartbeatState;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.path.NeighbourConnection.Carrier;
import io.fastdp.controller.forwarding.path.NeighbourPaths;
import io.fastdp.controller.forwarding.path.SleeveState;
import io.fastdp.controller.forwarding.plan.EncryptionPlan;
import io.fastdp.controller.forwarding.plan.FlowPlan;
import io.fastdp.controller.forwarding.plan.SleevePlanner;
import io.fastdp.mesh.connection.CloseReason;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.netlink.MacAddress;
import io.fastdp.odp.FlowKey;
import io.fastdp.sleeve.forwarder.SleevePlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The choice of the overlay for frames to a neighbour, and its changes. */
class OverlayChoiceTest {
    private static final String USING = "INFO overlay_switch ->[00:00:00:00:00:02(node2)] using ";
    private static final String LOST =
            "sleeve (the peer no longer receives our frames (UDP blocked, or the path's MTU is smaller than ours?))";

    private static final FrameKind TAGGED = new FrameKind(ImmutableList.of(0x88a8), new FlowKey.EtherType(0x0800));

    private final ForwardingFixture scene = ForwardingFixture.of(1);

    @Test
    void theFirstThatIsEstablishedIsUsedAndFastdpAsSoonAsItIs() {
        scene.prepareBoth(2);

        String sleeve = on(new AgentEvent.SleeveEstablished(2));
        String fastdp = on(new AgentEvent.HeartbeatAcknowledged(2));

        assertThat(sleeve).isEqualTo(USING + "sleeve (no heartbeat was acknowledged yet)\nestablish 2 node2");
        assertThat(fastdp).isEqualTo(USING + "fastdp");
    }

    @Test
    void sleeveKeepsTheEndpointsOfANeighbourThatHasMovedToTheKernel() {
        scene.prepareBoth(2);
        on(new AgentEvent.SleeveEstablished(2));
        scene.mesh("1-2");
        scene.announce(1, new int[] {2, 1});
        ForwardingState before = scene.state;

        on(new AgentEvent.HeartbeatAcknowledged(2));
        SleevePlan plan =
                SleevePlanner.plan(scene.state, SleevePlanner.draining(ImmutableSet.of(), before, scene.state));

        assertThat(plan.endpoints())
                .hasSize(1)
                .isEqualTo(SleevePlanner.plan(before).endpoints());
        assertThat(plan.ownBroadcast()).isEmpty();
    }

    @Test
    void theMtuOfSleeveIsLogged() {
        scene.prepareBoth(2);

        assertThat(on(new AgentEvent.SleeveVerified(2, 1438))).isEqualTo("mtu 1438 by 2");
        assertThat(scene.state.links().connection(2).orElseThrow().sleeve().mtu())
                .isEqualTo(1438);
    }

    @Test
    void sleeveIsNotUsedWhenItIsEstablishedLast() {
        scene.prepareBoth(2);

        assertThat(on(new AgentEvent.HeartbeatAcknowledged(2))).isEqualTo(USING + "fastdp\nestablish 2 node2");
        assertThat(on(new AgentEvent.SleeveEstablished(2))).isEmpty();
    }

    @Test
    void aBrokenPathIsLeftAfterThreeAnswersAndUsedAgainAfterTwo() {
        both();

        String lost = rounds(3, 0);
        String found = rounds(2, 1);

        assertThat(lost).isEqualTo("5.1s " + USING + LOST);
        assertThat(found).isEqualTo("6.5s " + USING + "fastdp");
    }

    @Test
    void aBrokenIdlePathIsLeftSoonAfterItsNextHeartbeat() {
        both();
        on(new AgentEvent.FlowsUsed(ImmutableSet.of(), ImmutableSet.of()));
        rounds(1, 1);

        // The heartbeat is due at 13 s, the last whole second of the slow interval.
        assertThat(scene.pass(
                        Duration.ofSeconds(13).minus(HeartbeatState.ANSWERED).minus(scene.now)))
                .isEmpty();
        assertThat(rounds(3, 0)).isEqualTo("14.4s " + USING + LOST);
    }

    @Test
    void theHeartbeatsOfAnIdlePathSlowDownWhileItsReportsComeLate() {
        both();
        scene.pass(HeartbeatState.ANSWERED);
        on(new AgentEvent.FlowsUsed(ImmutableSet.of(), ImmutableSet.of()));

        // Each report arrives after the next heartbeat has been sent.
        rounds(1, 1);

        assertThat(scene.state.links().connection(2).orElseThrow().heartbeats().next())
                .isGreaterThan(scene.now.plus(HeartbeatState.SLOW).minusSeconds(1));
    }

    @Test
    void timeWithoutAProcessorIsNotTheSilenceOfTheOtherEnd() {
        both();

        scene.now = scene.now.plusMinutes(5);
        on(new AgentEvent.Tick());

        assertThat(scene.pass(Duration.ofSeconds(79))).doesNotContain("timed out");
        assertThat(scene.pass(Duration.ofSeconds(1))).contains("fastdp timed out waiting for heartbeat");
    }

    @Test
    void thePathToAHungAgentIsStillInUseWhenItsConnectionTimesOut() {
        both();
        scene.mesh("1-2");

        scene.pass(Duration.ofSeconds(70));
        scene.stop(2, CloseReason.TIMEOUT);

        assertThat(scene.state.links().kept()).containsOnlyKeys(ForwardingFixture.name(2));
    }

    @Test
    void twoLostHeartbeatsInARowChangeNothing() {
        both();

        for (int i = 0; i < 20; i++) {
            assertThat(rounds(2, 0) + rounds(1, 1)).isEmpty();
        }
    }

    @Test
    void oneReceivedHeartbeatDoesNotRestoreAPath() {
        both();
        rounds(3, 0);

        for (int i = 0; i < 20; i++) {
            assertThat(rounds(1, 1) + rounds(1, 0)).isEmpty();
        }
    }

    @Test
    void aBusyOrStoppedAgentChangesNothing() {
        both();

        scene.pass(Duration.ofSeconds(50));

        assertThat(carrier()).isEqualTo(Carrier.FASTDP);
    }

    @Test
    void aBusyAgentThatReadsQuestionsFirstChangesNothing() {
        both();
        scene.pass(Duration.ofSeconds(5));

        for (int i = 0; i < 7; i++) {
            on(new AgentEvent.HeartbeatCountReported(2, 0));
        }

        assertThat(carrier()).isEqualTo(Carrier.FASTDP);
        assertThat(rounds(1, 0)).isEmpty();
        assertThat(rounds(1, 0)).contains(LOST);
    }

    @Test
    void heartbeatsLostBeforeTheAcknowledgementDoNotCount() {
        scene.prepareBoth(2);
        on(new AgentEvent.SleeveEstablished(2));
        rounds(2, 0);
        on(new AgentEvent.HeartbeatAcknowledged(2));

        assertThat(rounds(1, 0)).isEmpty();

        assertThat(carrier()).isEqualTo(Carrier.FASTDP);
    }

    @Test
    void aStartingAgentThatMissesHeartbeatsAfterItsAcknowledgementKeepsThePath() {
        scene.prepareBoth(2);
        on(new AgentEvent.SleeveEstablished(2));
        on(new AgentEvent.HeartbeatAcknowledged(2));
        on(new AgentEvent.HeartbeatCountReported(2, 1));

        assertThat(rounds(5, 0)).isEmpty();
        assertThat(rounds(1, 0)).as("its start is over").contains(LOST);
    }

    @Test
    void aStartingAgentDoesNotEndTheKeptPath() {
        both();
        scene.mesh("1-2");
        scene.stop(2, CloseReason.REMOTE_CLOSED);
        scene.prepareBoth(2);
        on(new AgentEvent.SleeveEstablished(2));

        assertThat(rounds(6, 0)).isEmpty();
        assertThat(used()).isEqualTo(Carrier.FASTDP);
        on(new AgentEvent.HeartbeatAcknowledged(2));
        assertThat(rounds(2, 0)).isEmpty();
        assertThat(rounds(1, 0)).contains(LOST);
    }

    @Test
    void aSlowAgentGetsItsWholeStartFromItsFirstReport() {
        both();
        scene.mesh("1-2");
        scene.stop(2, CloseReason.REMOTE_CLOSED);
        scene.prepareBoth(2);
        on(new AgentEvent.SleeveEstablished(2));
        scene.pass(HeartbeatState.START);

        assertThat(rounds(6, 0)).isEmpty();
        assertThat(used()).isEqualTo(Carrier.FASTDP);

        rounds(1, 0);
        assertThat(used()).isEqualTo(Carrier.SLEEVE);
    }

    @Test
    void receivedHeartbeatsProveNothingAboutTheOtherDirection() {
        both();

        rounds(3, 0);
        scene.heartbeat(2);

        assertThat(carrier()).isEqualTo(Carrier.SLEEVE);
    }

    @Test
    void questionsAreAnsweredWithTheHeartbeatsSinceTheLastOne() {
        both();
        scene.heartbeat(2);
        scene.heartbeat(2);

        assertThat(on(new AgentEvent.HeartbeatCountRequested(2))).isEqualTo("heard 2 of 2");
        assertThat(on(new AgentEvent.HeartbeatCountRequested(2))).isEqualTo("heard 0 of 2");
    }

    @Test
    void weaveNetIsLeftAfterAMinuteOfSilenceAndUsedAgainWithItsNextHeartbeat() {
        scene.prepareBoth(2);
        on(new AgentEvent.SleeveEstablished(2));
        on(new AgentEvent.HeartbeatAcknowledged(2));
        scene.heartbeat(2);

        String lost = scene.pass(Duration.ofSeconds(61));
        scene.heartbeat(2);

        assertThat(lost).contains("60.0s " + USING + "sleeve (no heartbeat arrived for 60 s (UDP blocked?))");
        assertThat(carrier()).isEqualTo(Carrier.FASTDP);
    }

    @Test
    void onlyPeersThatRunFastdpAreAskedForReceivedHeartbeats() {
        scene.prepareBoth(2);

        assertThat(questions()).as("Weave Net logs unknown messages").containsOnly(false);
        on(new AgentEvent.HeartbeatAcknowledged(2));
        assertThat(questions()).containsOnly(false);
        scene.announce(1, new int[] {2, 1});
        assertThat(questions()).containsOnly(true);
    }

    /** Whether the heartbeats of the next ten seconds are followed by a question. */
    private List<Boolean> questions() {
        List<Boolean> asked = new ArrayList<>();
        for (int i = 0; i < 20 && asked.isEmpty(); i++) {
            scene.now = scene.now.plus(HeartbeatState.FAST);
            for (Effect effect : scene.on(new AgentEvent.Tick())) {
                if (effect instanceof Effect.SendHeartbeat heartbeat) {
                    asked.add(heartbeat.requestsCount());
                }
            }
        }
        return asked;
    }

    @Test
    void aConnectionWithoutAnyOverlayIsGivenUp() {
        both();

        String fastdp = on(new AgentEvent.FastdpFailed(2, "no esp4"));
        String sleeve = on(new AgentEvent.SleeveFailed(2, "timed out waiting for UDP heartbeat"));

        assertThat(fastdp)
                .isEqualTo("INFO overlay_switch ->[00:00:00:00:00:02(node2)] fastdp no esp4\n" + USING
                        + "sleeve (no esp4)");
        assertThat(sleeve)
                .isEqualTo(
                        "INFO overlay_switch ->[00:00:00:00:00:02(node2)] sleeve timed out waiting for UDP heartbeat\n"
                                + "fail 2 no working forwarders (fastdp: no esp4; sleeve: timed out waiting for UDP heartbeat)");
        assertThat(scene.pass(Duration.ofMinutes(2))).as("no heartbeats").isEmpty();
    }

    @Test
    void aBrokenPathIsGivenUpOnceThePeerIsKnownToLive() {
        both();
        assertThat(on(new AgentEvent.SleeveUnanswered(2))).as("fastdp is well").isEmpty();
        rounds(3, 0);

        String reason = "the peer no longer receives our packets (UDP blocked?)";
        assertThat(on(new AgentEvent.SleeveUnanswered(2)))
                .startsWith("INFO overlay_switch ->[00:00:00:00:00:02(node2)] sleeve " + reason + "\nfail 2 ")
                .endsWith("sleeve: " + reason + ")");
    }

    @Test
    void aPeerThatAnswersNothingMayBeBusy() {
        both();
        rounds(3, 0);
        scene.pass(Duration.ofSeconds(5));

        assertThat(on(new AgentEvent.SleeveUnanswered(2))).isEmpty();
        assertThat(carrier()).isEqualTo(Carrier.SLEEVE);
    }

    @Test
    void aPermanentObstacleOfFastdpIsLoggedOnceKnown() {
        scene.prepareBoth(2);
        on(new AgentEvent.SleeveEstablished(2));

        assertThat(rounds(20, 0)).containsOnlyOnce(USING).contains(USING + LOST);
    }

    @Test
    void flowsMoveWithTheChoice() {
        both();
        scene.mesh("1-2");
        scene.announce(1, new int[] {2, 1});
        String fastdp = scene.forwarding();

        rounds(3, 0);

        assertThat(scene.forwarding())
                .isEqualTo(fastdp.replace("02:01 -> T(1>2 to 2)", "02:01 -> sl")
                        .replace("group* -> T(1>2 to 2)", "group* -> sl"))
                .isNotEqualTo(fastdp);
        assertThat(plan().endpoints()).containsEntry(ForwardingFixture.mac(2, 1), hop(2));
        assertThat(plan().ownBroadcast()).containsExactly(hop(2));
        rounds(2, 1);
        assertThat(scene.forwarding()).isEqualTo(fastdp);
        assertThat(plan().endpoints()).isEmpty();
        assertThat(plan().ownBroadcast()).isEmpty();
    }

    @Test
    void aKeptPathIsNotLeftForSleeveUntilItIsKnownToBeBroken() {
        both();
        scene.mesh("1-2");
        scene.announce(1, new int[] {2, 1});
        String before = scene.forwarding();

        scene.stop(2, CloseReason.REMOTE_CLOSED);
        scene.mesh("");
        scene.prepareBoth(2);
        scene.mesh("1-2");
        assertThat(on(new AgentEvent.SleeveEstablished(2)))
                .as("frames do not go by it")
                .isEqualTo("establish 2 node2");
        assertThat(scene.forwarding()).as("the kernel over there forwards").isEqualTo(before);
        assertThat(used()).isEqualTo(Carrier.FASTDP);

        assertThat(rounds(7, 0)).endsWith(USING + LOST);
        assertThat(scene.forwarding()).contains("-> sl").doesNotContain("T(1>2");
        assertThat(used()).isEqualTo(Carrier.SLEEVE);
    }

    @Test
    void aPeerThatStopsBeforeItsOldPathIsVerifiedAgainIsHeldOnThatPath() {
        String direct = returnFromADetourOverSleeve();

        scene.stop(2, CloseReason.REMOTE_CLOSED);
        scene.mesh("1-3");

        assertThat(scene.state.links().kept()).containsOnlyKeys(ForwardingFixture.name(2));
        assertThat(scene.forwarding().lines())
                .containsAll(
                        direct.lines().filter(flow -> flow.contains("02:01 ->")).toList());
    }

    @Test
    void aPeerIsNotHeldOnAnOldPathThatWasFoundBroken() {
        returnFromADetourOverSleeve();
        rounds(20, 0);

        scene.stop(2, CloseReason.REMOTE_CLOSED);
        scene.mesh("1-3");

        assertThat(scene.state.links().kept()).isEmpty();
    }

    /** Returns the flows from before the detour. */
    private String returnFromADetourOverSleeve() {
        both();
        scene.connect(3);
        scene.mesh("1-2 1-3 2-3");
        scene.announce(1, new int[] {2, 1});
        String direct = scene.forwarding();
        scene.stop(2, CloseReason.REMOTE_CLOSED);
        scene.mesh("1-3 2-3");
        scene.pass(HeldPeers.PREFER.plusSeconds(1));
        assertThat(scene.forwarding()).contains("02:01 -> T(1>2 to 3)");
        scene.prepareBoth(2);
        on(new AgentEvent.SleeveEstablished(2));
        scene.mesh("1-2 1-3 2-3");
        return direct;
    }

    @Test
    void aRelayHandsFramesForAPeerOnSleeveToItsThreadWithTheirTunnelId() {
        relay();

        assertThat(scene.forwarding())
                .contains("vx 2>3 from 2 -> sl(2>3)")
                .contains("vx 2>1 from 2 dst:group -> br sl(2>1)")
                .as("path-MTU replies to a peer on sleeve")
                .contains("vx 3>2 from 2 -> sl(2>3)");
        assertThat(plan().shortIds())
                .containsOnly(
                        entry(ShortId.of(1), ForwardingFixture.name(1)),
                        entry(ShortId.of(2), ForwardingFixture.name(2)),
                        entry(ShortId.of(3), ForwardingFixture.name(3)));
        assertThat(reach(2).passOn()).containsExactly(hop(3));
    }

    @Test
    void aMissedRelayedFrameTakesThePathOfLaterOnes() {
        relay();

        assertThat(scene.missed(TAGGED, 2, 2, 3, ForwardingFixture.mac(2, 1), ForwardingFixture.mac(3, 1)))
                .isEqualTo("frame -> sl(2>3)");
        assertThat(scene.missed(TAGGED, 2, 2, 1, ForwardingFixture.mac(2, 1), MacAddress.BROADCAST))
                .isEqualTo("frame -> br sl(2>1)");
        assertThat(scene.flows(FlowPlan.Purpose.REACTIVE)).isEqualTo("""
                vx 2>1 from 2 dst:group kind:88a8/0800 -> br sl(2>1)
                vx 2>3 from 2 kind:88a8/0800 -> sl(2>3)""");
    }

    /** With service tags of its own, a frame could claim any peer as its source. */
    @Test
    void aContainersServiceTagsDoNotPassForATunnelId() {
        relay();

        assertThat(scene.missed(TAGGED, ForwardingFixture.mac(1, 1), ForwardingFixture.mac(3, 1)))
                .isEqualTo("frame -> sl(1>1)");
        assertThat(scene.missed(TAGGED, ForwardingFixture.mac(1, 1), MacAddress.BROADCAST))
                .isEqualTo("frame -> T(1>2 to 2) sl(1>1)");
        assertThat(scene.missed(TAGGED, ForwardingFixture.mac(1, 1), ForwardingFixture.mac(9, 9)))
                .isEqualTo("frame -> T(1>2 to 2) sl(1>1)");
        assertThat(scene.flows(FlowPlan.Purpose.REACTIVE)).isEqualTo("""
                br dst:02:00:00:00:03:01 kind:88a8/0800 -> sl(1>1)
                br dst:local-group kind:88a8/0800 -> T(1>2 to 2) sl(1>1)""");
    }

    /** Relays between peer 2, reached by VXLAN, and peer 3, reached by sleeve. */
    private void relay() {
        scene.connect(2);
        scene.connectOverSleeve(3);
        scene.mesh("1-2 1-3");
        scene.announce(1, new int[] {2, 1}, new int[] {3, 1});
    }

    @Test
    void aRelayHandsFramesOfAPeerOnSleeveToTheKernel() {
        scene.connect(2);
        scene.connectOverSleeve(3);
        scene.mesh("1-2 1-3");
        byte[] frame = ForwardingFixture.frame(ForwardingFixture.mac(3, 1), ForwardingFixture.mac(2, 1));
        MissedFrame came = ForwardingFixture.missedFrame(
                ForwardingFixture.SLEEVE, Optional.empty(), ForwardingFixture.IPV4, frame);

        assertThat(on(new AgentEvent.FrameRelayed(ForwardingFixture.name(3), ForwardingFixture.name(2), came)))
                .isEqualTo("frame -> T(3>2 to 2)");
        assertThat(on(new AgentEvent.FrameRelayed(ForwardingFixture.name(3), ForwardingFixture.name(1), came)))
                .as("a broadcast, delivered here already")
                .isEqualTo("frame -> T(3>2 to 2)");
        assertThat(reach(3).passOnByKernel()).isTrue();
        assertThat(reach(2).passOn()).containsExactly(hop(3));
        assertThat(reach(2).connection()).isEmpty();
        assertThat(reach(3).connection()).hasValue(3);
    }

    @Test
    void addressesOfASilentPeerAreLearntFromFramesOfSleeve() {
        scene.connectOverSleeve(3);
        scene.mesh("1-3");

        String first = on(new AgentEvent.FrameLearned(ForwardingFixture.mac(3, 1), ForwardingFixture.name(3)));
        String again = on(new AgentEvent.FrameLearned(ForwardingFixture.mac(3, 1), ForwardingFixture.name(3)));

        assertThat(first)
                .isEqualTo(
                        "INFO Discovered remote MAC " + ForwardingFixture.mac(3, 1) + " at 00:00:00:00:00:03(node3)");
        assertThat(again).isEmpty();
        assertThat(scene.forwarding()).contains("br dst:" + ForwardingFixture.mac(3, 1) + " -> sl");
        assertThat(plan().endpoints()).containsEntry(ForwardingFixture.mac(3, 1), hop(3));
    }

    @Test
    void plainFramesOfAnEncryptedPeerAreDropped() {
        NeighbourConnection neighbour = NeighbourConnection.prepared(
                        2,
                        ForwardingFixture.uid(2),
                        new PeerId(ForwardingFixture.name(2), "node2"),
                        Optional.of(ShortId.of(2)),
                        scene.linkTo(2))
                .with(SleeveState.prepared(true));
        scene.on(new AgentEvent.ConnectionPrepared(neighbour.encrypted(ConnectionEncryptionTest.OFFERING)));
        scene.on(new AgentEvent.ConnectionConfirmed(2));
        scene.on(new AgentEvent.SleeveEstablished(2));
        scene.mesh("1-2");
        scene.announce(1, new int[] {2, 1});

        scene.on(new AgentEvent.FastdpFailed(2, "no esp4"));

        assertThat(scene.forwarding()).doesNotContain("vx 2>1");
        assertThat(scene.missed(2, 2, 1, ForwardingFixture.mac(2, 1), ForwardingFixture.mac(1, 1)))
                .isEmpty();
        assertThat(EncryptionPlan.of(scene.state).policies()).hasSize(2);
        assertThat(EncryptionPlan.of(scene.state).associations()).isEmpty();
    }

    private static SleevePlan.Hop hop(int peer) {
        return new SleevePlan.Hop(ForwardingFixture.name(peer), peer);
    }

    private SleevePlan plan() {
        return SleevePlanner.plan(scene.state);
    }

    private SleevePlan.Reach reach(int peer) {
        return requireNonNull(plan().peers().get(ForwardingFixture.name(peer)));
    }

    private Carrier used() {
        NeighbourPaths links = scene.state.links();
        return links.carrier(links.connection(2).orElseThrow());
    }

    private Carrier carrier() {
        return scene.state.links().connection(2).orElseThrow().carrier();
    }

    /** A connection on which both overlays are established. */
    private void both() {
        scene.prepareBoth(2);
        scene.pass(HeartbeatState.START);
        on(new AgentEvent.SleeveEstablished(2));
        on(new AgentEvent.HeartbeatAcknowledged(2));
        on(new AgentEvent.HeartbeatCountReported(2, 1));
        scene.heartbeat(2);
        on(new AgentEvent.HeartbeatCountRequested(2));
    }

    /** Sends heartbeats, each followed by the other end's count; returns log lines with times. */
    private String rounds(int count, int heard) {
        StringBuilder said = new StringBuilder();
        for (int i = 0; i < count; i++) {
            scene.pass(HeartbeatState.ANSWERED);
            String effects = on(new AgentEvent.HeartbeatCountReported(2, heard));
            said.append(
                    effects.isEmpty()
                            ? ""
                            : scene.now.toMillis() / 1000 + "." + scene.now.toMillis() % 1000 / 100 + "s " + effects);
        }
        return said.toString();
    }

    private String on(AgentEvent event) {
        return ForwardingFixture.text(scene.on(event));
    }
}
