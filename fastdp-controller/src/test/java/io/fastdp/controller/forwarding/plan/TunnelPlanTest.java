package io.fastdp.controller.forwarding.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.common.collect.ImmutableSet;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.ForwardingFixture;
import io.fastdp.controller.forwarding.path.CleartextAllowlist;
import io.fastdp.controller.forwarding.path.VxlanPath;
import io.fastdp.controller.forwarding.routing.TunnelId;
import io.fastdp.mesh.connection.CloseReason;
import io.fastdp.netlink.xfrm.Network;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node 1 plans its VXLAN devices; a line is: received id, where it sends, roles, devices that send its frames on. */
class TunnelPlanTest {
    private final ForwardingFixture scene = ForwardingFixture.of(1);

    @Test
    void aNewNeighbourHasADeviceForHeartbeatsThatSendsNothing() {
        scene.prepareBoth(2);

        assertThat(plan()).containsExactly("2>1 - [DELIVERS, HEARTBEATS] []");
    }

    @Test
    void onlyAPeerThatAnnouncesNoEndpointsGetsFramesForUnknownAddresses() {
        scene.connect(2);
        scene.connect(3);
        scene.mesh("1-2 1-3 2-3");
        scene.announce(1, new int[] {2, 1});

        assertThat(plan())
                .containsExactly(
                        "2>1 2 [DELIVERS, BROADCASTS, HEARTBEATS] []",
                        "3>1 3 [DELIVERS, BROADCASTS, FLOODS, HEARTBEATS] []");
    }

    @Test
    void aPeerBehindARelayGetsNoBroadcastsOfItsOwn() {
        scene.connect(2);
        scene.mesh("1-2 2-3");
        scene.announce(1, new int[] {2, 1}, new int[] {3, 1});

        assertThat(plan()).containsExactly("2>1 2 [DELIVERS, BROADCASTS, HEARTBEATS] []", "3>1 2 [DELIVERS] []");
    }

    @Test
    void aRelayHasAPairOfDevicesThatAlsoSendBroadcastsOn() {
        scene.connect(2);
        scene.connect(3);
        scene.mesh("1-2 1-3");
        scene.announce(1, new int[] {2, 1}, new int[] {3, 1});

        assertThat(plan())
                .containsExactly(
                        "2>1 2 [DELIVERS, BROADCASTS, HEARTBEATS] [3>2]",
                        "2>3 2 [] [3>2]",
                        "3>1 3 [DELIVERS, BROADCASTS, HEARTBEATS] [2>3]",
                        "3>2 3 [] [2>3]");
    }

    @Test
    void aRelayRefusesBroadcastsFromTheNeighboursToWhichItCopiesThem() {
        scene.connect(2);
        scene.connect(3);
        scene.mesh("1-2 1-3");

        assertThat(SplitHorizon.of(scene.state, TunnelPlan.of(scene.state)).refused())
                .extracting(each -> text(each.id()), SplitHorizon.Arrival::sender)
                .containsExactlyInAnyOrder(
                        tuple("2>1", scene.linkTo(3).remote()),
                        tuple("3>1", scene.linkTo(2).remote()));
    }

    @Test
    void aRelayRefusesNothingFromAnAddressThatTwoNeighboursShare() {
        scene.connect(2);
        scene.connect(3);
        scene.mesh("1-2 1-3");
        VxlanPath second = scene.linkTo(2);

        scene.prepare(
                4, 4, new VxlanPath(ForwardingFixture.name(4), second.local(), second.remote(), second.udpPort()));

        assertThat(SplitHorizon.of(scene.state, TunnelPlan.of(scene.state)).refused())
                .extracting(SplitHorizon.Arrival::sender)
                .containsExactly(scene.linkTo(3).remote());
    }

    @Test
    void aRelayKeepsRefusingWhileTwoConnectionsToOneNeighbourOverlap() {
        scene.connect(2);
        scene.connect(3);
        scene.mesh("1-2 1-3");

        scene.prepare(2, 22, scene.linkTo(2));

        assertThat(SplitHorizon.of(scene.state, TunnelPlan.of(scene.state)).refused())
                .extracting(SplitHorizon.Arrival::sender)
                .containsExactlyInAnyOrder(
                        scene.linkTo(2).remote(), scene.linkTo(3).remote());
    }

    @Test
    void aFullMeshRefusesNoBroadcasts() {
        scene.connect(2);
        scene.connect(3);
        scene.mesh("1-2 1-3 2-3");

        assertThat(SplitHorizon.of(scene.state, TunnelPlan.of(scene.state))).isEqualTo(SplitHorizon.NONE);
    }

    /** Nodes 1 and 2 lose node 3 one after the other, and each takes the other for its relay. */
    @ParameterizedTest
    @ValueSource(ints = {2, 4})
    void aRelayNeverSendsFramesBackToTheirPreviousHop(int source) {
        scene.connect(2);
        scene.connect(3);
        scene.mesh("1-2 1-3 2-4");
        scene.on(new AgentEvent.ConnectionStopped(3, CloseReason.ERROR));

        scene.mesh("1-2 2-3 2-4");

        assertThat(plan()).contains(source + ">3 2 [] []", "3>%d 2 [] [%1$d>3]".formatted(source));
    }

    @Test
    void framesForANeighbourOnSleeveGoToItsThread() {
        scene.connect(2);
        scene.connectOverSleeve(3);
        scene.mesh("1-2 1-3");
        scene.announce(1, new int[] {2, 1}, new int[] {3, 1});

        assertThat(plan())
                .containsExactly("2>1 2 [DELIVERS, BROADCASTS, HEARTBEATS, TO_SLEEVE] []", "2>3 2 [TO_SLEEVE] []");
    }

    @Test
    void onlyNeighboursOfTrustedNetworksMaySendInTheClear() {
        scene.connect(2);
        scene.connect(3);
        Network second = Network.of(scene.linkTo(2).remote());
        Network third = Network.of(scene.linkTo(3).remote());

        assertThat(CleartextAllowlist.ALL.among(scene.state.links()).networks()).containsExactly(second, third);
        assertThat(new CleartextAllowlist(ImmutableSet.of(third))
                        .among(scene.state.links())
                        .networks())
                .containsExactly(third);
    }

    private List<String> plan() {
        List<String> lines = new ArrayList<>();
        TunnelPlan.of(scene.state)
                .tunnels()
                .forEach((id, tunnel) -> lines.add(text(id) + " "
                        + tunnel.remote()
                                .map(address -> Integer.toString(address.getAddress()[3] % 10))
                                .orElse("-") + " " + tunnel.roles() + " "
                        + tunnel.onward().stream().map(TunnelPlanTest::text).toList()));
        Collections.sort(lines);
        return lines;
    }

    private static String text(TunnelId id) {
        return id.source().value() + ">" + id.destination().value();
    }
}
