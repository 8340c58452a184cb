package io.fastdp.direct.path;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PathMonitorTest {
    private final PathMonitor monitor = new PathMonitor();
    private Duration now = Duration.ZERO;
    private long lastSequence;

    /** Runs the ticks of a period, and returns the times of its probes in milliseconds since its start. */
    private List<Integer> run(int millis, boolean answered) {
        List<Integer> probes = new ArrayList<>();
        for (int at = 0; at < millis; at += (int) DirectPaths.TICK.toMillis()) {
            monitor.expire(now, 0);
            if (monitor.isDue(now)) {
                probes.add(at);
                lastSequence = monitor.probe(now);
                if (answered) {
                    monitor.reply(lastSequence);
                }
            }
            now = now.plus(DirectPaths.TICK);
        }
        return probes;
    }

    @Test
    void pathIsUsedAfterThreeReplies() {
        run(500, true);
        assertThat(monitor.whyNot()).contains(TunnelReason.PROBING);

        run(250, true);
        assertThat(monitor.isDirect()).isTrue();
        assertThat(monitor.whyNot()).isEmpty();
    }

    @Test
    void idlePathIsProbedEveryTenSeconds() {
        assertThat(run(35_000, true)).containsExactly(0, 250, 500, 10_500, 20_500, 30_500);
    }

    @Test
    void pathIsProbedInEveryTickUntilFiveSecondsAfterItsLastUse() {
        run(1000, true);

        monitor.used(now);

        assertThat(run(10_000, true)).hasSize(20).startsWith(0, 250).endsWith(4750);
    }

    @Test
    void pathInUseFailsOneSecondAfterTheFirstLostProbe() {
        run(1000, true);
        monitor.used(now);

        run(1000, false);
        assertThat(monitor.isDirect()).isTrue();

        run(250, false);
        assertThat(monitor.whyNot()).contains(TunnelReason.PROBES_LOST);
    }

    @Test
    void oneReplyMakesUpForThreeLostProbes() {
        run(1000, true);
        monitor.used(now);

        run(750, false);
        run(250, true);
        run(750, false);

        assertThat(monitor.isDirect()).isTrue();
    }

    @Test
    void pathThatLosesEveryThirdProbeFallsBack() {
        run(1000, true);

        loseEvery(3, 10);
        assertThat(monitor.isDirect()).isTrue();

        loseEvery(3, 2);
        assertThat(monitor.whyNot()).contains(TunnelReason.PROBES_LOST);
    }

    @Test
    void lossThatCausesNoFallbackDoesNotEndOneEither() {
        run(1000, true);
        loseEvery(5, 40);
        assertThat(monitor.isDirect()).isTrue();

        loseEvery(2, 20);
        for (int round = 0; round < 40; round++) {
            loseEvery(5, 1);
            assertThat(monitor.isDirect()).isFalse();
        }
    }

    @Test
    void pathThatFailsAgainAndAgainMustStayHealthyForLonger() {
        for (int outage = 0; outage < 3; outage++) {
            run(11_000, true);
            assertThat(monitor.isDirect()).isTrue();
            monitor.used(now);
            run(1000, false);
        }

        run(11_000, true);
        assertThat(monitor.isDirect()).isFalse();

        run(16_000, true);
        assertThat(monitor.isDirect()).isTrue();
    }

    /** Loses the first of so many probes of a path in use, in each round. */
    private void loseEvery(int probes, int rounds) {
        for (int sent = 0; sent < probes * rounds; ) {
            monitor.used(now);
            sent += run(250, sent % probes != 0).size();
        }
    }

    @Test
    void failedPathRestsForTenSeconds() {
        run(1000, true);
        monitor.used(now);
        run(1000, false);

        assertThat(run(11_000, true)).containsExactly(10_000, 10_250, 10_500);
        assertThat(monitor.isDirect()).isTrue();
    }

    @Test
    void pathThatNeverWorkedIsRetriedWithBackoff() {
        List<Integer> probes = run(43_000, false);

        assertThat(probes.stream().filter(at -> !probes.contains(at - 250)))
                .containsExactly(0, 1500, 3500, 6500, 11_500, 20_500, 31_500, 42_500);
    }

    @Test
    void duplicateAndUnsolicitedRepliesProveNothing() {
        run(500, true);

        monitor.reply(lastSequence);
        monitor.reply(lastSequence - 1);
        monitor.reply(lastSequence + 1);

        assertThat(monitor.isDirect()).isFalse();
    }

    @Test
    void repliesFromBeforeAFailureProveNothing() {
        run(1250, false);

        LongStream.rangeClosed(1, lastSequence).forEach(monitor::reply);

        assertThat(monitor.whyNot()).contains(TunnelReason.PROBES_LOST);
    }

    @Test
    void shortStallOfTheAgentDoesNotEndThePath() {
        run(1000, true);

        now = now.plusSeconds(15);
        run(250, false);

        assertThat(monitor.isDirect()).isTrue();
    }

    @Test
    void pathMustBeProvenAgainAfterALongStall() {
        run(1000, true);
        long waiting = monitor.probe(now);

        now = now.plus(PathMonitor.PROOF_LIFETIME);
        monitor.reply(waiting);
        monitor.expire(now, 0);

        assertThat(monitor.whyNot()).contains(TunnelReason.PROBING);
        assertThat(run(1000, true)).containsExactly(0, 250, 500);
    }
}
