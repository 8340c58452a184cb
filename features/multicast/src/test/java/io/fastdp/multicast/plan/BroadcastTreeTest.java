package io.fastdp.multicast.plan;

import static io.fastdp.controller.forwarding.ForwardingFixture.name;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.fastdp.controller.forwarding.ForwardingFixture;
import io.fastdp.controller.forwarding.RandomTopologies;
import io.fastdp.mesh.MeshView;
import io.fastdp.mesh.peer.PeerName;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BroadcastTreeTest {
    @Test
    void aNeighbourIsListedWithThePeersBehindIt() {
        MeshView view = ForwardingFixture.view(1, "1-2 1-3 2-4 3-4 4-5 6-7", 1);

        assertThat(BroadcastTree.peersByNeighbour(view).asMap())
                .containsOnlyKeys(name(2), name(3))
                .containsEntry(name(2), List.of(name(2), name(4), name(5)))
                .containsEntry(name(3), List.of(name(3)));
    }

    @Test
    void theTableIsTheUnionOfTheTreesOfAllSources() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            int peers = 2 + random.nextInt(14);
            String edges = RandomTopologies.connected(peers, random);
            MeshView view = ForwardingFixture.view(1 + random.nextInt(peers), edges, 1);

            SetMultimap<PeerName, PeerName> union = HashMultimap.create();
            for (int source = 1; source <= peers; source++) {
                for (PeerName neighbour : view.routes().broadcast(name(source))) {
                    union.putAll(neighbour, subtree(view, name(source), neighbour));
                }
            }

            assertThat(HashMultimap.create(BroadcastTree.peersByNeighbour(view)))
                    .as("seed %d: peer %s in %s", seed, view.self(), edges)
                    .isEqualTo(union);
        }
    }

    private static List<PeerName> subtree(MeshView view, PeerName source, PeerName root) {
        List<PeerName> peers = new ArrayList<>(List.of(root));
        view.routes().at(root).broadcast(source).forEach(next -> peers.addAll(subtree(view, source, next)));
        return peers;
    }
}
