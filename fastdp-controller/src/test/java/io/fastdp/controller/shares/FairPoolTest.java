package io.fastdp.controller.shares;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FairPoolTest {
    private final Set<InetAddress> reported = new HashSet<>();
    private final FairPool pool = new FairPool(512, reported::add);

    private long acquire(int client, int attempts) {
        return IntStream.range(0, attempts)
                .filter(any -> pool.tryAcquire(InetAddresses.fromInteger(client)))
                .count();
    }

    @Test
    void greedyClientsLeaveRoomForOthers() {
        assertThat(acquire(1, 1000)).isEqualTo(256);
        assertThat(acquire(2, 1000)).isEqualTo(128);

        assertThat(acquire(3, 10)).isEqualTo(10);
        assertThat(reported).contains(InetAddresses.fromInteger(1)).doesNotContain(InetAddresses.fromInteger(3));
    }

    @Test
    void releasedSlotCanBeTakenAgain() {
        acquire(1, 1000);

        pool.release(InetAddresses.fromInteger(1));

        assertThat(acquire(1, 1000)).isEqualTo(1);
    }

    @Test
    void poolIsBoundedWhateverTheNumberOfClients() {
        assertThat(IntStream.range(0, 1000)
                        .mapToLong(client -> acquire(client, 1))
                        .sum())
                .isEqualTo(512);
        assertThat(reported).isEmpty();
    }
}
