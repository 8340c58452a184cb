package io.fastdp.controller.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import io.fastdp.controller.forwarding.learning.LearnedMacs;
import io.fastdp.controller.forwarding.learning.LearnedState;
import io.fastdp.controller.forwarding.learning.TemporaryDrops;
import io.fastdp.controller.forwarding.learning.UnknownSenderLimiter;
import io.fastdp.controller.forwarding.learning.UnknownUnicastLimiter;
import io.fastdp.controller.forwarding.path.HeartbeatFrame;
import io.fastdp.controller.forwarding.path.NeighbourPaths;
import io.fastdp.controller.forwarding.plan.FlowPlan;
import io.fastdp.controller.forwarding.plan.FlowPlan.Purpose;
import io.fastdp.controller.forwarding.plan.MatchBits;
import io.fastdp.mesh.connection.CloseReason;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.odp.FlowKey;
import io.fastdp.odp.FlowKeys;
import io.fastdp.odp.VportNumber;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The handling of one frame that matched no flow. */
class FlowMissHandlerTest {
    private static final MacAddress HERE = ForwardingFixture.mac(1, 1);
    private static final MacAddress AT_2 = ForwardingFixture.mac(2, 1);
    private static final MacAddress AT_3 = ForwardingFixture.mac(3, 1);
    private static final MacAddress NOWHERE = ForwardingFixture.mac(9, 9);
    private static final MacAddress STP = MacAddress.of(0x01_80_c2_00_00_00L);
    private static final MacAddress MULTICAST = MacAddress.parse("33:33:00:00:00:01");

    /** 1 - 2 - 3, seen from 1; peers 2 and 3 announce their containers. */
    private final ForwardingFixture scene = line(1);

    private static ForwardingFixture line(int self) {
        ForwardingFixture scene = ForwardingFixture.in("1-2 2-3", self);
        scene.announce(1, new int[] {1, 1}, new int[] {2, 1}, new int[] {3, 1});
        scene.on(new AgentEvent.LocalSeen(ForwardingFixture.mac(self, 1)));
        return scene;
    }

    @Test
    void aFrameToAKnownPeerIsSentToItsNextHop() {
        assertThat(scene.missed(HERE, AT_3)).isEqualTo("frame -> T(1>3 to 2)");
    }

    @Test
    void groupFramesAreBroadcast() {
        assertThat(scene.missed(HERE, MacAddress.BROADCAST)).isEqualTo("frame -> T(1>2 to 2)");
        assertThat(scene.missed(HERE, MULTICAST)).isEqualTo("frame -> T(1>2 to 2)");
    }

    @Test
    void spanningTreeAndLocalDestinationsStayHere() {
        assertThat(scene.missed(HERE, STP)).isEmpty();
        assertThat(scene.missed(ForwardingFixture.mac(1, 2), HERE)).isEmpty();
    }

    @Test
    void framesToAPeerWithoutRouteGoNowhere() {
        scene.announce(2, new int[] {7, 1});

        assertThat(scene.missed(HERE, ForwardingFixture.mac(7, 1))).isEmpty();
    }

    @Test
    void unknownUnicastIsFloodedWithinABudget() {
        scene.now = Duration.ofSeconds(5);
        long flooded = 0;
        for (int i = 0; i < 1000; i++) {
            flooded += scene.missed(HERE, NOWHERE).isEmpty() ? 0 : 1;
        }
        scene.now = scene.now.plusMillis(50);
        long after = 0;
        for (int i = 0; i < 1000; i++) {
            after += scene.missed(HERE, NOWHERE).isEmpty() ? 0 : 1;
        }

        assertThat(flooded).isEqualTo(201);
        assertThat(after).isEqualTo(50);
        assertThat(scene.missed(HERE, MacAddress.BROADCAST))
                .as("broadcasts are not limited")
                .isNotEmpty();
        assertThat(scene.missed(HERE, AT_2))
                .as("nor are frames for known addresses")
                .isNotEmpty();
    }

    @Test
    void senderThatUsesTheFloodBudgetUpDoesNotLockOthersOut() {
        MacAddress bystander = ForwardingFixture.mac(1, 7);
        scene.attach(bystander);
        flood(scene, NOWHERE, 1000);

        assertThat(scene.missed(bystander, ForwardingFixture.mac(9, 8))).isNotEmpty();
        assertThat(scene.missed(HERE, NOWHERE)).isEmpty();
    }

