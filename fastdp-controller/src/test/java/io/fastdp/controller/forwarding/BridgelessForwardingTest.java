package io.fastdp.controller.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import io.fastdp.controller.forwarding.learning.FrameKind;
import io.fastdp.controller.forwarding.learning.LearnedMacs;
import io.fastdp.controller.forwarding.plan.FlowPlan.Purpose;
import io.fastdp.controller.forwarding.plan.MatchBits;
import io.fastdp.netlink.MacAddress;
import io.fastdp.odp.FlowKey;
import io.fastdp.odp.TunnelKey;
import io.fastdp.odp.VportNumber;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Forwarding on a node without a Linux bridge: each container has a vport, and the host uses the datapath's local one.
 */
class BridgelessForwardingTest {
    private static final VportNumber OTHER_POD = new VportNumber(12);
    private static final VportNumber NEW_POD = new VportNumber(13);
    private static final Set<VportNumber> VPORTS = Set.of(VportNumber.LOCAL, ForwardingFixture.POD, OTHER_POD);
    private static final MacAddress HERE = ForwardingFixture.mac(1, 1);
    private static final MacAddress BESIDE = ForwardingFixture.mac(1, 2);
    private static final MacAddress HOST = ForwardingFixture.mac(1, 9);
    private static final MacAddress AT_2 = ForwardingFixture.mac(2, 1);
    private static final MacAddress NOWHERE = ForwardingFixture.mac(9, 9);
    private static final FrameKind VLAN = new FrameKind(ImmutableList.of(0x8100), new FlowKey.EtherType(0x0800));

    private final ForwardingFixture scene = node();

    private static ForwardingFixture node() {
        ForwardingFixture scene = ForwardingFixture.in("1-2", 1);
        scene.announce(1, new int[] {2, 1});
        scene.direct(VPORTS, Map.of(HERE, ForwardingFixture.POD, BESIDE, OTHER_POD));
        return scene;
    }

    @AfterEach
    void noTwoFlowsMatchTheSameFrame() {
        assertThat(MatchBits.overlaps(scene.plan())).isEmpty();
    }

    private String missed(VportNumber vport, MacAddress source, MacAddress destination) {
        return scene.missed(vport, ForwardingFixture.IPV4, source, destination);
    }

    /** The actions for a frame that is marked as delivered and matches no other flow. */
    private String undelivered(VportNumber vport, MacAddress destination) {
        return ForwardingFixture.text(scene.on(new AgentEvent.FrameMissed(ForwardingFixture.missedFrame(
                ContainerPorts.Direct.DELIVERED,
                vport,
                Optional.empty(),
                ForwardingFixture.IPV4,
                ForwardingFixture.frame(AT_2, destination)))));
    }

    private Map<MacAddress, LocalEndpoint> locals() {
        return scene.state.endpoints().local();
    }

    @Test
    void theDatapathIsTheBridge() {
        assertThat(scene.flows()).isEqualTo("""
                delivered any dst:02:00:00:00:01:01 -> @11
                delivered any dst:02:00:00:00:01:02 -> @12
                delivered sl dst:group -> @0 @11 @12
                delivered vport0 dst:group -> @11 @12
                delivered vport11 dst:group -> @0 @12
                delivered vport12 dst:group -> @0 @11
                delivered vx dst:group -> @0 @11 @12
                first sl -> deliver
                first vport11 src:02:00:00:00:01:01 -> switch
                first vport12 src:02:00:00:00:01:02 -> switch
                first vx 1>2 from 2 -> deliver
                first vx 2>1 from 2 dst:group -> deliver
                first vx 2>1 from 2 dst:unicast* -> deliver
                first vx 2>1 from 2 src:00:00:00:00:00:00 dst:00:00:00:00:00:00 type:none -> agent
                switched any dst:01:80:c2:00:00:00 type:none -> drop
                switched any dst:02:00:00:00:01:01 -> @11
                switched any dst:02:00:00:00:01:02 -> @12
                switched any dst:02:00:00:00:02:01 -> T(1>2 to 2)
                switched any dst:group* -> deliver T(1>2 to 2)""");
    }

    @Test
    void anUnknownSenderIsLearntAtItsVportAndAnnouncedAndItsFrameGoesOn() {
        assertThat(missed(ForwardingFixture.POD, ForwardingFixture.mac(1, 3), AT_2))
                .isEqualTo("""
                announce [02:00:00:00:01:01, 02:00:00:00:01:02, 02:00:00:00:01:03]
                frame -> T(1>2 to 2)""");

        assertThat(scene.flows(Purpose.FROM_STATION, Purpose.TO_STATION))
                .contains("first vport11 src:02:00:00:00:01:03 -> switch")
                .contains("switched any dst:02:00:00:00:01:03 -> @11");
    }

