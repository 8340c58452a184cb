package io.fastdp.controller.forwarding.path;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

class HeartbeatLossTest {
    private HeartbeatLoss loss = HeartbeatLoss.UNKNOWN;
    private Duration now = Duration.ZERO;

    /** Sends the heartbeats of three minutes, and returns whether the path ever counted as lossy. */
    private boolean run(boolean areFairSample, IntUnaryOperator reported) {
        boolean wasLossy = false;
        for (int number = 0; number < 260; number++) {
            now = now.plus(HeartbeatState.ANSWERED);
            loss = loss.sent(1, areFairSample).reported(reported.applyAsInt(number), true, now);
            wasLossy |= loss.share().isPresent();
        }
        return wasLossy;
    }

    @Test
    void steadyLossIsMeasuredAndLaterForgotten() {
        run(true, number -> number % 20 == 5 ? 0 : 1);
        assertThat(loss.share().orElseThrow()).isBetween(0.04, 0.06);

        run(true, number -> 1);
        assertThat(loss.closed()).isEmpty();
    }

    @Test
    void heartbeatsThatTheirReportOvertakesAreNotLost() {
        assertThat(run(true, number -> number % 3)).isFalse();
    }

    @Test
    void oneOutageIsNoLossyPath() {
        assertThat(run(true, number -> number > 50 && number < 90 ? 0 : 1)).isFalse();
    }

    @Test
    void probesForALargerMtuDoNotCount() {
        assertThat(run(false, number -> number % 2)).isFalse();
    }
}