    @Test
    void anIdleFloodBudgetDoesNotGrowWithoutBound() {
        scene.now = Duration.ofHours(3);
        long flooded = 0;
        for (int i = 0; i < 1000; i++) {
            flooded += scene.missed(HERE, NOWHERE).isEmpty() ? 0 : 1;
        }

        assertThat(flooded).isEqualTo(201);
    }

    @Test
    void floodToUnknownAddressIsDroppedByAFlow() {
        flood(scene, NOWHERE, 201);
        assertThat(scene.flows(Purpose.TO_UNKNOWN)).isEmpty();

        ForwardingState before = scene.state;
        flood(scene, NOWHERE, 1);
        assertThat(scene.flows(Purpose.TO_UNKNOWN)).isEqualTo("br dst:02:00:00:00:09:09 -> drop");
        assertThat(scene.state.forwardsLike(before)).isFalse();

        scene.announceAt(2, Map.of(NOWHERE, 3));
        assertThat(scene.flows(Purpose.TO_UNKNOWN)).isEmpty();
        assertThat(scene.flows(Purpose.TO_ENDPOINT)).isEqualTo("br dst:02:00:00:00:09:09 -> T(1>3 to 2)");
    }

    @Test
    void afterAWhileFramesToThatAddressAreFloodedAgain() {
        flood(scene, NOWHERE, 1000);

        scene.now = TemporaryDrops.LIFETIME;
        scene.on(new AgentEvent.FlowsUsed(ImmutableSet.of(), ImmutableSet.of()));

        assertThat(scene.flows(Purpose.TO_UNKNOWN)).isEmpty();
        assertThat(scene.missed(HERE, NOWHERE)).isEqualTo("frame -> T(1>2 to 2)");
    }

    @Test
    void randomDestinationsDoNotFillTheTable() {
        flood(scene, NOWHERE, 201);
        for (int i = 0; i < 2 * UnknownUnicastLimiter.LIMIT; i++) {
            scene.missed(HERE, ForwardingFixture.mac(8, i));
        }

        assertThat(scene.flows(Purpose.TO_UNKNOWN).lines()).hasSize(UnknownUnicastLimiter.LIMIT);
    }

    @Test
    void framesForAPeerWithoutRouteAreDroppedByAFlow() {
        scene.announceAt(2, Map.of(NOWHERE, 7));
        flood(scene, NOWHERE, 202);
        assertThat(scene.flows(Purpose.TO_UNKNOWN)).isEqualTo("br dst:02:00:00:00:09:09 -> drop");

        scene.mesh("1-2 2-3 2-7");
        assertThat(scene.flows(Purpose.TO_UNKNOWN)).isEmpty();
        assertThat(scene.flows(Purpose.TO_ENDPOINT)).isEqualTo("br dst:02:00:00:00:09:09 -> T(1>7 to 2)");
    }

    @Test
    void forgedFramesToADroppedAddressNeedNoFlowOfTheirOwn() {
        scene.missed(AT_2, NOWHERE);
        assertThat(scene.flows(Purpose.REACTIVE)).isNotEmpty();

        flood(scene, NOWHERE, 202);

        assertThat(scene.flows(Purpose.REACTIVE)).isEmpty();
        assertThat(MatchBits.overlaps(scene.plan())).isEmpty();
    }

    private static void flood(ForwardingFixture scene, MacAddress to, int frames) {
        for (int i = 0; i < frames; i++) {
            scene.missed(HERE, to);
        }
    }

    @Test
    void aFrameForThisNodeIsDeliveredAndRelayedIfItsAddressIsUnknown() {
        ForwardingFixture middle = line(2);

        assertThat(middle.missed(1, 1, 2, HERE, AT_2)).isEqualTo("frame -> br");
        assertThat(middle.missed(1, 1, 2, HERE, NOWHERE)).isEqualTo("frame -> br T(1>3 to 3)");
        assertThat(middle.missed(1, 1, 2, HERE, MacAddress.BROADCAST)).isEqualTo("frame -> br T(1>3 to 3)");
    }

    @Test
    void aBroadcastIsNotRelayedBackToTheNeighbourThatSentIt() {
        ForwardingFixture middle = line(2);

        assertThat(middle.missed(3, 1, 2, HERE, MacAddress.BROADCAST)).isEqualTo("frame -> br");
        // The miss has added a flow for that neighbour, beside the one for the expected sender.
        assertThat(middle.flows(FlowPlan.Purpose.BROADCAST_FROM_PEER))
                .hasLineCount(3)
                .containsOnlyOnce("T(1>3 to 3)");
    }

