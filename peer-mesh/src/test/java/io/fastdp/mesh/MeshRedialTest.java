package io.fastdp.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.mesh.gossip.ComparedGossiper;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.testing.MeshHarness;
import io.fastdp.mesh.testing.MeshHarness.Host;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** However a connection ends, each target has a live link, a dial in progress or a timer. */
class MeshRedialTest {
    private static final Duration MOMENT = Duration.ofSeconds(5);

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void connectionComesBackWhicheverWriteFails(int failingHost) {
        for (int write = 1; write <= 10; write++) {
            MeshHarness harness = new MeshHarness(write);
            List<Host> hosts = List.of(greeting(harness.start(1)), greeting(harness.start(2)));
            AtomicInteger countdown = new AtomicInteger(write);
            harness.network()
                    .failWrites(writer ->
                            writer.equals(hosts.get(failingHost - 1).address()) && countdown.decrementAndGet() == 0);

            hosts.get(0).connect(hosts.get(1));
            harness.advance(Duration.ofMinutes(3));

            assertThat(countdown).as("write %d has failed", write).hasValueLessThanOrEqualTo(0);
            assertThat(MeshHarness.agree(hosts)).as("after write %d", write).isTrue();
            hosts.forEach(MeshRedialTest::assertEventsAreInOrder);
        }
    }

    /** Each host dials only its predecessor, so no other connection can hide a lost target. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    @Tag("slow")
    void everyTargetHasALinkADialOrATimer(long seed) {
        MeshHarness harness = new MeshHarness(seed);
        Random random = harness.network().random();
        List<Host> hosts = IntStream.rangeClosed(1, 5)
                .mapToObj(number -> harness.start(number, config -> config.withDiscovery(seed % 2 == 0)))
                .map(MeshRedialTest::greeting)
                .toList();
        harness.network().failWrites(writer -> random.nextInt(15) == 0);
        IntStream.range(1, hosts.size()).forEach(each -> hosts.get(each).connect(hosts.get(each - 1)));

        for (int step = 0; step < 60; step++) {
            int index = 1 + random.nextInt(hosts.size() - 1);
            disturb(harness, hosts.get(index), hosts.get(index - 1));
            harness.advance(Duration.ofMillis(1 + random.nextInt(10_000)));
            for (int each = 1; each < hosts.size(); each++) {
                assertThat(awaitLine(harness, hosts.get(each), hosts.get(each - 1)))
                        .as("seed %d, step %d: %s has a line for its target", seed, step, hosts.get(each))
                        .isTrue();
            }
        }
        harness.network().failWrites(writer -> false);
        harness.network().mendAll();

        assertThat(harness.untilAgreed(hosts, Duration.ofMinutes(15)))
                .as("agreement with seed %d", seed)
                .isPresent();
        hosts.forEach(MeshRedialTest::assertEventsAreInOrder);
    }

    /** As behind a router that gets a new address every few seconds. */
    @Test
    void backoffDoesNotGrowWhileConnectionsWorkBetweenResets() {
        MeshHarness harness = new MeshHarness(1);
        Host a = harness.start(1);
        Host b = harness.start(2);
        a.connect(b);

        for (int round = 0; round < 20; round++) {
            assertThat(harness.untilAgreed(harness.hosts(), MOMENT))
                    .as("round %d", round)
                    .isPresent();
            harness.advance(MOMENT);
            harness.network().resetStreams(a.address(), b.address());
            harness.advance(Duration.ofMillis(500));
        }
    }

    /** Adds a compared channel, as agents have, so that the host writes while it adds a connection. */
    private static Host greeting(Host host) {
        host.mesh().channel("constant", new ConstantState());
        return host;
    }

    private static final class ConstantState implements ComparedGossiper {
        @Override
        public Map<PeerName, Long> digests() {
            return Map.of(SHARED, 1L);
        }

        @Override
        public Set<PeerName> wanted(Map<PeerName, Long> differing) {
            return Set.of();
        }

        @Override
        public Optional<GossipData> parts(Set<PeerName> owners) {
            return Optional.empty();
        }

        @Override
        public void onUnicast(PeerName source, byte[] payload) {}

        @Override
        public Optional<GossipData> onBroadcast(PeerName source, byte[] payload) {
            return Optional.empty();
        }

        @Override
        public Optional<GossipData> onGossip(byte[] payload) {
            return Optional.empty();
        }

        @Override
        public Optional<GossipData> complete() {
            return Optional.empty();
        }
    }

    private static void disturb(MeshHarness harness, Host host, Host target) {
        switch (harness.network().random().nextInt(6)) {
            case 0 -> harness.network().cut(host.address(), target.address());
            case 1, 2 -> harness.network().mend(host.address(), target.address());
            case 3 -> {
                host.restart();
                greeting(host).connect(target);
            }
            default -> harness.network().resetStreams(host.address(), target.address());
        }
    }

    /** After an inbound connection from a target has ended, the target is listed with the next calculation of routes. */
    private static boolean awaitLine(MeshHarness harness, Host host, Host target) {
        if (!hasLine(host, target)) {
            harness.advance(Duration.ofMillis(101));
        }
        return hasLine(host, target);
    }

    private static boolean hasLine(Host host, Host target) {
        return host.mesh().status().connections().stream()
                .anyMatch(line -> line.address().startsWith(target.typed() + ":")
                        && !line.info().endsWith("retry: never"));
    }

    private static void assertEventsAreInOrder(Host host) {
        Set<Long> added = new HashSet<>();
        List<MeshEvent> early = new ArrayList<>();
        for (MeshEvent event : host.events()) {
            if (event instanceof MeshEvent.ConnectionAdded it) {
                added.add(it.connectionUid());
            } else if (event instanceof MeshEvent.ConnectionClosed it && !added.contains(it.connectionUid())) {
                early.add(event);
            }
        }
        assertThat(early)
                .as("connections of %s that closed before they were added", host)
                .isEmpty();
    }
}
