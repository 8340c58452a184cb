package io.fastdp.policy.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.fastdp.netlink.nft.FieldValue;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PackedKeysTest {

    @Test
    void changedKeysEqualThoseOfASet() {
        Random random = new Random(11);
        PackedKeys keys = PackedKeys.of(2, List.of());
        SortedSet<FieldValue> expected = new TreeSet<>();
        for (int round = 0; round < 2000; round++) {
            SortedMap<FieldValue, Boolean> changes = new TreeMap<>();
            for (int i = random.nextInt(5); i > 0; i--) {
                changes.put(FieldValue.be16(random.nextInt(40)), random.nextBoolean());
            }
            PackedKeys before = keys;

            keys = keys.with(changes);

            boolean changed = false;
            for (FieldValue key : changes.keySet()) {
                changed |= changes.get(key) ? expected.add(key) : expected.remove(key);
            }
            assertThat(keys.toList()).containsExactlyElementsOf(expected);
            assertThat(keys).isEqualTo(PackedKeys.of(2, expected));
            if (!changed) {
                assertThat(keys).isSameAs(before);
            }
        }
    }

    @Test
    void keysAreOrderedAsUnsignedNumbers() {
        assertThat(PackedKeys.of(1, List.of(FieldValue.u8(200), FieldValue.u8(3)))
                        .toList())
                .containsExactly(FieldValue.u8(3), FieldValue.u8(200));
    }

    @Test
    void keysOfAnotherLengthAreRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> PackedKeys.of(4, List.of(FieldValue.be16(1))));
    }

    @Test
    void fieldsOfAKeyBeginInTheirOwnRegisters() {
        assertThat(FieldValue.joined(FieldValue.u8(6), FieldValue.be16(80))).hasToString("0600000000500000");
    }
}