    @Test
    void aFrameForAnotherPeerIsRelayedWithItsIdsAndNothingIsLearnt() {
        ForwardingFixture middle = ForwardingFixture.in("1-2 2-3", 2);

        assertThat(middle.missed(1, 1, 3, HERE, AT_3)).isEqualTo("frame -> T(1>3 to 3)");
        assertThat(middle.state.learning()).isEqualTo(LearnedState.NOTHING);
    }

    @Test
    void aFrameThatWouldGoBackWhereItCameFromIsDropped() {
        ForwardingFixture middle = line(2);

        assertThat(middle.missed(3, 1, 3, HERE, AT_3)).isEmpty();
    }

    @Test
    void aFrameForAPeerWithoutRouteIsNotRelayed() {
        ForwardingFixture middle = line(2);
        middle.prepare(7);

        assertThat(middle.missed(1, 1, 7, HERE, AT_3)).isEmpty();
    }

    @Test
    void unknownShortIdsAreDropped() {
        assertThat(scene.missed(2, 8, 1, AT_2, HERE)).isEmpty();
        assertThat(scene.missed(2, 2, 8, AT_2, HERE)).isEmpty();
    }

    @Test
    void framesFromAddressesThatNoNeighbourHasGoNowhere() {
        ForwardingFixture middle = line(2);

        assertThat(middle.missed(8, 1, 2, HERE, AT_2))
                .isEqualTo("INFO Dropping VXLAN frames from 172.17.0.18: no neighbour has that address");
        assertThat(middle.missed(8, 1, 2, HERE, MacAddress.BROADCAST)).isEmpty();
        assertThat(middle.missed(8, 1, 3, HERE, AT_3)).isEmpty();
        assertThat(middle.missed(8, 2, 1, HERE, AT_2)).isEmpty();
        assertThat(middle.state.learning().unknownSenders().frames()).isEqualTo(4);
    }

    @Test
    void theKernelDropsTheirNextFramesUntilANeighbourIsThere() {
        ForwardingFixture middle = line(2);
        middle.missed(8, 1, 2, HERE, AT_2);
        assertThat(middle.flows(Purpose.FROM_UNKNOWN)).isEqualTo("""
                vx 0>0 from 8 dst:local -> drop
                vx 0>0 from 8 src:local dst:universal -> drop""");
        assertThat(MatchBits.overlaps(middle.plan())).isEmpty();

        middle.prepare(8);
        assertThat(middle.flows(Purpose.FROM_UNKNOWN)).isEmpty();
    }

    @Test
    void possibleHeartbeatsAreCheckedWithinABudget() {
        ForwardingFixture middle = line(2);
        byte[] heartbeat = HeartbeatFrame.encode(4711, 100);
        for (int i = 0; i < 1000; i++) {
            assertThat(middle.tunnelled(8, 3, 2, heartbeat)).isEmpty();
        }
        assertThat(middle.flows(Purpose.FROM_UNKNOWN)).isEmpty();

        middle.tunnelled(8, 3, 2, heartbeat);
        middle.tunnelled(8, 3, 2, heartbeat);
        assertThat(middle.flows(Purpose.FROM_UNKNOWN)).isEqualTo("vx 0>0 from 8 src:universal dst:universal -> drop");

        middle.missed(8, 1, 2, HERE, AT_2);
        assertThat(middle.flows(Purpose.FROM_UNKNOWN).lines()).hasSize(3);
        assertThat(MatchBits.overlaps(middle.plan())).isEmpty();
        middle.prepare(8);
        assertThat(middle.flows(Purpose.FROM_UNKNOWN)).isEmpty();
    }

    @Test
    void unknownSendersAreRememberedForAMinuteAndWithinALimit() {
        ForwardingFixture middle = line(2);
        for (int address = 0; address < 2 * UnknownSenderLimiter.LIMIT; address++) {
            middle.missed(10 + address, 1, 2, HERE, AT_2);
        }
        assertThat(middle.flows(Purpose.FROM_UNKNOWN).lines()).hasSize(2 * UnknownSenderLimiter.LIMIT);
        assertThat(middle.state.learning().unknownSenders().frames()).isEqualTo(2 * UnknownSenderLimiter.LIMIT);

        middle.pass(TemporaryDrops.LIFETIME);
        middle.on(new AgentEvent.FlowsUsed(ImmutableSet.of(), ImmutableSet.of()));
        assertThat(middle.flows(Purpose.FROM_UNKNOWN)).isEmpty();
    }

