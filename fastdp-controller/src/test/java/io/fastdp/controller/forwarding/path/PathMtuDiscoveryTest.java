package io.fastdp.controller.forwarding.path;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.Effect;
import io.fastdp.controller.forwarding.ForwardingFixture;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The MTU of a path whose hops report it, or silently drop larger packets. */
class PathMtuDiscoveryTest {
    private final ForwardingFixture scene = ForwardingFixture.of(1);
    /** The largest frame that arrives at the other end. */
    private int carries = 8950;

    /** Makes questions overtake heartbeats at random; null: none do. */
    private @Nullable Random overtaking;

    /** Loses packets at random; null: only too large ones are lost. */
    private @Nullable Random losing;

    private double loss;

    private int overtaken;
    private int smallest = Integer.MAX_VALUE;

    @Test
    void theSizeOfEspIsComputedLikeTheKernelDoes() {
        assertThat(new EncapsulationOverhead(false, false).inner(1500)).isEqualTo(1450);
        assertThat(new EncapsulationOverhead(false, true).inner(1500))
                .as("measured")
                .isEqualTo(1416);
        assertThat(new EncapsulationOverhead(true, false).inner(1500)).isEqualTo(1430);
        assertThat(new EncapsulationOverhead(true, true).inner(1500)).isEqualTo(1396);
        for (int packet = 1280; packet < 9100; packet++) {
            int inner = new EncapsulationOverhead(false, true).inner(packet);
            assertThat(espPacket(inner)).isLessThanOrEqualTo(packet);
            assertThat(espPacket(inner + 1)).isGreaterThan(packet);
        }
    }

    /** RFC 4303 in transport mode, with what RFC 4106 says of vector and authenticator. */
    private static int espPacket(int inner) {
        int clear = 8 + 8 + 14 + inner;
        int padded = (clear + 2 + 3) / 4 * 4;
        return 20 + 8 + 8 + padded + 16;
    }

    @Test
    void untilThePeerAnswersHeartbeatsAreWeaveNets() {
        scene.connect(2);
        scene.on(new AgentEvent.PathMeasured(2, 8950));

        assertThat(neighbour().heartbeatSizes()).containsExactly(PathMtuDiscovery.WEAVE_NET_SIZE);
    }

    @Test
    void eachHeartbeatProvesTheMtuOfTheKernel() {
        connect();
        measure(8950);

        assertThat(round()).containsExactly(8950);
        measure(1450);
        assertThat(round()).containsExactly(1450);
        assertThat(size()).isEqualTo(1450);
        measure(8950);
        assertThat(round()).containsExactly(8950);
    }

    @Test
    void aHopThatDropsSilentlyIsFoundBeforeThePathIsLeft() {
        connect();
        measure(8950);
        carries = 1450;

        round();
        List<Integer> survey = round();

        assertThat(survey).contains(1390, 1450, 8950).hasSizeLessThan(255).isSorted();
        assertThat(round()).as("the question alone").isEmpty();
        assertThat(size()).as("it may have been a busy host").isEqualTo(8950);
        for (int confirmation = 0; confirmation < 2; confirmation++) {
            assertThat(round()).isEqualTo(survey);
            round();
        }
        assertThat(size()).isEqualTo(1450);
        assertThat(neighbour().carrier()).isEqualTo(NeighbourConnection.Carrier.FASTDP);
        assertThat(round()).containsExactly(1450);
    }

    @Test
    void aLostSizeIsRarelyTriedAgain() {
        connect();
        measure(8950);
        carries = 1450;
        rounds(Duration.ofSeconds(10));
        carries = 8950;

        rounds(Duration.ofSeconds(30));
        assertThat(size()).isEqualTo(1450);
        rounds(Duration.ofSeconds(40));
        assertThat(size()).isEqualTo(8950);
    }

    @Test
    void aPathThatIsBrokenForAllSizesIsLeftWithinThreeHeartbeatsAndFoundAgainWithItsSize() {
        connect();
        measure(1450);
        rounds(HeartbeatState.START);
        carries = 0;

        rounds(Duration.ofMillis(2100));
        assertThat(neighbour().healthy()).isFalse();
        carries = 1350;
        rounds(Duration.ofSeconds(9));

        assertThat(neighbour().healthy()).isTrue();
        assertThat(size()).isEqualTo(1350);
    }

