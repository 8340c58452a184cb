package io.fastdp.diagnostics.events;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.base.log.LogLevel;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventFileWriterTest {
    private static final Instant NOON = Instant.parse("2024-05-06T12:00:00.000042Z");

    @TempDir
    private Path folder;

    @Test
    void eventsAreReadAsTheyWereWritten() throws IOException {
        try (EventFileWriter ring = EventFileWriter.open(path())) {
            ring.append(NOON, LogLevel.ERROR, "node ü: failed\n\tat io.fastdp.X");
        }

        List<RecordedEvent> events = new ArrayList<>();
        file().read(-1, events::add);

        assertThat(events)
                .containsExactly(new RecordedEvent(0, NOON, LogLevel.ERROR, "node ü: failed\n\tat io.fastdp.X"));
    }

    @Test
    void theNextAgentContinuesAfterADamagedEvent() throws IOException {
        write("a", "b", "torn");
        try (RandomAccessFile octets = new RandomAccessFile(path().toFile(), "rw")) {
            octets.setLength(new String(Files.readAllBytes(path()), UTF_8).indexOf("torn") + 2);
        }

        write("c");

        assertThat(texts()).containsExactly("a", "b", "c");
    }

    @Test
    void anEventDamagedByALossOfPowerIsSkipped() throws IOException {
        write("first", "second", "third");
        byte[] octets = Files.readAllBytes(path());
        int at = new String(octets, UTF_8).indexOf("second");
        octets[at] = 0;
        Files.write(path(), octets);

        write("fourth");

        assertThat(texts()).containsExactly("first", "third", "fourth");
    }

    @Test
    @Tag("slow")
    void theNewestMegabytesAreKept() throws IOException {
        String filling = "x".repeat(1900);
        int count = 2 * 32 * 1024 * 1024 / 1900;
        try (EventFileWriter ring = EventFileWriter.open(path())) {
            for (int i = 0; i < count; i++) {
                ring.append(NOON, LogLevel.INFO, filling);
            }
        }

        List<Long> numbers = new ArrayList<>();
        long last = file().read(-1, event -> numbers.add(event.number()));

        assertThat(Files.size(path())).isLessThanOrEqualTo(32 * 1024 * 1024);
        assertThat(last).isEqualTo(count - 1);
        assertThat(numbers).isSorted().hasSizeGreaterThan(16_000);
        assertThat(numbers.get(numbers.size() - 1) - numbers.get(0)).isEqualTo(numbers.size() - 1);
    }

    @Test
    void onlyNewerEventsAreRead() throws IOException {
        write("a", "b");
        long last = file().read(-1, event -> {});
        write("c");

        List<String> news = new ArrayList<>();
        file().read(last, event -> news.add(event.text()));

        assertThat(news).containsExactly("c");
    }

    @Test
    void aFileOfAnotherVersionIsPutAside() throws IOException {
        Files.writeString(path(), "fastdp-events 2\nsomething");

        write("a");

        assertThat(texts()).containsExactly("a");
        assertThat(folder.resolve("events.damaged")).hasContent("fastdp-events 2\nsomething");
    }

    @Test
    void aSecondAgentCannotOpenTheFile() throws IOException {
        try (EventFileWriter ring = EventFileWriter.open(path())) {
            assertThatThrownBy(() -> EventFileWriter.open(path())).hasMessage("another agent is writing it");
            assertThat(file().isBeingWritten()).isTrue();
            assertThat(ring.exists()).isTrue();
        }
        assertThat(file().isBeingWritten()).isFalse();
    }

    private void write(String... texts) throws IOException {
        try (EventFileWriter ring = EventFileWriter.open(path())) {
            for (String text : texts) {
                ring.append(NOON, LogLevel.INFO, text);
            }
        }
    }

    private List<String> texts() throws IOException {
        List<String> texts = new ArrayList<>();
        file().read(-1, event -> texts.add(event.text()));
        return texts;
    }

    private Path path() {
        return folder.resolve("events");
    }

    private EventFile file() {
        return new EventFile(path());
    }
}
