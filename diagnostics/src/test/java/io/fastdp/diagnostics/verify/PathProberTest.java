package io.fastdp.diagnostics.verify;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PathProberTest {
    private final List<Integer> sent = new ArrayList<>();
    private final PathProber test = new PathProber(4, new Network(), Duration.ofNanos(1));

    /**
     * The first answers all; the second what a tunnel lets through, from the third attempt on; the third nothing; behind a hop that says how much
     * it takes is the fourth.
     */
    private final class Network implements PathProber.Sender {
        private boolean told;

        @Override
        public void send(int target, int size) {
            sent.add(size);
            told |= target == 3 && size > 1413;
            if (target == 0 || (target == 1 && size <= 1380 && sent.size() > 6) || (target == 3 && size <= 1413)) {
                test.onReply(target, size, (3 + target) * 1_000_000L - sent.size());
            }
        }

        @Override
        public int pathMtu(int target) {
            return target == 3 && told ? 1413 : 1500;
        }
    }

    @Test
    void eachPathHasItsRoundTripAndItsLargestPacket() throws IOException, InterruptedException {
        List<ReachabilityMatrix.Path> results = test.run(1450);

        assertThat(results).extracting(ReachabilityMatrix.Path::mtu).containsExactly(1450, 1376, 0, 1413);
        assertThat(results).extracting(ReachabilityMatrix.Path::limit).containsExactly(1450, 1450, 1450, 1413);
        assertThat(results.get(0).micros()).isBetween(2_990, 3_000);
        assertThat(results.get(2).mtu()).isZero();
    }

    @Test
    void answersThatNoQuestionFitsAreIgnored() throws IOException, InterruptedException {
        test.onReply(-1, 1450, 1);
        test.onReply(4, 1450, 1);
        test.onReply(2, 10, 1);

        assertThat(test.run(1450).get(2).mtu()).isZero();
    }
}
