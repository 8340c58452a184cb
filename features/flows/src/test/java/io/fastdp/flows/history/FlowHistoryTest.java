package io.fastdp.flows.history;

import static io.fastdp.flows.history.Rows.allowed;
import static io.fastdp.flows.history.Rows.app;
import static io.fastdp.flows.history.Rows.history;
import static io.fastdp.flows.history.Rows.outside;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FlowHistoryTest {
    /** The format 1 of a history with {@link #NIGHTLY}. */
    private static final String VERSION_1 =
            "eJyVjk0KwjAQhacuvIEXmHWt0wgqvYauLF2kJmpJ2oT+4KIEPLCHMFFBBF04zCzmPd43E4EY8diaGjNk"
                    + "xNZzSn3viLJH7zHGoekr/dtuZH8xreowyzGlZMkSSmiRMixiPHHr9dE5AJhAPqKqGuFRIaANFyHOa9lZfpBe"
                    + "7s7GviS/lfyghrBrXkodOMitfRsuRmvaPhwuHGz/g4vyC9iLn1CAKMx0tvHvPytSq9s1zB1lKVg+";

    private static final FlowRow NIGHTLY = allowed(app("backup"), app("db"), 5432);

    private final FlowHistory history = new FlowHistory(Rows.NOW);

    @Test
    void scannersDisplaceOnlyTheirOwnRows() {
        history.add(NIGHTLY);
        for (int i = 0; i < FlowHistory.MAX_ROWS; i++) {
            history.add(allowed(app("scanner"), app("db"), i));
            history.add(allowed(outside(i), app("web"), 80));
        }

        assertThat(history.rows()).hasSize(FlowHistory.MAX_ROWS).contains(NIGHTLY);
        assertThat(history.gaps()).containsEntry("evicted", Tally.of(FlowHistory.MAX_ROWS + 1, Rows.NOW, Rows.NOW));
    }

    @Test
    void openConnectionKeepsItsRowButAddsNone() {
        Instant later = Rows.NOW.plus(Duration.ofDays(6));
        history.add(NIGHTLY);
        history.add(allowed(app("old"), app("db"), 5432));
        history.add(new FlowRow(NIGHTLY.flow(), false, NIGHTLY.seenBy(), Tally.of(0, later, later)));
        history.add(new FlowRow(
                allowed(app("heir"), app("db"), 5432).flow(), false, NIGHTLY.seenBy(), Tally.of(0, later, later)));

        history.expire(Rows.NOW.plus(Duration.ofDays(8)));

        assertThat(history.rows()).extracting(FlowRow::tally).containsExactly(Tally.of(1, Rows.NOW, later));
        assertThat(history.from()).isEqualTo(Rows.NOW.plus(Duration.ofDays(1)));
    }

    @Test
    void firstFormatOpens() throws IOException {

        assertThat(NodeHistory.decode(Base64.getDecoder().decode(VERSION_1)).rows())
                .containsExactly(NIGHTLY);
    }

    @Test
    void damagedBytesCauseNoOtherException() throws IOException {
        byte[] plain = NodeHistory.open(history(List.of(NIGHTLY, allowed(outside(1), app("web"), 80)))
                        .encode())
                .readAllBytes();
        Random random = new Random(1);
        List<Throwable> failures = new ArrayList<>();
        for (int i = 0; i < 5000; i++) {
            byte[] damaged = plain.clone();
            damaged[random.nextInt(plain.length)] = (byte) random.nextInt();
            Optional.ofNullable(catchThrowable(
                            () -> NodeHistory.read(new DataInputStream(new ByteArrayInputStream(damaged)))))
                    .ifPresent(failures::add);
        }

        assertThat(failures)
                .isNotEmpty()
                .filteredOn(each -> !(each instanceof IOException))
                .isEmpty();
    }
}
