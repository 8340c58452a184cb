package io.fastdp.base.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonListFileTest {
    private static final List<String> FRAME = List.of("{\"even\":[", "],\"odd\":[", "]}");
    private static final int LARGE = 200;

    @TempDir
    private Path directory;

    private final Map<Integer, Item> expected = new LinkedHashMap<>();
    private JsonListFile<Integer, Item> lists;
    private int encoded;

    private record Item(int key, String text) implements JsonRecord {}

    private record Content(List<Item> even, List<Item> odd) implements JsonRecord {}

    @BeforeEach
    void writeLargeFile() throws IOException {
        lists = new JsonListFile<>(
                new StateFile(directory.resolve("state")),
                2,
                item -> item.text().length() % 2,
                item -> {
                    encoded++;
                    return Json.write(item);
                });
        Map<Integer, Optional<Item>> all = new HashMap<>();
        for (int key = 0; key < LARGE; key++) {
            all.put(key, item(key, 100));
        }
        save(all);
    }

    private static Optional<Item> item(int key, int length) {
        return Optional.of(new Item(key, "é".repeat(length)));
    }

    private void save(Map<Integer, Optional<Item>> changes) throws IOException {
        changes.forEach((key, item) -> {
            expected.remove(key);
            item.ifPresent(it -> expected.put(key, it));
        });
        lists.save(FRAME, changes);
    }

    private void addSome(int first) throws IOException {
        for (int key = first; key < first + 5; key++) {
            save(Map.of(key, item(key, key % 7)));
        }
    }

    private Set<Item> read(String name) throws IOException {
        byte[] json =
                StateFile.content(Files.readAllBytes(directory.resolve(name))).orElseThrow();
        Content content = JsonField.parse(json).as(Content.class);
        assertThat(content.even()).allMatch(item -> item.text().length() % 2 == 0);
        assertThat(content.odd()).allMatch(item -> item.text().length() % 2 == 1);
        return Set.copyOf(Stream.concat(content.even().stream(), content.odd().stream())
                .collect(Collectors.toMap(Item::key, item -> item))
                .values());
    }

    @Test
    @Tag("slow")
    void bothGenerationsAreCompleteAfterEachRandomChange() throws IOException {
        Random random = new Random(1);
        for (int round = 0; round < 150; round++) {
            Set<Item> before = Set.copyOf(expected.values());
            Map<Integer, Optional<Item>> changes = new HashMap<>();
            for (int left = random.nextInt(6); left > 0; left--) {
                int key = random.nextInt(3) == 0 ? Iterables.get(expected.keySet(), 0) : random.nextInt(2 * LARGE);
                changes.put(key, random.nextInt(3) == 0 ? Optional.empty() : item(key, random.nextInt(200)));
            }

            save(changes);

            assertThat(read("state")).isEqualTo(Set.copyOf(expected.values()));
            assertThat(read("state.old")).isEqualTo(before);
        }
    }

    @Test
    void changeEncodesOnlyItsOwnElement() throws IOException {
        encoded = 0;

        addSome(LARGE);
        save(Map.of(0, Optional.empty()));

        assertThat(encoded).isEqualTo(6);
    }

    @Test
    void emptiedListTakesNewElements() throws IOException {
        save(Maps.toMap(expected.keySet(), key -> Optional.empty()));
        addSome(0);

        assertThat(read("state")).hasSize(5).isEqualTo(Set.copyOf(expected.values()));
    }

    @Test
    void changedFrameIsWritten() throws IOException {
        lists.save(List.of("{\"even\":[", "],\"odd\":[", "],\"more\":1}"), Map.of());

        assertThat(directory.resolve("state")).content(UTF_8).endsWith("\"more\":1}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"state", "state.old", "state.spare"})
    void fileThatAnotherProgramHasDeletedOrReplacedIsWrittenAgain(String name) throws IOException {
        addSome(LARGE);
        Files.delete(directory.resolve(name));
        addSome(2 * LARGE);
        Files.writeString(directory.resolve(name), "other");

        for (int key = 0; key < 4; key++) {
            save(Map.of(key, Optional.empty()));

            assertThat(read("state")).isEqualTo(Set.copyOf(expected.values()));
        }
    }

    @Test
    void changeThatFailedIsSavedWithTheNext() throws IOException {
        addSome(LARGE);
        Set<Item> before = Set.copyOf(expected.values());
        Path obstacle = Files.createDirectory(directory.resolve("state.new"));

        assertThatThrownBy(() -> addSome(2 * LARGE)).isInstanceOf(IOException.class);
        assertThat(read("state")).isEqualTo(before);
        Files.delete(obstacle);
        save(Map.of());

        assertThat(read("state")).isEqualTo(Set.copyOf(expected.values())).isNotEqualTo(before);
    }
}
