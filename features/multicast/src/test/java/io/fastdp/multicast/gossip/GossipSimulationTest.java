package io.fastdp.multicast.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.multicast.gossip.SnoopingMesh.Kind;
import io.fastdp.multicast.gossip.SnoopingMesh.Node;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.Subscription;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Lets nodes join and leave groups in a random mesh while connections break, the mesh splits and agents restart. A belief
 * is <em>stale</em> while a node filters a group that its peer wants, and so would lose datagrams.
 */
class GossipSimulationTest {
    private static final int SIZE = 8;
    private static final int SAMPLE_MILLIS = 20;

    /** A distant break is announced within a second, and then has to travel. */
    private static final int LONGEST_STALE_MILLIS = 1500;

    private final Map<List<Node>, Integer> staleMillis = new HashMap<>();
    private int longestStaleMillis;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 4);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("slow")
    void beliefsAreStaleOnlyBrieflyAndConverge(long seed) {
        SnoopingMesh mesh = new SnoopingMesh(seed);
        Random random = new Random(seed);
        build(mesh, random, seed % 2 == 0 ? Kind.PLAIN : Kind.LEGACY);

        for (int step = 0; step < 60; step++) {
            // A change is in flight when the fault strikes, or follows before other nodes know of the fault.
            changeSubscription(mesh, random);
            mesh.passMillis(random.nextInt(10));
            disturb(mesh, random);
            changeSubscription(mesh, random);
            for (int samples = random.nextInt(150); samples > 0; samples--) {
                mesh.passMillis(SAMPLE_MILLIS);
                sample(mesh);
            }
        }
        mesh.network().mendAll();
        mesh.nodes().forEach(node -> node.host.mesh().networkChanged());
        mesh.passMillis(120_000);

        assertThat(longestStaleMillis)
                .as("longest stale belief, seed %d", seed)
                .isLessThanOrEqualTo(LONGEST_STALE_MILLIS);
        for (List<Node> pair : observersAndPeers(mesh)) {
            Node peer = pair.get(1);
            assertThat(pair.get(0).belief(peer))
                    .as("%s, seed %d", pair, seed)
                    .contains(peer.snoops() ? peer.wanted() : Subscription.everything(FloodReason.NOT_ANNOUNCED));
        }
    }

    /** A chain, with a random part of the other connections. */
    private static void build(SnoopingMesh mesh, Random random, Kind other) {
        double density = random.nextDouble();
        for (int number = 0; number < SIZE; number++) {
            List<Node> earlier = mesh.nodes();
            Node node = mesh.start(random.nextInt(4) == 0 ? other : Kind.SNOOPING);
            for (int i = 0; i < number; i++) {
                if (i == number - 1 || random.nextDouble() < density) {
                    node.dial(earlier.get(i));
                }
            }
        }
        mesh.passMillis(10_000);
    }

    private static Node any(SnoopingMesh mesh, Random random) {
        return mesh.nodes().get(random.nextInt(SIZE));
    }

    private static void changeSubscription(SnoopingMesh mesh, Random random) {
        any(mesh, random)
                .announce(Subscriptions.to(
                        random.ints(random.nextInt(5), 0, 20).distinct().toArray()));
    }

    private static void disturb(SnoopingMesh mesh, Random random) {
        Node one = any(mesh, random);
        Node other = any(mesh, random);
        switch (random.nextInt(8)) {
            case 0 -> one.restart(random.nextInt(5) > 0);
            case 1 -> {
                List<Node> side = mesh.nodes().stream()
                        .filter(node -> random.nextBoolean())
                        .toList();
                mesh.nodes().stream()
                        .filter(node -> !side.contains(node))
                        .forEach(far -> side.forEach(near -> disconnect(mesh, near, far)));
            }
            case 2 -> disconnect(mesh, one, other);
            case 3, 4 -> {
                mesh.network().mendAll();
                mesh.nodes().forEach(node -> node.host.mesh().networkChanged());
            }
            default -> mesh.reset(one, other);
        }
    }

    private static void disconnect(SnoopingMesh mesh, Node one, Node other) {
        mesh.cut(one, other);
        mesh.reset(one, other);
    }

    private static List<List<Node>> observersAndPeers(SnoopingMesh mesh) {
        List<List<Node>> pairs = new ArrayList<>();
        for (Node observer : mesh.nodes()) {
            mesh.nodes().stream()
                    .filter(peer -> observer.snoops() && !peer.equals(observer))
                    .forEach(peer -> pairs.add(List.of(observer, peer)));
        }
        return pairs;
    }

    private void sample(SnoopingMesh mesh) {
        for (List<Node> pair : observersAndPeers(mesh)) {
            Node peer = pair.get(1);
            boolean stale = pair.get(0)
                    .belief(peer)
                    .filter(belief -> belief.flood().isEmpty())
                    .filter(belief -> !peer.snoops()
                            || !belief.groups()
                                    .keySet()
                                    .containsAll(peer.wanted().groups().keySet()))
                    .isPresent();
            if (stale) {
                longestStaleMillis = Math.max(longestStaleMillis, staleMillis.merge(pair, SAMPLE_MILLIS, Integer::sum));
            } else {
                staleMillis.remove(pair);
            }
        }
    }
}
