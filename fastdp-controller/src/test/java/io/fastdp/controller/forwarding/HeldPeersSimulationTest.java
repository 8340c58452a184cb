package io.fastdp.controller.forwarding;

import io.fastdp.controller.forwarding.ClusterSimulation.Kind;
import io.fastdp.mesh.connection.CloseReason;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks the promises of ADR 7 in seeded clusters of three to five nodes. Odd seeds have a password. The system property
 * {@code fastdp.heldSeeds} raises the number of seeds.
 */
@Tag("slow")
class HeldPeersSimulationTest {
    private static final int SEEDS = Integer.getInteger("fastdp.heldSeeds", 4);

    /** Milliseconds within which the ends of a connection notice that it was closed. */
    private static final int CLOSE = 100;

    /** The same for a connection that times out. */
    private static final int TIMEOUT = 30_000;

    /** Milliseconds that gossip needs at most to cross the cluster. */
    private static final int GOSSIP = 500;

    /** Runs a test with each data path that forwards without the agent. */
    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest
    @EnumSource(value = Kind.class, names = "SLEEVE", mode = EnumSource.Mode.EXCLUDE)
    private @interface InKernel {}

    private interface Scenario {
        void run(ClusterSimulation cluster, int size, Random random);
    }

    @InKernel
    void aRollingRestartOfAFullMeshLosesNoFrame(Kind kind) {
        simulate(kind, true, (cluster, size, random) -> {
            for (int node = 1; node <= size; node++) {
                List<Integer> peers = kill(cluster, node);
                cluster.run(1000 + random.nextInt(random.nextBoolean() ? 20_000 : 270_000), cluster::assertDelivery);
                cluster.start(node);
                int late = random.nextInt(peers.size());
                for (int i = 0; i < peers.size(); i++) {
                    reconnect(cluster, node, List.of(peers.get(i)), i == late ? 25_000 : 5000, random);
                }
                cluster.run(26_000, cluster::assertDelivery);
                cluster.assertNothingIsLeft();
            }
        });
    }

    /** The hung agent goes on reporting its connection to the old process, which looks like a detour. */
    @InKernel
    void aSlowRestartBesideAHungAgentLosesNoFrame(Kind kind) {
        simulate(kind, true, (cluster, size, random) -> {
            cluster.stop(size);
            List<Integer> peers = kill(cluster, 1);
            cluster.run(HeldPeers.PREFER.toMillis() + 1000, cluster::assertDelivery);

            cluster.start(1);
            reconnect(cluster, 1, peers.stream().filter(peer -> peer != size).toList(), 1000, random);

            cluster.run(5000, cluster::assertDelivery);
        });
    }

    @InKernel
    void aPeerWhoseConnectionsAllTimeOutLosesNoFrame(Kind kind) {
        simulate(kind, true, (cluster, size, random) -> {
            isolate(cluster, 1 + random.nextInt(size), random);

            cluster.run(290_000, () -> {
                cluster.assertDelivery();
                cluster.assertBroadcasts();
            });
        });
    }

    /** The first connection begins just before the first hold expires. The others follow while it is verified. */
    @InKernel
    void aSlowReconnectionAtTheEndOfTheHoldInterruptsNoPathForLongerThanGossipTakes(Kind kind) {
        for (boolean full : new boolean[] {true, false}) {
            simulate(kind, full, (cluster, size, random) -> {
                int node = 1 + random.nextInt(size);
                List<Integer> peers = cluster.neighbours(node);
                int limit = random.nextBoolean() ? CLOSE : TIMEOUT;
                peers.forEach(peer -> cluster.disconnect(node, peer, CloseReason.TIMEOUT, limit));
                cluster.run(HeldPeers.LINGER.toMillis() - GOSSIP, GOSSIP, cluster::assertNoLoop);

                peers.forEach(peer -> cluster.after(
                        full && !peer.equals(peers.get(0)) ? random.nextInt(20_000) : 0,
                        () -> cluster.connect(node, peer, 30_000)));

                cluster.run(90_000, GOSSIP, cluster::assertDelivery);
                cluster.assertBroadcasts();
                cluster.assertNothingIsLeft();
            });
        }
    }

    @InKernel
    void aPeerWhoseConnectionsAllTimeOutStaysReachableThroughRelays(Kind kind) {
        simulate(kind, false, (cluster, size, random) -> {
            isolate(cluster, 1 + random.nextInt(size), random);

            cluster.run(TIMEOUT + 15_000, GOSSIP, cluster::assertNoLoop);
            cluster.run(240_000, cluster::assertDelivery);
        });
    }

    @InKernel
    void aRestartAmongRelaysInterruptsNoPathForLongerThanGossipTakes(Kind kind) {
        simulate(kind, false, (cluster, size, random) -> {
            int node = 1 + random.nextInt(size);
            List<Integer> peers = kill(cluster, node);
            Runnable check = () -> {
                cluster.assertDelivery();
                cluster.assertNoLoop();
            };
            cluster.run(1000 + random.nextInt(40_000), GOSSIP, check);

            cluster.start(node);
            reconnect(cluster, node, peers, 20_000, random);

            cluster.run(60_000, GOSSIP, check);
            cluster.assertBroadcasts();
            cluster.assertNothingIsLeft();
        });
    }

    @InKernel
    void theDetourAroundAFailedLinkOutlastsARestart(Kind kind) {
        simulate(kind, true, (cluster, size, random) -> {
            cluster.cut(1, 2);
            cluster.disconnect(1, 2, CloseReason.TIMEOUT, TIMEOUT);
            cluster.run(TIMEOUT + 2 * GOSSIP, cluster::assertNoLoop);

            List<Integer> peers = kill(cluster, 1);
            cluster.run(1000 + random.nextInt(60_000), cluster::assertDelivery);
            cluster.start(1);
            reconnect(cluster, 1, peers, 1000, random);

            cluster.run(330_000, cluster::assertDelivery);
            cluster.assertNothingIsLeft();
        });
    }

