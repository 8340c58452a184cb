package io.fastdp.tests.scale;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import java.time.Duration;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs small versions of the scenarios in {@code ScaleBench}, and checks bytes sent and simulated time. */
@Tag("slow")
class ScaleTest {
    private static final int SIZE = 24;
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration SOON = Duration.ofSeconds(5);

    private static SimulatedAgents settled(Set<Integer> withoutFeature) {
        SimulatedAgents cluster = SimulatedAgents.withRing(1, SIZE, withoutFeature);
        cluster.runPods(20);
        cluster.untilAgreed();
        cluster.pass(MINUTE.multipliedBy(3));
        cluster.takeSent();
        return cluster;
    }

    @Test
    void agentsThatStartAtOnceAgreeSoonAndSayLittle() {
        SimulatedAgents cluster = SimulatedAgents.withRing(1, SIZE, Set.of());

        assertThat(cluster.untilAgreed()).isLessThanOrEqualTo(SOON);
        assertThat(cluster.takeSent().values()).allMatch(octets -> octets < 150_000);
    }

    @Test
    void quietClusterSendsNoState() {
        SimulatedAgents cluster = settled(Set.of());

        cluster.pass(MINUTE);

        assertThat(cluster.haveOneRing()).isTrue();
        assertThat(cluster.takeSent().values()).allMatch(octets -> octets < 5000);
    }

    @Test
    void restartCostsTheOthersLittle() {
        SimulatedAgents cluster = settled(Set.of());

        cluster.restart(7);

        assertThat(cluster.untilAgreed()).isLessThanOrEqualTo(SOON);
        assertThat(Maps.filterKeys(cluster.takeSent(), number -> number != 7).values())
                .allMatch(octets -> octets < 60_000);
    }

    @Test
    void newAgentLearnsEverythingAtOnce() {
        SimulatedAgents cluster = settled(Set.of());

        cluster.join();

        assertThat(cluster.untilAgreed()).isLessThanOrEqualTo(SOON);
    }

    @Test
    void agentsWithoutTheFeatureSendNoMoreInAMixedCluster() {
        Set<Integer> few = Set.of(1, 2, 12, SIZE);
        Set<Integer> all = IntStream.rangeClosed(1, SIZE).boxed().collect(Collectors.toSet());

        assertThat(sentAroundRestart(settled(few), few)).isLessThanOrEqualTo(sentAroundRestart(settled(all), few));
    }

    private static long sentAroundRestart(SimulatedAgents cluster, Set<Integer> counted) {
        cluster.restart(7);
        cluster.pass(MINUTE);
        return Maps.filterKeys(cluster.takeSent(), counted::contains).values().stream()
                .mapToLong(octets -> octets)
                .sum();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void newClusterElectsItsRing(int withoutFeature) {
        SimulatedAgents cluster = SimulatedAgents.electing(
                1, SIZE, IntStream.rangeClosed(1, withoutFeature).boxed().collect(Collectors.toSet()));

        assertThat(cluster.untilAgreed()).isLessThanOrEqualTo(SOON.multipliedBy(2));
        cluster.pass(MINUTE.multipliedBy(3));
        assertThat(cluster.haveOneRing()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void mixedAgentsAgreeAfterCutsRestartsAndNewPods(long seed) {
        Random random = new Random(seed);
        int size = 8;
        SimulatedAgents cluster = SimulatedAgents.withRing(
                seed, size, random.ints(seed % 4, 1, size + 1).boxed().collect(Collectors.toSet()));

        for (int step = 0; step < 40; step++) {
            // A chain of connections from each node to the next one stays.
            int one = 1 + random.nextInt(size - 2);
            switch (random.nextInt(5)) {
                case 0 -> cluster.restart(1 + random.nextInt(size));
                case 1 -> cluster.runPods(random.nextInt(5));
                default -> cluster.cut(one, random.nextInt(one + 2, size + 1));
            }
            cluster.pass(Duration.ofMillis(random.nextInt(3000)));
        }

        assertThat(cluster.untilAgreed()).as("seed %d", seed).isLessThan(MINUTE);
    }

    @Test
    void idlePathsGetAHeartbeatEveryTenSecondsAndFramesBringTheShortIntervalBack() {
        PlannerSimulation agent = new PlannerSimulation(11, 1);
        agent.pass(MINUTE, false);

        assertThat(agent.pass(MINUTE, false)).isEqualTo(10 * 6);
        assertThat(agent.pass(Duration.ofSeconds(7), true)).isEqualTo(10 * 10);
    }

    @Test
    void newPodChangesOneFlow() {
        PlannerSimulation agent = new PlannerSimulation(SIZE, 20);
        int before = agent.flows();

        assertThat(agent.receiveEndpoints(7, 21)).isEqualTo(1);
        assertThat(agent.flows()).isEqualTo(before + 1);
    }
}
