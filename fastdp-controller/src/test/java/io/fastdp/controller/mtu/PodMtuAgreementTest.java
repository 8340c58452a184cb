package io.fastdp.controller.mtu;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.endpoints.EndpointGossip;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.ForwardingFixture;
import io.fastdp.mesh.connection.CloseReason;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Containers of all nodes have the same MTU, since the kernel silently drops frames that exceed the receiver's MTU. */
class PodMtuAgreementTest {
    private final List<Node> nodes = new ArrayList<>();
    private Duration now = Duration.ofDays(1);
    private long views;

    @Test
    void aPathBetweenTwoNodesBoundsTheContainersOfAll() throws IOException {
        start(0, 0, 0);

        path(1, 3, 1350);
        look(3);

        assertThat(nodes).extracting(node -> node.had).containsOnly(List.of(1450, 1350));
        assertThat(why(1)).isEqualTo("path to node3 over VXLAN");
        assertThat(why(2)).isEqualTo("node1 sets the limit; its status says why");
    }

    @Test
    void allRiseAgainTogetherAndStayThere() throws IOException {
        start(0, 0, 0);
        path(1, 3, 1350);
        look(10);

        path(1, 3, 1450);
        look(29);
        assertThat(nodes).extracting(node -> node.had).containsOnly(List.of(1450, 1350));
        look(4);
        assertThat(nodes).extracting(node -> node.had).containsOnly(List.of(1450, 1350, 1450));
        look(300);
        assertThat(nodes).extracting(node -> node.had).containsOnly(List.of(1450, 1350, 1450));
    }

    @Test
    void whoLeavesTheMeshBoundsNobodyAnyMore() throws IOException {
        start(0, 0, 1300);
        look(3);
        assertThat(nodes).extracting(node -> node.keeper.current().mtu()).containsExactly(1300, 1300, 1300);

        Node third = nodes.remove(2);
        third.gossip.leave(third);
        for (Node node : nodes) {
            node.paths.on(new AgentEvent.ConnectionStopped(3, CloseReason.REMOTE_CLOSED));
            node.mesh("1-2");
        }
        look(33);

        assertThat(nodes).extracting(node -> node.keeper.current().mtu()).containsExactly(1450, 1450);
    }

    @Test
    void whatTheOperatorSaysOfOneNodeBoundsTheOthersButNotTheOtherWayRound() throws IOException {
        start(0, 1400, 1300);

        look(3);

        assertThat(nodes).extracting(node -> node.keeper.current().mtu()).containsExactly(1300, 1400, 1300);
    }

    /** Three nodes that reach each other and carry 1450; 0 for those whose operator says nothing of the MTU. */
    private void start(int... fixed) throws IOException {
        for (int number = 1; number <= fixed.length; number++) {
            nodes.add(new Node(number, fixed[number - 1]));
        }
        for (Node node : nodes) {
            node.mesh("1-2 1-3 2-3");
            node.gossip.announce(node, Map.of());
        }
        for (Node node : nodes) {
            nodes.stream().filter(other -> other != node).forEach(other -> node.paths.ours(other.number, 1450));
        }
        look(1);
    }

    private void path(int one, int other, int fits) {
        nodes.get(one - 1).paths.on(new AgentEvent.PathMeasured(other, fits));
        nodes.get(other - 1).paths.on(new AgentEvent.PathMeasured(one, fits));
    }

    private String why(int number) {
        return nodes.get(number - 1).keeper.current().why();
    }

    private void look(int times) throws IOException {
        for (int i = 0; i < times; i++) {
            now = now.plus(PodMtuReconciler.INTERVAL);
            for (Node node : nodes) {
                node.keeper.check(node.paths.state(), node.gossip.claims());
                node.keeper.own().ifPresent(node.gossip::announceMtu);
            }
        }
    }

    /** A node, and how it speaks to the others. */
    private final class Node implements GossipChannel {
        final int number;
        final NodePathsFixture paths;
        final EndpointGossip gossip;
        final PodMtuReconciler keeper;

        /** The MTUs that its containers have had. */
        final List<Integer> had = new ArrayList<>();

        Node(int number, int fixed) {
            this.number = number;
            this.paths = new NodePathsFixture(number, () -> now);
            this.gossip = new EndpointGossip(
                    PeerName.of(number),
                    EndpointClaims.NONE,
                    () -> Instant.ofEpochMilli(now.toMillis()),
                    claims -> paths.on(new AgentEvent.EndpointsChanged(claims)));
            this.keeper = new PodMtuReconciler(
                    had::add, PeerName.of(number), new PodMtu(fixed > 0 ? fixed : 1450, "first"), fixed > 0, () -> now);
        }

        void mesh(String connections) {
            paths.on(new AgentEvent.MeshChanged(ForwardingFixture.view(number, connections, ++views)));
        }

        @Override
        public String name() {
            return EndpointGossip.CHANNEL;
        }

        @Override
        public void broadcast(GossipData data) {
            nodes.stream()
                    .filter(other -> other != this)
                    .forEach(other ->
                            data.encode().forEach(payload -> other.gossip.onBroadcast(PeerName.of(number), payload)));
        }

        @Override
        public void unicast(PeerName destination, byte[] payload) {
            throw new AssertionError("claims are for everybody");
        }

        @Override
        public void gossip(GossipData data) {
            throw new AssertionError("the mesh gossips by itself");
        }
    }
}
