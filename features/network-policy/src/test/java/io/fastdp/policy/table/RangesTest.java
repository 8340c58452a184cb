package io.fastdp.policy.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.policy.table.Ranges.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uses keys of one octet, so that all can be tested. */
class RangesTest {

    private static Range range(int first, int last) {
        return new Range(FieldValue.u8(first), FieldValue.u8(last));
    }

    private static boolean contains(List<Range> ranges, int value) {
        FieldValue key = FieldValue.u8(value);
        return ranges.stream()
                .anyMatch(range ->
                        range.first().compareTo(key) <= 0 && range.last().compareTo(key) >= 0);
    }

    private static void assertDisjoint(List<Range> ranges) {
        for (int i = 1; i < ranges.size(); i++) {
            assertThat(ranges.get(i).first())
                    .isGreaterThan(ranges.get(i - 1).last().next());
        }
    }

    @Test
    void adjacentRangesBecomeOne() {
        assertThat(Ranges.union(List.of(range(5, 9), range(0, 4), range(11, 255))))
                .containsExactly(range(0, 9), range(11, 255));
    }

    @Test
    @Tag("slow")
    void anyRangesKeepTheirMembers() {
        Random random = new Random(5);
        for (int round = 0; round < 2000; round++) {
            List<Range> some = new ArrayList<>();
            for (int i = random.nextInt(6); i > 0; i--) {
                int first = random.nextInt(256);
                some.add(range(first, first + random.nextInt(256 - first)));
            }
            int from = random.nextInt(256);
            Range whole = range(from, from + random.nextInt(256 - from));

            List<Range> union = Ranges.union(some);
            List<Range> rest = Ranges.without(whole, some);

            assertDisjoint(union);
            assertDisjoint(rest);
            for (int value = 0; value < 256; value++) {
                assertThat(contains(union, value)).isEqualTo(contains(some, value));
                assertThat(contains(rest, value)).isEqualTo(contains(List.of(whole), value) && !contains(some, value));
            }
        }
    }
}