    @Test
    void framesOfAFormerNeighbourAreAcceptedForAWhile() {
        ForwardingFixture scene = ForwardingFixture.in("1-2 2-3 3-1", 1);
        scene.announce(1, new int[] {2, 1});
        scene.stop(2, CloseReason.LOCAL);
        scene.mesh("2-3 3-1");

        scene.pass(NeighbourPaths.HOLD_TIME.minusMillis(1));
        assertThat(scene.missed(2, 2, 1, AT_2, HERE)).isEqualTo("frame -> br");
        scene.pass(Duration.ofMillis(1));
        assertThat(scene.missed(2, 2, 1, AT_2, HERE)).startsWith("INFO Dropping VXLAN frames from 172.17.0.12");
    }

    @Test
    void aFrameWithOurOwnIdIsAPathMtuReplyForOurContainer() {
        assertThat(scene.missed(2, 1, 3, AT_3, HERE)).isEqualTo("frame -> br");
        assertThat(scene.state.learning()).isEqualTo(LearnedState.NOTHING);
    }

    @Test
    void framesOnOtherVportsOrWithoutTunnelAreIgnored() {
        byte[] frame = ForwardingFixture.frame(HERE, AT_2);

        assertThat(scene.on(missed(new VportNumber(7), frame))).isEmpty();
        assertThat(scene.on(missed(ForwardingFixture.VXLAN, frame))).isEmpty();
        assertThat(MissedFrame.of(FlowKeys.of(new FlowKey.InPort(ForwardingFixture.BRIDGE)), new byte[13]))
                .isEmpty();
    }

    private static AgentEvent missed(VportNumber vport, byte[] frame) {
        return new AgentEvent.FrameMissed(
                ForwardingFixture.missedFrame(vport, Optional.empty(), ForwardingFixture.IPV4, frame));
    }

    @Test
    void addressesOfASilentPeerAreLearntAndLogged() {
        ForwardingFixture scene = ForwardingFixture.in("1-2 2-3", 1);

        assertThat(scene.missed(2, 3, 1, AT_3, HERE)).isEqualTo("""
                frame -> br
                INFO Discovered remote MAC 02:00:00:00:03:01 at 00:00:00:00:00:03""");
        assertThat(scene.missed(2, 3, 1, AT_3, HERE)).isEqualTo("frame -> br");
        assertThat(scene.missed(HERE, AT_3)).isEqualTo("frame -> T(1>3 to 2)");
    }

    @Test
    void aLearntAddressThatMovesIsFollowed() {
        ForwardingFixture scene = ForwardingFixture.in("1-2 2-3", 1);
        scene.missed(2, 3, 1, AT_3, HERE);

        assertThat(scene.missed(2, 2, 1, AT_3, HERE)).isEqualTo("""
                frame -> br
                INFO Discovered remote MAC 02:00:00:00:03:01 at 00:00:00:00:00:02(node2) (was at 00:00:00:00:00:03)""");
        assertThat(scene.flows(Purpose.TO_ENDPOINT)).isEqualTo("br dst:02:00:00:00:03:01 -> T(1>2 to 2)");
    }

    @Test
    void groupZeroAndLocalSourcesAreNotLearnt() {
        ForwardingFixture scene = ForwardingFixture.in("1-2", 1);
        scene.on(new AgentEvent.LocalSeen(HERE));

        scene.missed(2, 2, 1, MULTICAST, AT_3);
        scene.missed(2, 2, 1, MacAddress.ZERO, AT_3);
        scene.missed(2, 2, 1, HERE, AT_3);

        assertThat(scene.state.learning().macs()).isEqualTo(LearnedMacs.none());
    }

    @Test
    void addressThatWasLearntFromALeavingPeerEndsWhenThatPeerJoinsAgain() {
        ForwardingFixture scene = ForwardingFixture.in("1-2", 1);
        scene.depart(1, 2);
        assertThat(scene.missed(2, 2, 1, AT_2, HERE)).contains("Discovered remote MAC");

        scene.announce(2, new int[] {2, 2});

        assertThat(scene.flows(Purpose.TO_ENDPOINT)).isEqualTo("br dst:02:00:00:00:02:02 -> T(1>2 to 2)");
    }

