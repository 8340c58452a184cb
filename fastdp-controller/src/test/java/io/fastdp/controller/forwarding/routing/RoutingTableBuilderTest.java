package io.fastdp.controller.forwarding.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.forwarding.ForwardingFixture;
import io.fastdp.controller.forwarding.RandomNetwork;
import io.fastdp.controller.forwarding.RandomNetwork.Walk;
import io.fastdp.controller.forwarding.RandomTopologies;
import io.fastdp.controller.forwarding.plan.MatchBits;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.netlink.MacAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Traces frames through the tables of all peers: each must accept the frames that the previous one sends. */
class RoutingTableBuilderTest {
    private static final int TOPOLOGIES = 60;
    private static final int MOST_PEERS = 8;

    @Test
    @Tag("slow")
    void unicastArrivesExactlyOnceAtTheRightBridgeWithoutAMiss() {
        for (int seed = 0; seed < TOPOLOGIES; seed++) {
            Random random = new Random(seed);
            int peers = 2 + random.nextInt(MOST_PEERS - 1);
            String edges = RandomTopologies.connected(peers, random);
            RandomNetwork network = RandomNetwork.of(edges, upTo(peers));

            for (int from = 1; from <= peers; from++) {
                for (int to = 1; to <= peers; to++) {
                    Walk walk = network.send(from, ForwardingFixture.mac(from, 1), ForwardingFixture.mac(to, 1));
                    // A bridge delivers frames between its own containers by itself.
                    List<Integer> expected = from == to && !network.isDirect(to) ? List.of() : List.of(to);
                    assertThat(walk)
                            .as("seed %d: %s, from %d to %d", seed, edges, from, to)
                            .isEqualTo(new Walk(expected, List.of()));
                }
            }
        }
    }

    @Test
    @Tag("slow")
    void broadcastArrivesExactlyOnceAtEachOtherBridgeWithoutAMiss() {
        for (int seed = 1000; seed < 1000 + TOPOLOGIES; seed++) {
            Random random = new Random(seed);
            int peers = 2 + random.nextInt(MOST_PEERS - 1);
            String edges = RandomTopologies.connected(peers, random);
            RandomNetwork network = RandomNetwork.of(edges, upTo(peers));

            for (int from = 1; from <= peers; from++) {
                Walk walk = network.send(from, ForwardingFixture.mac(from, 1), MacAddress.BROADCAST);
                List<Integer> expected = new ArrayList<>(upTo(peers));
                expected.remove(/* element */ (Integer) from);
                assertThat(walk.delivered().stream().sorted().toList())
                        .as("seed %d: %s, from %d", seed, edges, from)
                        .isEqualTo(expected);
                assertThat(walk.misses()).isEmpty();
            }
        }
    }

    @Test
    void separatedPartsOfTheMeshDoNotReachEachOther() {
        RandomNetwork network = RandomNetwork.of("1-2 3-4 2>3", upTo(4));

        assertThat(network.send(1, ForwardingFixture.mac(1, 1), MacAddress.BROADCAST))
                .isEqualTo(new Walk(List.of(2), List.of()));
        assertThat(network.send(1, ForwardingFixture.mac(1, 1), ForwardingFixture.mac(4, 1))
                        .delivered())
                .isEmpty();
    }

    @Test
    void noTwoFlowsOfAnyPeerOverlap() {
        for (int seed = 2000; seed < 2000 + TOPOLOGIES / 2; seed++) {
            Random random = new Random(seed);
            int peers = 2 + random.nextInt(MOST_PEERS - 1);
            String edges = RandomTopologies.connected(peers, random);
            ForwardingFixture scene = ForwardingFixture.in(edges, 1 + random.nextInt(peers));
            scene.announce(1, new int[] {1, 1}, new int[] {2, 1});

            assertThat(MatchBits.overlaps(scene.plan()))
                    .as("seed %d: %s", seed, edges)
                    .isEmpty();
        }
    }

    @Test
    void aPeerWithoutShortIdIsNotInThePicture() {
        RoutingTable picture = RoutingTableBuilder.of(
                ForwardingFixture.view(1, "1-2", Map.of(2, ForwardingFixture.NO_SHORT_ID), 1), ShortId.of(1));

        assertThat(picture.peers()).isEmpty();
    }

    private static List<Integer> upTo(int peers) {
        return IntStream.rangeClosed(1, peers).boxed().toList();
    }
}
