package io.fastdp.flows.count;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.flows.count.CounterBaseline.Reading;
import io.fastdp.netlink.nft.CountedElement;
import io.fastdp.netlink.nft.FieldValue;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CounterBaselineTest {
    private final CounterBaseline baseline = new CounterBaseline();

    private static Reading reading(int port, long packets, long time) {
        FieldValue address = FieldValue.address(InetAddress.getLoopbackAddress());
        return new Reading(
                new CountedElement(
                        FieldValue.joined(address, address, FieldValue.u8(6), FieldValue.be16(port)),
                        packets,
                        CountingRules.TIMEOUT),
                new Interval(time, time));
    }

    /** Returns the new counts, of which the blocked ones are negative. */
    private List<Long> read(long time, long tried, long passed) throws IOException {
        List<Long> counts = new ArrayList<>();
        baseline.advance(
                reading(80, tried, time),
                0,
                key -> passed > 0 ? Optional.of(reading(80, passed, time)) : Optional.empty(),
                seen -> counts.add(seen.isBlocked() ? -seen.count() : seen.count()));
        return counts;
    }

    @Test
    void connectionsBetweenTheTwoReadsAreNeverBlocked() throws IOException {
        assertThat(read(1000, 5, 7)).containsExactly(5L);
        assertThat(read(2000, 7, 7)).containsExactly(2L);
        assertThat(read(3000, 10, 8)).containsExactly(1L, -2L);
    }

    @Test
    void elementThatADumpRepeatsOrSkipsCountsOnce() throws IOException {
        read(1000, 5, 5);
        assertThat(read(1000, 5, 5)).isEmpty();
        baseline.expire(2000);

        assertThat(read(3000, 6, 6)).containsExactly(1L);
    }

    @Test
    void elementThatHasExpiredAndReturnedCountsFromZero() throws IOException {
        read(1000, 1, 1);

        assertThat(read(2000 + CountingRules.TIMEOUT.toMillis(), 1, 1)).containsExactly(1L);
    }

    @Test
    void sourceIsOverItsQuotaUntilItsKeysExpire() throws IOException {
        for (int port = 1; port <= 3; port++) {
            baseline.advance(reading(port, 1, port * 1000L), 0, key -> Optional.empty(), seen -> {});
        }
        assertThat(baseline.sourcesWith(3)).containsExactly(InetAddress.getLoopbackAddress());

        baseline.expire(1500 + CountingRules.TIMEOUT.toMillis());

        assertThat(baseline.sourcesWith(3)).isEmpty();
    }

    @Test
    void elementOfAFlushedSetCountsFromZero() throws IOException {
        read(1000, 5, 5);

        assertThat(read(2000, 3, 2)).containsExactly(2L, -1L);
    }
}
