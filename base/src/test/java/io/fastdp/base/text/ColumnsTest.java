package io.fastdp.base.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ColumnsTest {
    private static final List<List<String>> ROWS =
            List.of(List.of("a", "1"), List.of("bbb", ""), List.of("ccccc", "333"));

    @Test
    void aColumnIsAsWideAsItsLongestCell() {
        assertThat(Columns.align(ROWS, 2)).containsExactly("a      1", "bbb", "ccccc  333");
    }

    @Test
    void anOverlongCellShiftsOnlyItsOwnLine() {
        assertThat(Columns.align(ROWS, 1, 3)).containsExactly("a   1", "bbb", "ccccc 333");
    }

    @Test
    void anEmptyTableHasNoLines() {
        assertThat(Columns.align(List.of(), 1)).isEmpty();
    }
}
