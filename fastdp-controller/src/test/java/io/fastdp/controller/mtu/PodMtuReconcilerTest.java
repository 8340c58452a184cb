package io.fastdp.controller.mtu;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.path.FallbackReason;
import io.fastdp.controller.forwarding.path.SleeveState;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** When the container MTU follows the paths, and which reason it reports. */
class PodMtuReconcilerTest {
    private static final PeerName SELF = PeerName.of(1);

    private final List<Integer> set = new ArrayList<>();
    private Duration now = Duration.ZERO;
    private final NodePathsFixture node = new NodePathsFixture(1, () -> now);

    private PodMtuReconciler keeper(int mtu, boolean fixed) {
        return new PodMtuReconciler(set::add, SELF, new PodMtu(mtu, "first"), fixed, () -> now);
    }

    @Test
    void withoutPeersTheFirstStays() throws IOException {
        PodMtuReconciler keeper = keeper(1450, false);

        look(keeper, 100);

        assertThat(set).as("set once, for what an earlier agent attached").containsExactly(1450);
        assertThat(keeper.current()).isEqualTo(new PodMtu(1450, "first"));
    }

    @Test
    void theSmallestPathBoundsItAtOnce() throws IOException {
        PodMtuReconciler keeper = keeper(8950, false);
        node.ours(2, 8950);
        node.ours(3, 1350);

        look(keeper, 2);

        assertThat(set).containsExactly(8950, 1350);
        assertThat(keeper.current()).isEqualTo(new PodMtu(1350, "path to node3 over VXLAN"));
    }

    @Test
    void itRisesWhenAllPathsHaveCarriedMoreForAWhile() throws IOException {
        PodMtuReconciler keeper = keeper(1376, false);
        node.ours(2, 1450);

        look(keeper, 20);
        assertThat(keeper.current().why()).contains("kept until");
        node.on(new AgentEvent.PathMeasured(2, 1376));
        look(keeper, 5);
        node.on(new AgentEvent.PathMeasured(2, 1450));
        look(keeper, 29);
        assertThat(set).containsExactly(1376);

        look(keeper, 5);
        assertThat(set).containsExactly(1376, 1450);
        assertThat(keeper.current().why()).contains("node2");
    }

    @Test
    void containersOfWeaveNetTakeNoMore() throws IOException {
        PodMtuReconciler keeper = keeper(1450, false);
        node.ours(2, 1450);
        node.prepare(3);
        node.on(new AgentEvent.HeartbeatAcknowledged(3));

        look(keeper, 2);

        assertThat(keeper.current().mtu()).isEqualTo(1376);
        assertThat(keeper.current().why()).isEqualTo("node3 runs Weave Net, whose containers use this MTU");
    }

    @Test
    void whoWasNotAskedYetIsNotTakenForWeaveNet() throws IOException {
        PodMtuReconciler keeper = keeper(1450, false);
        node.prepare(2);
        node.on(new AgentEvent.HeartbeatAcknowledged(2));
        look(keeper, 1);
        node.on(new AgentEvent.HeartbeatCountReported(2, 1));
        node.on(new AgentEvent.PathMeasured(2, 1450));

        look(keeper, 10);

        assertThat(set).containsExactly(1450);
    }

    @Test
    void busyPeerWhoseHandshakeShowedFastdpIsNeverTakenForWeaveNet() throws IOException {
        PodMtuReconciler keeper = keeper(1450, false);
        node.on(new AgentEvent.ConnectionPrepared(node.neighbour(2).toFastdpPeer()));
        node.on(new AgentEvent.ConnectionConfirmed(2));
        node.on(new AgentEvent.HeartbeatAcknowledged(2));

        look(keeper, 100);

        assertThat(set).containsExactly(1450);
    }

    /** With --no-fastdp its containers have 65535, and sleeve cuts what is too large. */
    @Test
    void originalThatOffersNoFastdpDoesNotBoundTheMtu() {
        node.on(new AgentEvent.ConnectionPrepared(node.neighbour(2)
                .excluding(new FallbackReason(FallbackReason.Kind.NOT_OFFERED, "the peer does not offer it"))
                .with(SleeveState.prepared(false))));
        node.on(new AgentEvent.ConnectionConfirmed(2));
        node.on(new AgentEvent.SleeveEstablished(2));

        assertThat(PodMtu.of(node.state(), Set.of(PeerName.of(2)))).isEmpty();
        assertThat(PodMtu.of(node.state(), Set.of(PeerName.of(3)))).isPresent();
    }

    @Test
    void aPeerThatOnlySleeveReachesBoundsItToo() throws IOException {
        PodMtuReconciler keeper = keeper(1450, false);
        node.on(new AgentEvent.ConnectionPrepared(node.neighbour(2)
                .excluding(new FallbackReason(FallbackReason.Kind.NOT_OFFERED, "the peer does not offer it"))
                .with(SleeveState.prepared(false))));
        node.on(new AgentEvent.ConnectionConfirmed(2));
        node.on(new AgentEvent.SleeveEstablished(2));
        look(keeper, 3);
        assertThat(set).as("not known yet").containsExactly(1450);

        node.on(new AgentEvent.SleeveVerified(2, 1438));
        look(keeper, 3);

        assertThat(set).containsExactly(1450, 1438);
        assertThat(keeper.current().why()).isEqualTo("path to node2 over sleeve");
    }

    @Test
    void pathThatCarriesLessThanHostsMustAcceptDoesNotBoundIt() throws IOException {
        PodMtuReconciler keeper = keeper(1450, false);
        node.on(new AgentEvent.ConnectionPrepared(node.neighbour(2)
                .excluding(new FallbackReason(FallbackReason.Kind.NOT_OFFERED, "the peer does not offer it"))
                .with(SleeveState.prepared(false))));
        node.on(new AgentEvent.ConnectionConfirmed(2));
        node.on(new AgentEvent.SleeveEstablished(2));

        node.on(new AgentEvent.SleeveVerified(2, 552));
        look(keeper, 3);

        assertThat(set).containsExactly(1450, 576);
        assertThat(keeper.own()).hasValue(576);
    }

    @Test
    void whatTheOperatorSaysStays() throws IOException {
        PodMtuReconciler keeper = keeper(1300, true);
        node.ours(2, 1000);

        look(keeper, 100);

        assertThat(set).containsExactly(1300);
        assertThat(keeper.current().why()).isEqualTo("first");
    }

    private void look(PodMtuReconciler keeper, int times) throws IOException {
        for (int i = 0; i < times; i++) {
            now = now.plus(PodMtuReconciler.INTERVAL);
            keeper.check(node.state(), EndpointClaims.NONE);
        }
    }
}
