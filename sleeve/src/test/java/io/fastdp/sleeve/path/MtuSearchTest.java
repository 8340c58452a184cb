package io.fastdp.sleeve.path;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.PriorityQueue;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests path MTU discovery when probes and answers are late, lost, or delayed by a busy host. */
class MtuSearchTest {
    private static final int LIMIT = 1438;

    /** An answer on its way. */
    private record Answer(long at, int size) {}

    private final MtuSearch search = new MtuSearch();
    private final PriorityQueue<Answer> answers = new PriorityQueue<>((a, b) -> Long.compare(a.at(), b.at()));
    private Random random = new Random(1);
    private long now;
    private int smallest = LIMIT;

    /** The largest size that arrives. */
    private int carries = LIMIT;

    private int latency = 1;
    private int jitter = 1;
    private double probesLost;
    private double answersLost;

    /** Until this time neither end's host does anything; what arrives waits. */
    private long stoppedUntil;

    @ParameterizedTest
    @ValueSource(ints = {1, 300, 1200, 2500, 2600, 3000, 5000, 9000, 60_000})
    void lateAnswerProvesItsSize(int millis) {
        latency = millis;

        search.onLocalLimit(LIMIT, time());
        run(3L * millis + 10_000);

        assertThat(smallest).isEqualTo(LIMIT);
        assertThat(search.mtu()).isEqualTo(LIMIT);
        assertThat(search.isVerified()).isTrue();
    }

    @Test
    void lateAnswerToAnEarlierSearchRaisesTheMtuAgain() {
        begin();
        carries = 1300;
        run(20_000);
        assertThat(search.mtu()).isEqualTo(1300);

        boolean news = search.onAnswer(LIMIT, time());

        assertThat(news).isTrue();
        assertThat(search.mtu()).isEqualTo(LIMIT);
    }

    @Test
    void answerToMoreThanOurStackSendsTodayProvesNothing() {
        begin();
        search.onLocalLimit(1338, time());

        search.onAnswer(LIMIT, time());
        run(20_000);

        assertThat(search.mtu()).isEqualTo(1338);
    }

    @ParameterizedTest
    @ValueSource(ints = {553, 600, 994, 1338, 1437})
    void smallerPathIsFoundExactlyAndSoon(int size) {
        begin();

        carries = size;
        run(9_000);

        assertThat(search.mtu()).isEqualTo(size);
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 300, 1000, 2000})
    void smallerPathIsFoundOnASlowOne(int millis) {
        latency = millis;
        search.onLocalLimit(LIMIT, time());
        run(10_000);

        carries = 1338;
        run(40_000 + 60L * millis);

        assertThat(search.mtu()).isEqualTo(1338);
    }

    @Test
    void agentsThatStopForSecondsMakeNoPathSmaller() {
        begin();

        for (int stop = 0; stop < 200; stop++) {
            stoppedUntil = now + random.nextInt(10_000);
            run(stoppedUntil - now + random.nextInt(10_000));
        }

        assertThat(smallest).isEqualTo(LIMIT);
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.05, 0.2, 0.5, 0.8})
    @Tag("slow")
    void lostProbesAndAnswersMakeNoPathMuchSmaller(double share) {
        int smaller = 0;
        for (int seed = 0; seed < 20; seed++) {
            MtuSearchTest life = new MtuSearchTest();
            life.random = new Random(seed);
            life.begin();
            life.probesLost = share;
            life.answersLost = seed % 2 == 0 ? 0 : share;

            life.run(900_000);

            smaller += life.smallest < LIMIT - 1 ? 1 : 0;
        }
        assertThat(smaller).isZero();
    }

    @Test
    @Tag("slow")
    void busyHostsThatDelayLoseAndStopMakeNoPathSmaller() {
        for (int seed = 0; seed < 20; seed++) {
            MtuSearchTest life = new MtuSearchTest();
            life.random = new Random(seed);
            life.begin();

            for (int i = 0; i < 300; i++) {
                life.latency = 1 + life.random.nextInt(life.random.nextBoolean() ? 10 : 4000);
                life.probesLost = life.random.nextInt(3) == 0 ? life.random.nextDouble() : 0;
                if (life.random.nextInt(4) == 0) {
                    life.stoppedUntil = life.now + life.random.nextInt(3000);
                }
                life.run(3000);
            }

            assertThat(life.smallest).as("seed " + seed).isEqualTo(LIMIT);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 100, 1000, 5000})
    void answersThatOvertakeEachOtherMakeNoPathSmaller(int millis) {
        begin();
        jitter = millis;

        run(900_000);

        assertThat(smallest).isEqualTo(LIMIT);
    }

    private void begin() {
        search.onLocalLimit(LIMIT, time());
        run(100);
        assertThat(search.isVerified()).isTrue();
    }

    /** Lets time pass with a check every five seconds, and a new search as long as nothing is verified. */
    private void run(long millis) {
        for (long end = now + millis; now < end; now++) {
            if (now < stoppedUntil) {
                continue;
            }
            while (!answers.isEmpty() && answers.element().at() <= now) {
                search.onAnswer(answers.remove().size(), time());
            }
            if (now % 5000 == 0) {
                search.check(time());
            }
            for (int probe = search.tick(time()); probe > 0; probe = search.tick(time())) {
                if (probe <= carries && random.nextDouble() >= probesLost && random.nextDouble() >= answersLost) {
                    answers.add(new Answer(now + latency + random.nextInt(jitter), probe));
                }
            }
            smallest = Math.min(smallest, search.mtu());
        }
    }

    private Duration time() {
        return Duration.ofMillis(now);
    }
}
