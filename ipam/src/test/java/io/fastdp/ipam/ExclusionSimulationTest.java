package io.fastdp.ipam;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.ipam.SeedMode.Consensus;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs random histories of clusters in which most nodes exclude some networks. The others do not, like Weave Net and
 * earlier releases. {@code fastdp.simulation.schedules} raises the number of histories.
 */
final class ExclusionSimulationTest {
    private static final Cidr RANGE = Cidr.parse("10.9.0.0/24");
    private static final Span UNIVERSE = Span.of(RANGE);

    @Test
    @Tag("slow")
    void everyUsableAddressIsHandedOutOnceAndTheRingThenRests() {
        LongStream.rangeClosed(1, Integer.getInteger("fastdp.simulation.schedules", 30))
                .forEach(seed -> new History(seed).run());
    }

    private static final class History {
        private final long seed;
        private final SimulatedAllocators cluster;
        private final Random random;
        private final List<Cidr> excluded = new ArrayList<>();
        private final List<SimulatedNode> excluding = new ArrayList<>();
        private int names;

        History(long seed) {
            this.seed = seed;
            this.cluster = new SimulatedAllocators(seed, RANGE, new Occurrences(), false);
            this.random = cluster.random();
        }

        void run() {
            found();
            for (int step = 0; step < 80; step++) {
                step();
                cluster.run(Duration.ofMillis(random.nextInt(2500)));
            }
            cluster.network().quality(0, 0, 50);
            cluster.heal();
            cluster.nodes().stream().filter(node -> !node.isUp()).forEach(SimulatedNode::start);
            cluster.reconnect();
            cluster.nodes().forEach(SimulatedNode::giveUp);
            cluster.run(Duration.ofSeconds(90));
            exhaust(excluding.get(random.nextInt(excluding.size())));
        }

        /** With four nodes, a /26 is the whole share of one. */
        private void found() {
            for (int i = random.nextInt(3); i >= 0; i--) {
                long address = UNIVERSE.start() + random.nextInt((int) UNIVERSE.size());
                excluded.add(new Cidr(Ipv4.ofLong(address), 26 + random.nextInt(3)).network());
            }
            int nodes = 3 + random.nextInt(4);
            cluster.expect(nodes);
            for (int i = 0; i < nodes; i++) {
                SimulatedNode node = cluster.add(new Consensus(nodes));
                if (i == 0 || random.nextInt(3) > 0) {
                    node.exclude(excluded);
                    excluding.add(node);
                }
                node.start();
            }
            cluster.reconnect();
        }

        private void step() {
            SimulatedNode node =
                    cluster.nodes().get(random.nextInt(cluster.nodes().size()));
            int dice = random.nextInt(100);
            if (!node.isUp()) {
                node.start();
                cluster.reconnect();
            } else if (dice < 65) {
                node.allocate("c" + ++names, Optional.empty());
            } else if (dice < 80) {
                node.running().keySet().stream().findFirst().ifPresent(node::stop);
            } else if (dice < 86) {
                node.crash();
            } else if (dice < 93) {
                cluster.partition(1 + random.nextInt(2));
            } else {
                cluster.network().quality(random.nextDouble() / 3, random.nextDouble() / 3, 1 + random.nextInt(4000));
            }
        }

        /** One node asks for one address more than the cluster has for it. */
        private void exhaust(SimulatedNode node) {
            long free = usableFree();
            for (long i = 0; i <= free; i++) {
                node.allocate("c" + ++names, Optional.empty());
            }
            for (int minute = 0; minute < 20 && usableFree() > 0; minute++) {
                cluster.run(Duration.ofMinutes(1));
            }
            assertThat(usableFree()).as("seed %d: free addresses", seed).isZero();
            assertThat(node.status().pendingAllocates()).as("seed %d", seed).hasSize(1);
            assertThat(excluding.stream().flatMap(each -> each.running().values().stream()))
                    .as("seed %d", seed)
                    .noneMatch(address -> isExcluded(Ipv4.toLong(address.address())));

            cluster.run(Duration.ofMinutes(1));
            Ring settled = node.ring();
            cluster.run(Duration.ofMinutes(2));
            assertThat(node.ring())
                    .as("seed %d: the ring of a waiting node", seed)
                    .isEqualTo(settled);
        }

        private long usableFree() {
            return LongStream.range(UNIVERSE.start() + 1, UNIVERSE.end() - 1)
                    .filter(address -> !isExcluded(address))
                    .filter(address -> cluster.holders(new Cidr(Ipv4.ofLong(address), RANGE.prefixLength()))
                            .isEmpty())
                    .count();
        }

        private boolean isExcluded(long address) {
            return excluded.stream().anyMatch(network -> Span.of(network).contains(address));
        }
    }
}
