package io.fastdp.mesh.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.mesh.peer.PeerName;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AdjacencyTest {
    private final Random random = new Random(1);

    private PeerDescription describe(int number, int size) {
        return new PeerDescription(
                PeerSummary.placeholder(PeerName.of(number + 1)),
                IntStream.range(0, size)
                        .filter(other -> other != number && random.nextInt(4) > 0)
                        .mapToObj(
                                other -> new ConnectionSummary(PeerName.of(other + 1), "", true, random.nextBoolean()))
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 63, 64, 65, 150})
    void mutualConnectionsFollowChangesOfDescriptionsAndPeers(int size) {
        List<PeerDescription> peers = new ArrayList<>();
        IntStream.range(0, size).forEach(number -> peers.add(describe(number, size + 1)));
        Adjacency first = new Adjacency(Topology.of(PeerName.of(1), peers), null);

        peers.set(size / 2, describe(size / 2, size + 1));
        Adjacency second = new Adjacency(Topology.of(PeerName.of(1), peers), first);
        assertMutual(second, peers);

        peers.add(describe(size, size + 1));
        assertMutual(new Adjacency(Topology.of(PeerName.of(1), peers), second), peers);
    }

    private static void assertMutual(Adjacency adjacency, List<PeerDescription> peers) {
        BitSet[] expected = new BitSet[peers.size()];
        for (int from = 0; from < peers.size(); from++) {
            expected[from] = new BitSet();
            for (int to = 0; to < peers.size(); to++) {
                expected[from].set(
                        to, reports(peers.get(from), peers.get(to)) && reports(peers.get(to), peers.get(from)));
            }
        }
        assertThat(adjacency.mutual()).isEqualTo(expected);
    }

    private static boolean reports(PeerDescription peer, PeerDescription other) {
        return peer.connectionTo(other.name())
                .filter(ConnectionSummary::established)
                .isPresent();
    }
}
