package io.fastdp.tests.multicast;

import static io.fastdp.controller.forwarding.ForwardingFixture.name;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Multiset;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.forwarding.RandomTopologies;
import io.fastdp.multicast.group.Group;
import io.fastdp.netlink.MacAddress;
import io.fastdp.tests.multicast.SimulatedNode.Frame;
import io.fastdp.tests.multicast.SimulatedNode.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Sends multicast frames through random clusters with multicast snooping. A failure names its seed. The system property
 * {@code fastdp.snooping.seeds} sets the number of clusters for each test.
 */
@Tag("slow")
class SnoopingSimulationTest {
    private static final int SEEDS = Integer.getInteger("fastdp.snooping.seeds", 40);

    /** The first two groups share a MAC address, and so do the last two. */
    private static final List<Group> GROUPS = Stream.of(
                    "239.1.1.1", "224.129.1.1", "239.255.0.1", "ff15::1234", "ff3e::1:0:1234")
            .map(address -> new Group(InetAddresses.forString(address)))
            .toList();

    private static final List<Kind> KINDS = List.of(Kind.values());
    private static final MacAddress MDNS = Group.macOf(InetAddresses.forString("224.0.0.251"));

    private int seed;
    private Random random;
    private SimulatedCluster cluster;
    private int suppressed;
    private int reachedOutsideTheMesh;

    @Test
    void eachSubscriberGetsEachFrameExactlyOnceWhileMembershipsChange() {
        for (seed = 0; seed < SEEDS; seed++) {
            startMixedCluster();
            for (int round = 0; round < 2; round++) {
                assertExactlyOnce();
                changeMemberships();
                cluster.announce();
            }
        }

        assertThat(suppressed).as("copies that flooding delivers as well").isGreaterThan(SEEDS);
    }

    @Test
    void eachReachableSubscriberGetsEachFrameExactlyOnceAfterAConnectionEnds() {
        for (seed = 0; seed < SEEDS; seed++) {
            startMixedCluster();

            cluster.disconnect();

            assertExactlyOnce();
            cluster.pass(Duration.ofSeconds(11));
            assertExactlyOnce();
        }
    }

    @Test
    void inAFullMeshOfSnoopingNodesOnlySubscribersOfTheMacAddressGetACopy() {
        for (seed = 0; seed < SEEDS; seed++) {
            random = new Random(seed);
            int size = 2 + random.nextInt(8);
            start(size, fullMesh(size), () -> Kind.SNOOPING);

            for (SimulatedNode source : cluster.nodes) {
                for (Group group : GROUPS) {
                    List<Integer> subscribers = cluster.nodes.stream()
                            .filter(node -> node.number != source.number)
                            .filter(node -> node.groups.stream().map(Group::mac).anyMatch(group.mac()::equals))
                            .map(node -> node.number)
                            .toList();
                    assertThat(cluster.send(new Frame(source.number, group.mac()), true))
                            .as("seed %d: %s from %d in %s", seed, group, source.number, cluster)
                            .containsExactlyInAnyOrderElementsOf(subscribers);
                }
            }
        }
    }

    @Test
    void everyNodeGetsTheFramesOfAControlGroup() {
        for (seed = 0; seed < SEEDS; seed++) {
            startMixedCluster();

            Multiset<Integer> received = cluster.send(new Frame(1, MDNS), true);

            assertThat(received)
                    .as("seed %d: %s", seed, cluster)
                    .hasSize(cluster.nodes.size() - 1)
                    .doesNotHaveDuplicates();
        }
    }

    /** Flooding itself loses frames without an agent, as sleeve ends with it, and may deliver some on two paths. */
    @Test
    void whileAgentsAreAwaySubscribersGetWhatFloodingGivesThem() {
        for (seed = 0; seed < SEEDS; seed++) {
            startMixedCluster();
            for (int deaths = 1 + random.nextInt(2); deaths > 0; deaths--) {
                SimulatedNode dead = cluster.node(1 + random.nextInt(cluster.nodes.size()));
                if (dead.kind != Kind.WEAVE_NET) {
                    cluster.kill(dead, this::assertNoWorseThanFlooding);
                }
                changeMemberships();
                cluster.announce();
                cluster.pass(Duration.ofSeconds(11));
                assertNoWorseThanFlooding();
            }
            cluster.pass(Duration.ofMinutes(4));
            assertNoWorseThanFlooding();
        }

        assertThat(reachedOutsideTheMesh)
                .as("copies for nodes without an agent, or behind one")
                .isGreaterThan(SEEDS);
    }

