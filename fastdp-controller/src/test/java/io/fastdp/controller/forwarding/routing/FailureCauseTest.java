package io.fastdp.controller.forwarding.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.mesh.MeshView;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.ConnectionSummary;
import io.fastdp.mesh.topology.PeerDescription;
import io.fastdp.mesh.topology.PeerSummary;
import io.fastdp.mesh.topology.Routes;
import io.fastdp.mesh.topology.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Peer 1, at 192.168.1.11, explains its failed dials. Peer 2 is a server that the others have dialled. */
class FailureCauseTest {
    private static final String LOCAL = "192.168.1.11";
    private static final String SERVER = "198.51.100.1";

    private final Map<Integer, List<ConnectionSummary>> connections = new TreeMap<>();

    @Test
    void addressAtWhichOthersDialThisNodeIsItsOwn() {
        dials(2, SERVER, 1, "203.0.113.1");

        assertThat(cause("203.0.113.1:6783")).contains(FailureCause.OWN_ADDRESS);
        assertThat(cause("203.0.113.1:7000")).as("a port of another machine").isEmpty();
    }

    @Test
    void theSameOverIpv6() {
        dials(2, "[2001:db8::2]", 1, "[2001:db8::1]");

        assertThat(cause("[2001:db8::1]:6783")).contains(FailureCause.OWN_ADDRESS);
    }

    @Test
    void routerThatTwoNodesShareIsAnOwnAddress() {
        dials(1, "203.0.113.1", 2, SERVER);
        dials(3, "203.0.113.1", 2, SERVER);

        assertThat(cause("203.0.113.1:6783")).contains(FailureCause.OWN_ADDRESS);
    }

    @Test
    void nodesBehindAnotherRouterAreRelayedAsExpected() {
        dials(1, "203.0.113.1", 2, SERVER);
        dials(3, "203.0.113.3", 2, SERVER);
        dials(4, "10.1.0.4", 3, "10.1.0.3");

        assertThat(cause("203.0.113.3:6783")).contains(FailureCause.BEHIND_NAT);
        assertThat(cause("10.1.0.3:6783")).contains(FailureCause.BEHIND_NAT);
    }

    @Test
    void serverThatOthersReachShouldBeReachedFromBehindNat() {
        dials(1, "203.0.113.1", 2, SERVER);
        dials(2, SERVER, 3, "198.51.100.3");

        assertThat(cause("198.51.100.3:6783")).contains(FailureCause.RELAYED);
    }

    @Test
    void nodeThatANeighbourOnTheLanReachesShouldBeReached() {
        dials(1, "203.0.113.1", 2, SERVER);
        dials(1, LOCAL, 3, "192.168.1.13");
        dials(4, "192.168.1.14", 3, "192.168.1.13");

        assertThat(cause("192.168.1.14:6783")).contains(FailureCause.RELAYED);
    }

    @Test
    void secondAddressOfAConnectedNodeIsHarmless() {
        dials(1, LOCAL, 2, "192.168.1.12");
        dials(3, "203.0.113.3", 2, SERVER);

        assertThat(cause(SERVER + ":6783")).contains(FailureCause.CONNECTED);
    }

    @Test
    void addressOfNoPeerAndNonsenseFromAPeerExplainNothing() {
        dials(1, "[", 2, SERVER);
        dials(3, "nonsense", 2, SERVER);

        assertThat(cause("192.0.2.1:6783")).isEmpty();
        assertThat(cause("nonsense:6783")).contains(FailureCause.RELAYED);
    }

    private void dials(int from, String seenAs, int to, String at) {
        describes(from, new ConnectionSummary(PeerName.of(to), at + ":6783", true, true));
        describes(to, new ConnectionSummary(PeerName.of(from), seenAs + ":40000", false, true));
    }

    private void describes(int peer, ConnectionSummary connection) {
        connections.computeIfAbsent(peer, _ -> new ArrayList<>()).add(connection.described());
    }

    private Optional<FailureCause> cause(String address) {
        List<PeerDescription> peers = new ArrayList<>();
        connections.forEach(
                (peer, its) -> peers.add(new PeerDescription(PeerSummary.placeholder(PeerName.of(peer)), its)));
        Topology topology = Topology.of(PeerName.of(1), peers);
        MeshView view = new MeshView(PeerName.of(1), topology, Routes.of(topology), topology.shortIds(), 1);
        return Optional.ofNullable(FailureCause.of(
                        Set.of(address),
                        view,
                        6783,
                        host -> host.getHostAddress().equals(LOCAL))
                .get(address));
    }
}
