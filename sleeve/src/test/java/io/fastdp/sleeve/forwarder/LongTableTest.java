package io.fastdp.sleeve.forwarder;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LongTableTest {
    @Test
    void findsExactlyTheStoredKeys() {
        Random random = new Random(2);
        for (int size : new int[] {0, 1, 2, 3, 1000}) {
            LongTable<Long> table = new LongTable<>(size);
            Map<Long, Long> expected = new HashMap<>();
            while (expected.size() < size) {
                // Consecutive keys, and random ones.
                long key = expected.size() % 2 == 0 ? expected.size() - 1 : random.nextLong();
                table.put(key, key * 3);
                expected.put(key, key * 3);
            }

            expected.forEach((key, value) -> assertThat(table.get(key)).isEqualTo(value));
            for (int i = 0; i < 1000; i++) {
                long key = random.nextLong();
                assertThat(table.get(key)).isEqualTo(expected.get(key));
            }
        }
    }

    @Test
    void copiesChangeWithoutTheirOriginal() {
        Random random = new Random(3);
        LongTable<Long> table = new LongTable<>(0);
        Map<Long, Long> expected = new HashMap<>();
        long[] keys = random.longs(60).toArray();
        for (long step = 0; step < 1000; step++) {
            long key = keys[random.nextInt(keys.length)];
            LongTable<Long> copy = table.copy(1);
            Long before;
            if (random.nextBoolean()) {
                copy.put(key, step);
                before = expected.put(key, step);
            } else {
                copy.remove(key);
                before = expected.remove(key);
            }

            assertThat(table.get(key)).isEqualTo(before);
            assertThat(LongStream.of(keys)).allMatch(each -> Objects.equals(copy.get(each), expected.get(each)));
            table = copy;
        }
    }

    @Test
    void aLaterValueReplacesAnEarlierOne() {
        LongTable<String> table = new LongTable<>(1);

        table.put(0, "a");
        table.put(0, "b");

        assertThat(table.get(0)).isEqualTo("b");
    }
}