    @Test
    @Tag("slow")
    void theLargestUsualSizeThatPassesIsFoundOnAnyPath() {
        for (long seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            PathMtuDiscoveryTest life = new PathMtuDiscoveryTest();
            life.connect();
            int promised = 1450;
            for (int step = 0; step < 30; step++) {
                if (random.nextInt(4) == 0) {
                    promised = random.nextBoolean() ? 8950 : 1200 + random.nextInt(7750);
                    life.measure(promised);
                }
                if (random.nextInt(3) == 0) {
                    life.carries = random.nextInt(5) == 0 ? 0 : 1000 + random.nextInt(8500);
                }
                life.rounds(Duration.ofSeconds(random.nextInt(20)));
            }
            life.measure(promised);
            life.carries = Math.max(life.carries, 1000);
            life.rounds(Duration.ofSeconds(75));

            int most = Math.min(promised, life.carries);
            assertThat(life.size()).as("seed " + seed).isLessThanOrEqualTo(most);
            assertThat(life.neighbour().healthy()).as("seed " + seed).isTrue();
            if (promised <= life.carries) {
                assertThat(life.size()).as("seed " + seed).isEqualTo(promised);
            } else if (most >= 1450) {
                assertThat(life.size()).as("seed " + seed).isGreaterThanOrEqualTo(1450);
            }
        }
    }

    @Test
    void reportsThatAreEmptyBecauseALateOneCountedTheirHeartbeatsKeepThePath() {
        connectVerified();

        int sent = sendUnanswered(5);
        reportSlowly(sent, 0, 0, 0, 0);

        assertThat(neighbour().healthy()).isTrue();
        assertThat(round()).as("no survey").containsExactly(1450);
    }

    @Test
    void emptyReportsOfRequestsThatWaitedBeforeTheFirstReportKeepThePath() {
        scene.connect(2);
        scene.announce(1, new int[] {2, 1});
        int sent = 0;
        while (sent < 5) {
            sent += sendUnanswered(1);
        }

        reportSlowly(sent, 0, 0, 0, 0);

        assertThat(neighbour().healthy()).isTrue();
        assertThat(neighbour().size().isSettled()).isTrue();
        assertThat(neighbour().size().outstanding().count()).isZero();
    }

    @Test
    void requestsWithoutHeartbeatsDuringASlowSurveyKeepThePath() {
        connectVerified();
        sendUnanswered(1);
        reportSlowly(0);

        reportSlowly(sendUnanswered(2));
        assertThat(sendUnanswered(3)).isZero();
        reportSlowly(0, 0, 0, 0);

        assertThat(neighbour().healthy()).isTrue();
    }

    @Test
    void lateReportsOfThreeLostHeartbeatsEndThePath() {
        connectVerified();

        int sent = sendUnanswered(5);
        reportSlowly(sent - 3, 0, 0, 0, 0);

        assertThat(neighbour().healthy()).isFalse();
    }

    @Test
    void pathThatBreaksAfterLateReportsIsLeftWithinThreeHeartbeats() {
        connectVerified();
        reportSlowly(sendUnanswered(3), 0, 0);

        carries = 0;
        rounds(HeartbeatState.ANSWERED.multipliedBy(3));

        assertThat(neighbour().healthy()).isFalse();
    }

    private void connectVerified() {
        connect();
        measure(1450);
        rounds(HeartbeatState.START);
    }

    /** Lets so many requests become due, and returns the number of heartbeats that were sent with them. */
    private int sendUnanswered(int requests) {
        int sent = 0;
        for (int i = 0; i < requests; i++) {
            scene.now = scene.now.plus(HeartbeatState.ANSWERED);
            for (Effect effect : scene.on(new AgentEvent.Tick())) {
                if (effect instanceof Effect.SendHeartbeat heartbeat) {
                    sent += heartbeat.neighbour().heartbeatSizes().size();
                }
            }
        }
        return sent;
    }