    /** Each node loses the dead agent at another step, and that agent's kernel keeps relaying by the old trees. */
    @Test
    void noBroadcastLoopsWhileAnAgentIsAway() {
        for (seed = 0; seed < 3 * SEEDS; seed++) {
            random = new Random(seed);
            int size = 4 + random.nextInt(7);
            start(size, RandomTopologies.connected(size, random), () -> Kind.FLOODING);

            cluster.kill(cluster.node(1 + random.nextInt(size)), this::assertNoLoop);
            cluster.pass(Duration.ofSeconds(11));

            assertNoLoop();
        }
    }

    private void assertNoLoop() {
        cluster.nodes.forEach(source -> cluster.send(new Frame(source.number, MDNS), false));
        assertThat(cluster.loops).as("seed %d: %s", seed, cluster).isZero();
    }

    private void startMixedCluster() {
        random = new Random(seed);
        int size = 3 + random.nextInt(8);
        String edges = random.nextInt(8) == 0 ? fullMesh(size) : RandomTopologies.connected(size, random);
        start(size, edges, () -> random.nextBoolean() ? Kind.SNOOPING : KINDS.get(random.nextInt(KINDS.size())));
    }

    private void start(int size, String edges, Supplier<Kind> kinds) {
        cluster = new SimulatedCluster(size, edges, kinds, random.nextInt(3) * 0.25, random);
        changeMemberships();
        cluster.announce();
    }

    private static String fullMesh(int size) {
        List<String> edges = new ArrayList<>();
        for (int one = 1; one <= size; one++) {
            for (int other = one + 1; other <= size; other++) {
                edges.add(one + "-" + other);
            }
        }
        return String.join(" ", edges);
    }

    private void changeMemberships() {
        for (SimulatedNode node : cluster.nodes) {
            node.groups.clear();
            GROUPS.stream().filter(group -> random.nextInt(5) == 0).forEach(node.groups::add);
        }
    }

    private static boolean wants(SimulatedNode node, Group group) {
        return node.kind != Kind.SNOOPING || node.groups.contains(group);
    }

    private void assertExactlyOnce() {
        for (SimulatedNode source : cluster.nodes) {
            for (Group group : GROUPS) {
                Multiset<Integer> received = cluster.send(new Frame(source.number, group.mac()), true);
                for (SimulatedNode node : cluster.nodes) {
                    boolean reachable = node.number != source.number && isInMeshOf(source, node);
                    assertCopies(
                            source, group, node, received, reachable && wants(node, group) ? 1 : 0, reachable ? 1 : 0);
                    suppressed += reachable && !received.contains(node.number) ? 1 : 0;
                }
            }
        }
    }

    private void assertNoWorseThanFlooding() {
        for (SimulatedNode source : cluster.nodes) {
            for (Group group : GROUPS) {
                Frame frame = new Frame(source.number, group.mac());
                Multiset<Integer> flooded = cluster.send(frame, false);
                Multiset<Integer> received = cluster.send(frame, true);
                for (SimulatedNode node : cluster.nodes) {
                    boolean outside = !source.away && !isInMeshOf(source, node);
                    int most = flooded.count(node.number);
                    assertCopies(source, group, node, received, wants(node, group) ? Math.min(1, most) : 0, most);
                    reachedOutsideTheMesh += outside ? received.count(node.number) : 0;
                }
            }
        }
    }

    private static boolean isInMeshOf(SimulatedNode source, SimulatedNode node) {
        return source.view.routes().reaches(name(node.number));
    }

    private void assertCopies(
            SimulatedNode source, Group group, SimulatedNode node, Multiset<Integer> received, int least, int most) {
        assertThat(received.count(node.number))
                .as(() -> "seed %d: copies of %s from %d at %d in %s"
                        .formatted(seed, group, source.number, node.number, cluster))
                .isBetween(least, most);
    }
}