    @Test
    void aSingleFrameGoesWhereTheFlowsWouldSendIt() {
        assertThat(missed(ForwardingFixture.POD, HERE, BESIDE)).isEqualTo("frame -> @12");
        assertThat(missed(ForwardingFixture.POD, HERE, MacAddress.BROADCAST)).isEqualTo("frame -> @0 @12 T(1>2 to 2)");
        assertThat(missed(ForwardingFixture.POD, HERE, NOWHERE)).isEqualTo("frame -> @0 @12 T(1>2 to 2)");
        assertThat(missed(ForwardingFixture.SLEEVE, AT_2, HERE)).isEqualTo("frame -> @11");
        assertThat(scene.missed(2, 2, 1, AT_2, HERE)).isEqualTo("frame -> @11");
        assertThat(undelivered(ForwardingFixture.VXLAN, NOWHERE)).isEqualTo("frame -> @0 @11 @12");
        assertThat(undelivered(NEW_POD, MacAddress.BROADCAST)).isEqualTo("frame -> @0 @11 @12");
    }

    @Test
    void aFrameFromATunnelWhoseVportIsNotKnownIsNoContainers() {
        TunnelKey key = TunnelKey.builder()
                .id(ForwardingFixture.id(2, 1))
                .src(ForwardingFixture.underlay(2))
                .dst(ForwardingFixture.underlay(1))
                .ttl(64)
                .build();
        byte[] frame = ForwardingFixture.frame(NOWHERE, HERE);

        assertThat(scene.on(new AgentEvent.FrameMissed(
                        ForwardingFixture.missedFrame(NEW_POD, Optional.of(key), ForwardingFixture.IPV4, frame))))
                .isEmpty();
        assertThat(locals()).doesNotContainKey(NOWHERE);
    }

    @Test
    @Tag("slow")
    void oneContainerCannotFillTheTableOfStations() {
        for (int i = 0; i < 2 * LocalEndpointHandler.MAX_PER_VPORT; i++) {
            missed(ForwardingFixture.POD, MacAddress.of(0x0277_0000_0000L + i), MacAddress.BROADCAST);
        }

        assertThat(scene.state.learning().stations().byMac().values())
                .filteredOn(each -> each.location().equals(ForwardingFixture.POD))
                .hasSize(LocalEndpointHandler.MAX_PER_VPORT);
    }

    @Test
    void framesForUnknownAddressesAreFloodedWithinABudget() {
        long flooded = 0;
        for (int i = 0; i < 1000; i++) {
            flooded += undelivered(ForwardingFixture.VXLAN, NOWHERE).isEmpty() ? 0 : 1;
        }

        assertThat(flooded).isEqualTo(201);
        assertThat(IntStream.range(0, 100).mapToObj(i -> missed(ForwardingFixture.POD, HERE, NOWHERE)))
                .as("another sender has a small reserve")
                .filteredOn(actions -> !actions.isEmpty())
                .hasSize(21);
        assertThat(scene.flows(Purpose.TO_UNKNOWN)).isEqualTo("""
                delivered any dst:02:00:00:00:09:09 -> drop
                switched any dst:02:00:00:00:09:09 -> drop""");
    }

    @Test
    void droppedFramesArriveOnceALocalContainerHasTheAddress() {
        for (int i = 0; i < 300; i++) {
            undelivered(ForwardingFixture.VXLAN, NOWHERE);
            missed(ForwardingFixture.POD, HERE, NOWHERE);
        }

        missed(OTHER_POD, NOWHERE, HERE);

        assertThat(scene.flows(Purpose.TO_UNKNOWN)).isEmpty();
        assertThat(scene.flows(Purpose.TO_STATION))
                .contains("delivered any dst:02:00:00:00:09:09 -> @12")
                .contains("switched any dst:02:00:00:00:09:09 -> @12");
    }

    @Test
    void aContainerThatShowsAtAnotherVportMoved() {
        missed(OTHER_POD, HERE, AT_2);

        assertThat(scene.flows(Purpose.FROM_STATION)).isEqualTo("""
                first vport12 src:02:00:00:00:01:01 -> switch
                first vport12 src:02:00:00:00:01:02 -> switch""");
    }

    @Test
    void aContainerThatAnotherPeerClaimsIsNotHereUntilItSendsAgain() {
        scene.announceAt(2, 5, HERE);

        assertThat(locals()).doesNotContainKey(HERE);
        scene.on(
                new AgentEvent.VportsListed(ImmutableSet.copyOf(VPORTS), ImmutableMap.of(HERE, ForwardingFixture.POD)));
        assertThat(locals()).doesNotContainKey(HERE);

        missed(ForwardingFixture.POD, HERE, BESIDE);

        assertThat(locals()).containsKey(HERE);
        assertThat(scene.flows(Purpose.FROM_STATION)).contains("first vport11 src:02:00:00:00:01:01 -> switch");
    }

