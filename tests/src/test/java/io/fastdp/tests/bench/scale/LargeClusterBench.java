package io.fastdp.tests.bench.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.neighbour.BridgeEndpoint;
import io.fastdp.controller.neighbour.BridgeNeighbours;
import io.fastdp.controller.neighbour.PeerPorts;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.mesh.topology.ConnectionSummary;
import io.fastdp.mesh.topology.PeerDescription;
import io.fastdp.mesh.topology.PeerSummary;
import io.fastdp.mesh.topology.Routes;
import io.fastdp.mesh.topology.Topology;
import io.fastdp.netlink.MacAddress;
import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Measures the operations of an agent whose cost grows with the size of the cluster. */
@OnKernel(LabKernel.ANY)
class LargeClusterBench {

    private static final int PEERS = 100;
    private static final int ENDPOINTS = 10_000;
    private static final int ROUNDS = 20;

    @Test
    void routesInFullMesh() {
        List<PeerDescription> mesh = IntStream.rangeClosed(1, PEERS)
                .mapToObj(LargeClusterBench::peer)
                .toList();
        double best = Double.MAX_VALUE;
        // The first rounds also compile the code.
        for (int round = 0; round < ROUNDS; round++) {
            long start = System.nanoTime();
            Topology topology = Topology.of(PeerName.of(1), mesh);
            Routes routes = Routes.of(topology);
            int hops = 0;
            for (PeerName source : topology.names()) {
                hops += routes.broadcast(source).size();
            }
            best = Math.min(best, (System.nanoTime() - start) / 1e6);
            assertThat(hops).isEqualTo(PEERS - 1);
        }

        Figures.record(Subject.ENDPOINTS, "time to compute routes among 100 peers", best, "ms", Goal.below(100));
    }

    private static PeerDescription peer(int number) {
        List<ConnectionSummary> connections = new ArrayList<>();
        for (int other = 1; other <= PEERS; other++) {
            if (other != number) {
                connections.add(new ConnectionSummary(PeerName.of(other), "10.0.0." + other + ":6783", true, true));
            }
        }
        PeerSummary summary = new PeerSummary(
                PeerName.of(number), "node" + number, PeerUid.of(number), 1, Optional.of(ShortId.of(number)));
        return new PeerDescription(summary, connections);
    }

    @Test
    void neighboursOfBridge() {
        List<BridgeEndpoint> endpoints = IntStream.range(0, ENDPOINTS)
                .mapToObj(LargeClusterBench::endpoint)
                .toList();
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Lab.ip("-n %s link add weave type bridge", node.name());
            Lab.ip("-n %s link add router type veth peer name other", node.name());
            Lab.ip("-n %s link set router master weave", node.name());

            double seconds = Lab.routing(node.name(), route -> {
                BridgeNeighbours neighbours = new BridgeNeighbours(
                        route,
                        route.links().get("weave").orElseThrow().index(),
                        new PeerPorts(Optional.of(
                                route.links().get("router").orElseThrow().index())));
                long start = System.nanoTime();
                neighbours.converge(endpoints);
                return (System.nanoTime() - start) / 1e9;
            });

            Figures.record(
                    Subject.ENDPOINTS, "time to add 10 000 neighbour entries to a bridge", seconds, "s", Goal.below(3));
        }
    }

    private static BridgeEndpoint endpoint(int number) {
        try {
            byte[] address = {10, 33, (byte) (number >> 8), (byte) number};
            MacAddress mac = MacAddress.of(0x0a58_0a21_0000L + number);
            return new BridgeEndpoint(mac, Set.of(InetAddress.getByAddress(address)));
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }
}
