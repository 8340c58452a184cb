package io.fastdp.multicast.flooding;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.multicast.flooding.FloodTally.Edge;
import java.time.Duration;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FloodTallyTest {
    private static final String GROUP = "01005e010101";
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final int MEGABIT = 125_000;

    private final FloodTally tally = new FloodTally();

    @Test
    void aFrameOnTheSharedPortIsCopiedToEveryNeighbour() {
        add(Edge.SHARED_PORT, true);

        assertThat(tally.rates(SECOND, 0, 2 * MEGABIT, 9, mac -> false))
                .isEqualTo(new FloodedTraffic(9_000_000, 0, 1_000_000));
    }

    @Test
    void copiesOnVxlanDevicesAreCountedOnce() {
        add(Edge.TUNNEL, true);
        add(Edge.TUNNEL, true);
        add(Edge.SHARED_PORT, true);
        add(Edge.HOST, false);

        assertThat(tally.rates(SECOND, 0, 4 * MEGABIT, 2, mac -> false)).isEqualTo(new FloodedTraffic(2_000_000, 0, 0));
    }

    @Test
    void receivedMulticastCountsOnlyIfNothingHereHasJoinedIt() {
        add(Edge.TUNNEL, false);

        assertThat(tally.rates(SECOND, 0, MEGABIT, 2, mac -> false)).isEqualTo(new FloodedTraffic(0, 1_000_000, 0));
        assertThat(tally.rates(SECOND, 0, MEGABIT, 2, mac -> true)).isEqualTo(new FloodedTraffic(0, 0, 1_000_000));
    }

    @Test
    void framesThatTheCaptureMissedAreEstimated() {
        add(Edge.TUNNEL, true);

        assertThat(tally.rates(SECOND, 3, 4 * MEGABIT, 2, mac -> false)).isEqualTo(new FloodedTraffic(4_000_000, 0, 0));
    }

    @ParameterizedTest
    @CsvSource({"ffffffffffff, 0806", "01005e0000fb, 0800", "3333000000fb, 86dd", "3333ff000001, 86dd", GROUP + ", 8100"
    })
    void framesThatAreAlwaysFloodedAreOtherTraffic(String destination, String type) {
        tally.add(Edge.SHARED_PORT, true, header(destination, type), MEGABIT);

        assertThat(tally.rates(SECOND, 0, MEGABIT, 9, mac -> false)).isEqualTo(new FloodedTraffic(0, 0, 1_000_000));
    }

    @ParameterizedTest
    @CsvSource({"1000000, 3000000, true", "900000, 0, false", "20000000, 80000000, false", "0, 0, false"})
    void onlyMuchTrafficWithAHighShareIsLarge(long sent, long other, boolean isLarge) {
        assertThat(new FloodedTraffic(sent, 0, other).isLarge()).isEqualTo(isLarge);
    }

    private void add(Edge edge, boolean outgoing) {
        tally.add(edge, outgoing, header(GROUP, "0800"), MEGABIT);
    }

    private static byte[] header(String destination, String type) {
        return HexFormat.of().parseHex(destination + "0a580a200002" + type);
    }
}