    /** The later end has already heard of the other's timeout when its own comes. */
    @InKernel
    void theDetourIsTakenAtOnceWhenBothEndsTimeOutTogether(Kind kind) {
        simulate(kind, true, (cluster, size, random) -> {
            cluster.cut(1, 2);
            cluster.disconnect(1, 2, CloseReason.TIMEOUT, 2 * GOSSIP);

            cluster.run(3 * GOSSIP, cluster::assertNoLoop);

            cluster.assertDelivery();
        });
    }

    /** Node 1 depends on node 2, which reaches node 3 only through node 4 for a while. */
    @InKernel
    void theDetourOfARestartedRelayCarriesTheFramesOfAnAbsentNode(Kind kind) {
        ClusterSimulation cluster = new ClusterSimulation(kind, true, 4, "1-2 2-3 2-4 3-4", new Random(1));
        kill(cluster, 2);
        cluster.run(5000, cluster::assertDelivery);

        cluster.start(2);
        cluster.connect(2, 4);

        cluster.run(60_000, GOSSIP, cluster::assertDelivery);
    }

    @InKernel
    void aLinkThatFailsWhileAnAgentIsDownMakesNoLoop(Kind kind) {
        simulate(kind, false, (cluster, size, random) -> {
            int node = 1 + random.nextInt(size);
            int relay = cluster.neighbours(node).get(0);
            kill(cluster, node);
            cluster.run(1000, GOSSIP, cluster::assertDelivery);

            List<Integer> others = cluster.neighbours(relay);
            if (!others.isEmpty()) {
                int other = others.get(random.nextInt(others.size()));
                cluster.cut(relay, other);
                cluster.disconnect(relay, other, CloseReason.TIMEOUT, TIMEOUT);
            }

            cluster.run(60_000, GOSSIP, cluster::assertNoLoop);
        });
    }

    /** Node 1 keeps sending to node 2, whose detour passes node 3. That may be a neighbour of node 1. */
    @InKernel
    void theDetourAroundAFailedLinkCarriesTheFramesOfAStoppedAgent(Kind kind) {
        for (int seed = 0; seed < SEEDS; seed++) {
            String edges = "1-2 2-3 2-4 3-4" + (seed % 2 == 0 ? "" : " 1-3");
            ClusterSimulation cluster = new ClusterSimulation(kind, true, 4, edges, new Random(seed));
            kill(cluster, 1);
            cluster.run(30_000, GOSSIP, cluster::assertDelivery);

            cluster.cut(2, 4);
            cluster.disconnect(2, 4, CloseReason.TIMEOUT, TIMEOUT);
            cluster.run(TIMEOUT + 2 * GOSSIP, GOSSIP, cluster::assertNoLoop);

            cluster.assertDelivery(1, 4);
        }
    }

    @Test
    void framesForALostPeerDoNotLoopOverSleeve() {
        for (boolean full : new boolean[] {true, false}) {
            simulate(Kind.SLEEVE, full, (cluster, size, random) -> {
                int node = 1 + random.nextInt(size);
                List<Integer> peers = kill(cluster, node);
                cluster.run(30_000, GOSSIP, cluster::assertNoLoop);

                cluster.start(node);
                reconnect(cluster, node, peers, 5000, random);

                cluster.run(20_000, GOSSIP, cluster::assertNoLoop);
                cluster.assertDelivery();
            });
        }
    }

    /** Returns the node's neighbours. */
    private static List<Integer> kill(ClusterSimulation cluster, int node) {
        cluster.stop(node);
        cluster.neighbours(node).forEach(peer -> cluster.disconnect(node, peer, CloseReason.REMOTE_CLOSED, CLOSE));
        return cluster.neighbours(node);
    }

    /** Either the agent hangs, or a firewall drops its connections. They time out together or far apart. */
    private static void isolate(ClusterSimulation cluster, int node, Random random) {
        if (random.nextBoolean()) {
            cluster.stop(node);
        }
        int limit = random.nextBoolean() ? CLOSE : TIMEOUT;
        cluster.neighbours(node).forEach(peer -> cluster.disconnect(node, peer, CloseReason.TIMEOUT, limit));
    }

    private static void reconnect(ClusterSimulation cluster, int node, List<Integer> peers, int limit, Random random) {
        peers.forEach(peer -> cluster.after(random.nextInt(limit), () -> cluster.connect(node, peer)));
    }

    private static void simulate(Kind kind, boolean fullMesh, Scenario scenario) {
        // Partial meshes vary most, and only flow tables are slow to simulate.
        int seeds = fullMesh || kind == Kind.OPENVSWITCH || kind == Kind.MIXED ? SEEDS : 25 * SEEDS;
        for (int seed = 0; seed < seeds; seed++) {
            Random random = new Random(
                    new SplittableRandom(seed).nextLong() + kind.name().hashCode());
            int size = 3 + seed % 3;
            String edges = fullMesh ? fullMesh(size) : RandomTopologies.connected(size, random);
            ClusterSimulation cluster = new ClusterSimulation(kind, seed % 2 == 1, size, edges, random);
            try {
                scenario.run(cluster, size, random);
            } catch (AssertionError e) {
                throw new AssertionError(kind + ", seed " + seed + ": " + e.getMessage() + "\n" + cluster, e);
            }
        }
    }

    private static String fullMesh(int size) {
        return IntStream.rangeClosed(1, size)
                .boxed()
                .flatMap(one -> IntStream.range(1, one).mapToObj(other -> one + "-" + other))
                .collect(Collectors.joining(" "));
    }
}
