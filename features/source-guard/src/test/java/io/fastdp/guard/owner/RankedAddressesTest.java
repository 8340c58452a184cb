package io.fastdp.guard.owner;

import static io.fastdp.guard.owner.RankedAddresses.ABSENT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RankedAddressesTest {
    @Test
    void randomChangesAreAppliedAndFoundAgain() {
        Random random = new Random(1);
        Map<Address, Long> expected = new HashMap<>();
        RankedAddresses before = RankedAddresses.EMPTY;
        for (int step = 0; step < 1000; step++) {
            Map<Address, Long> changes = new HashMap<>();
            for (int left = random.nextInt(8); left > 0; left--) {
                changes.put(
                        new Address(random.nextInt(3) - 1, random.nextInt(4)),
                        random.nextBoolean() ? ABSENT : random.nextInt(3));
            }

            RankedAddresses after = before.with(changes);

            changes.entrySet().removeIf(each -> each.getValue().equals(expected.getOrDefault(each.getKey(), ABSENT)));
            expected.putAll(changes);
            expected.values().removeIf(rank -> rank == ABSENT);
            assertThat(after.toMap()).isEqualTo(expected);
            assertThat(after.changesSince(before)).isEqualTo(changes);
            before = after;
        }
    }
}
