package io.fastdp.base.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class TableOverflowTest {
    private Instant now = Instant.EPOCH;

    @Test
    void problemLastsUntilNothingHasBeenRefusedForAWhile() {
        TableOverflow overflow = new TableOverflow("names", "10", () -> now);
        OpenProblems problems = new OpenProblems();
        problems.watch(overflow);
        assertThat(problems.all()).isEmpty();

        overflow.record("a is missing");
        now = now.plusSeconds(1);
        overflow.record("b is missing");
        now = now.plus(TableOverflow.DURATION).minusMillis(1);

        assertThat(problems.all())
                .extracting(Problem::text)
                .containsExactly("the table of names is full (limit: 10), so b is missing");
        now = now.plusMillis(1);
        assertThat(problems.all()).isEmpty();
    }
}