    @Test
    void anAnnouncedAddressReplacesALearntOne() {
        ForwardingFixture scene = ForwardingFixture.in("1-2 2-3", 1);
        scene.missed(2, 3, 1, AT_2, HERE);

        scene.announce(1, new int[] {2, 1});

        assertThat(scene.state.learning().macs()).isEqualTo(LearnedMacs.none());
        assertThat(scene.flows(Purpose.TO_ENDPOINT)).isEqualTo("br dst:02:00:00:00:02:01 -> T(1>2 to 2)");
    }

    @Test
    void learntAddressesEndTenMinutesAfterTheirLastUse() {
        ForwardingFixture scene = ForwardingFixture.in("1-2", 1);
        scene.missed(2, 2, 1, AT_2, HERE);
        scene.missed(2, 2, 1, AT_3, HERE);

        scene.now = Duration.ofMinutes(9);
        scene.on(new AgentEvent.FlowsUsed(ImmutableSet.of(AT_3), ImmutableSet.of()));
        scene.now = LearnedMacs.LIFETIME;
        scene.on(new AgentEvent.FlowsUsed(ImmutableSet.of(), ImmutableSet.of()));

        assertThat(scene.flows(Purpose.TO_ENDPOINT)).isEqualTo("br dst:02:00:00:00:03:01 -> T(1>2 to 2)");
    }

    @Test
    void aPeerThatSendsFromRandomAddressesDoesNotFillTheTable() {
        ImmutableMap.Builder<MacAddress, LearnedMacs.Entry<PeerName>> entries = ImmutableMap.builder();
        for (int i = 0; i < LearnedMacs.LIMIT; i++) {
            entries.put(
                    MacAddress.of(0x02_00_00_00_00_00L + i),
                    new LearnedMacs.Entry<>(ForwardingFixture.name(2), Duration.ZERO));
        }
        LearnedMacs<PeerName> full = new LearnedMacs<>(entries.buildOrThrow());

        LearnedMacs<PeerName> same =
                full.learn(MacAddress.of(0x02_ff_00_00_00_00L), ForwardingFixture.name(2), Duration.ZERO);
        LearnedMacs<PeerName> moved =
                full.learn(MacAddress.of(0x02_00_00_00_00_00L), ForwardingFixture.name(3), Duration.ZERO);

        assertThat(same).isSameAs(full);
        assertThat(moved.locationOf(MacAddress.of(0x02_00_00_00_00_00L))).contains(ForwardingFixture.name(3));
    }

    @Test
    void flowsOfADetourExpireAlthoughTheMeshStaysTheSame() {
        ForwardingFixture scene = ForwardingFixture.in("1-2 2-3 3-1", 1);
        scene.announce(1, new int[] {2, 1}, new int[] {3, 1});
        String before = scene.flows(Purpose.FROM_PEER);
        scene.missed(3, 2, 1, AT_2, NOWHERE);
        assertThat(scene.flows(Purpose.FROM_PEER)).isNotEqualTo(before);

        scene.now = scene.now.plusMinutes(1);
        scene.on(new AgentEvent.FlowsUsed(ImmutableSet.of(), ImmutableSet.of()));

        assertThat(scene.flows(Purpose.FROM_PEER)).isEqualTo(before);
    }

    @Test
    void framesOfAnAnnouncingPeerThatComeAnotherWayGetFlowsForThatWay() {
        ForwardingFixture scene = ForwardingFixture.in("1-2 2-3 3-1", 1);
        scene.announce(1, new int[] {2, 1}, new int[] {3, 1});

        assertThat(scene.missed(3, 2, 1, AT_2, NOWHERE)).isEqualTo("frame -> br");
        assertThat(scene.flows(Purpose.FROM_PEER)).isEqualTo("""
                vx 2>1 from 2 dst:unicast* -> br
                vx 2>1 from 3 dst:unicast* -> br
                vx 3>1 from 3 dst:unicast* -> br""");
        assertThat(MatchBits.overlaps(scene.plan())).isEmpty();

        scene.mesh("1-2 2-3 3-1");
        assertThat(scene.state.learning()).isEqualTo(LearnedState.NOTHING);
    }
}