    /** Delivers reports so far apart that each counts. */
    private void reportSlowly(int... counts) {
        for (int count : counts) {
            scene.now = scene.now.plus(HeartbeatState.ANSWERED);
            scene.on(new AgentEvent.HeartbeatCountReported(2, count));
        }
    }

    private void connect() {
        scene.connect(2);
        scene.on(new AgentEvent.HeartbeatCountReported(2, 1));
    }

    private void measure(int fits) {
        scene.on(new AgentEvent.PathMeasured(2, fits));
    }

    private NeighbourConnection neighbour() {
        return scene.state.links().connection(2).orElseThrow();
    }

    private int size() {
        return neighbour().size().verified();
    }

    private void rounds(Duration time) {
        Duration end = scene.now.plus(time);
        while (scene.now.compareTo(end) < 0) {
            round();
        }
    }

    @Test
    @Tag("slow")
    void questionsThatOvertakeHeartbeatsMakeNoPathSmaller() {
        for (long seed = 0; seed < 200; seed++) {
            PathMtuDiscoveryTest life = new PathMtuDiscoveryTest();
            life.overtaking = new Random(seed);
            life.connect();
            life.measure(8950);

            life.rounds(Duration.ofMinutes(5));

            assertThat(life.smallest).as("seed " + seed).isEqualTo(8950);
        }
    }

    @Test
    void hostThatIsBusyForAMinuteMakesNoPathSmaller() {
        int smaller = 0;
        for (long seed = 0; seed < 200; seed++) {
            PathMtuDiscoveryTest life = new PathMtuDiscoveryTest();
            life.connect();
            life.measure(1450);
            life.round();
            life.losing = new Random(seed);

            for (int round = 0; round < 85; round++) {
                life.loss = life.losing.nextDouble();
                life.round();
            }

            smaller += life.smallest < 1450 ? 1 : 0;
        }
        // Three counts may be equal by chance.
        assertThat(smaller).isLessThan(10);
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.01, 0.02, 0.05})
    @Tag("slow")
    void packetsLostByChanceMakeNoPathSmaller(double share) {
        for (int fits : new int[] {1450, 8950}) {
            PathMtuDiscoveryTest life = lossy(share, fits);
            life.connect();
            life.measure(fits);

            life.rounds(Duration.ofHours(4));

            assertThat(life.smallest).isEqualTo(fits);
        }
    }

    @Test
    @Tag("slow")
    void aSmallerPathThatLosesPacketsIsFoundAsFastAndKeepsItsSize() {
        for (long seed = 0; seed < 200; seed++) {
            PathMtuDiscoveryTest life = lossy(0.02, seed);
            life.connect();
            life.measure(1450);
            life.round();
            life.carries = 1350;

            life.rounds(HeartbeatState.ANSWERED.multipliedBy(60));

            // Losses during the search can cost a step, until larger sizes are tried again.
            assertThat(life.size()).as("seed " + seed).isIn(1230, 1350);
            life.rounds(PathMtuDiscovery.SELDOM.multipliedBy(2));
            life.smallest = life.size();
            life.rounds(Duration.ofMinutes(10));
            assertThat(life.smallest).as("seed " + seed).isEqualTo(1350);
        }
    }

    private static PathMtuDiscoveryTest lossy(double share, long seed) {
        PathMtuDiscoveryTest life = new PathMtuDiscoveryTest();
        life.losing = new Random(seed);
        life.loss = share;
        return life;
    }

    /** Sends the next heartbeats, and returns the other end's answer. */
    private List<Integer> round() {
        scene.now = scene.now.plus(HeartbeatState.ANSWERED);
        for (Effect effect : scene.on(new AgentEvent.Tick())) {
            if (effect instanceof Effect.SendHeartbeat heartbeat) {
                List<Integer> sizes = heartbeat.neighbour().heartbeatSizes();
                int arrived = (int) sizes.stream()
                        .filter(size -> size <= carries && (losing == null || losing.nextDouble() >= loss))
                        .count();
                int before = overtaken;
                overtaken = overtaking == null ? 0 : overtaking.nextInt(arrived + 1);
                scene.on(new AgentEvent.HeartbeatCountReported(2, before + arrived - overtaken));
                smallest = Math.min(smallest, size());
                return sizes;
            }
        }
        return List.of();
    }
}