    @Test
    void addressesBehindALostVportAreGone() {
        scene.on(new AgentEvent.VportsListed(
                ImmutableSet.of(VportNumber.LOCAL, ForwardingFixture.POD), ImmutableMap.of()));

        assertThat(locals()).containsOnlyKeys(HERE);
        assertThat(scene.flows()).doesNotContain("12");
    }

    @Test
    void silentAddressesAreForgottenUnlessAttached() {
        scene.on(new AgentEvent.AttachedListed(ImmutableMap.of(HERE, ImmutableSet.of())));
        scene.now = LearnedMacs.LIFETIME.minus(Duration.ofSeconds(1));
        scene.on(
                new AgentEvent.VportsListed(ImmutableSet.copyOf(VPORTS), ImmutableMap.of(HERE, ForwardingFixture.POD)));
        scene.now = LearnedMacs.LIFETIME;

        scene.on(new AgentEvent.FlowsUsed(ImmutableSet.of(), ImmutableSet.of()));

        assertThat(locals()).containsOnlyKeys(HERE);
    }

    @Test
    void sendingAddressesAreNotForgotten() {
        scene.now = LearnedMacs.LIFETIME;

        scene.on(new AgentEvent.FlowsUsed(ImmutableSet.of(BESIDE), ImmutableSet.of()));

        assertThat(locals()).containsOnlyKeys(BESIDE);
    }

    @Test
    void thisHostIsBehindTheDatapathsOwnVport() {
        scene.on(new AgentEvent.LocalsListed(ImmutableSet.of(), HOST, ImmutableSet.of()));

        assertThat(locals()).containsOnlyKeys(HERE, BESIDE, HOST);
        assertThat(scene.flows(Purpose.FROM_STATION)).contains("first vport0 src:02:00:00:00:01:09 -> switch");
    }

    @Test
    void taggedFramesHaveFlowsThatNameTheirVports() {
        assertThat(scene.missed(ForwardingFixture.POD, VLAN, HERE, BESIDE)).isEqualTo("frame -> @12");
        scene.missed(ForwardingFixture.POD, VLAN, HERE, AT_2);
        scene.missed(ForwardingFixture.POD, VLAN, HERE, MacAddress.BROADCAST);
        scene.missed(VLAN, 2, 2, 1, AT_2, HERE);
        scene.missed(VLAN, 2, 2, 1, AT_2, MacAddress.BROADCAST);
        scene.missed(VLAN, 2, 2, 1, AT_2, NOWHERE);

        assertThat(scene.flows(Purpose.REACTIVE)).isEqualTo("""
                first vport11 dst:02:00:00:00:01:02 kind:8100/0800 -> @12
                first vport11 dst:02:00:00:00:02:01 kind:8100/0800 -> T(1>2 to 2)
                first vport11 dst:local-group kind:8100/0800 -> @0 @12 T(1>2 to 2)
                first vx 2>1 from 2 dst:02:00:00:00:01:01 kind:8100/0800 -> @11
                first vx 2>1 from 2 dst:group kind:8100/0800 -> @0 @11 @12""");
    }

    @Test
    void untaggedFramesOfRareTypesAreMarkedLikeAll() {
        MacAddress lldp = MacAddress.parse("01:80:c2:00:00:0e");
        FrameKind rare = FrameKind.of(0x88cc);

        assertThat(scene.missed(ForwardingFixture.POD, rare, HERE, lldp)).isEqualTo("frame -> @0 @12 T(1>2 to 2)");

        assertThat(scene.flows(Purpose.REACTIVE))
                .isEqualTo("switched any dst:01:80:c2:00:00:0e type:88cc -> deliver T(1>2 to 2)");
    }

    @Test
    void aPeerBehindSleeveGetsCopiesOfTheThread() {
        ForwardingFixture sleeve = ForwardingFixture.of(1);
        sleeve.connectOverSleeve(2);
        sleeve.mesh("1-2");
        sleeve.announce(1, new int[] {2, 1});
        sleeve.direct(VPORTS, Map.of(HERE, ForwardingFixture.POD));

        assertThat(sleeve.flows(Purpose.TO_ENDPOINT, Purpose.BROADCAST))
                .contains("switched any dst:02:00:00:00:02:01 -> sl")
                .contains("switched any dst:group* -> deliver sl");
    }
}
