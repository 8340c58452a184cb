package io.fastdp.kubernetes.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.kubernetes.objects.JsonFieldFilter;
import io.fastdp.kubernetes.testing.JsonTrees;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Parses recorded responses of Kubernetes v1.20.2, and malformed ones. */
class ObjectParserTest {
    private static final WatchedResource PODS = WatchedResource.pods(
            "metadata.labels",
            "spec.hostNetwork",
            "spec.containers.name",
            "spec.containers.ports",
            "status.phase",
            "status.podIPs");
    private static final String GOOD = "{\"metadata\":{\"name\":\"good\"}}";

    private final List<Map<String, Object>> objects = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();
    private final ObjectParser.Reader reader = new ObjectParser.Reader() {
        @Override
        public void object(JsonField fields) {
            objects.add(fields.members());
        }

        @Override
        public void unreadable(JsonField begun, String why) {
            skipped.add(ClusterObject.of(begun).name() + ": " + why);
        }
    };

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7, 100, 16384})
    void onlyWantedFieldsOfListedPodsAreKept(int part) throws IOException {
        ListItemSplitter list = new ListItemSplitter(new ObjectParser(1 << 20, PODS.itemFields(), reader));

        byte[] answer = recorded("pods.json");
        for (int at = 0; at < answer.length; at += part) {
            byte[] octets = Arrays.copyOfRange(answer, at, Math.min(at + part, answer.length));
            list.read(octets, octets.length);
        }

        assertThat(skipped).isEmpty();
        assertThat(objects).hasSize(1);
        assertThat(text(objects.get(0)))
                .isEqualTo("{\"metadata\":{\"name\":\"box-6mbsk\",\"namespace\":\"default\","
                        + "\"uid\":\"27dc4fce-48f5-4da6-a384-2372367845fa\",\"resourceVersion\":\"383\","
                        + "\"labels\":{\"app\":\"box\",\"controller-revision-hash\":\"5bff689b69\","
                        + "\"pod-template-generation\":\"1\"}},"
                        + "\"spec\":{\"containers\":[{\"name\":\"box\"}]},"
                        + "\"status\":{\"phase\":\"Running\",\"podIPs\":[{\"ip\":\"10.32.0.2\"}]}}");
        assertThat(list.metadata().resourceVersion()).isEqualTo("490");
        assertThat(list.metadata().next()).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7, 100, 16384})
    void eventsAreReadLineByLine(int part) throws IOException {
        ObjectParser events = new ObjectParser(1 << 20, PODS.eventFields(), reader);

        readInParts(events, recorded("pod-events.json"), part);

        assertThat(skipped).isEmpty();
        assertThat(objects)
                .extracting(event -> JsonTrees.text(event, "type") + " "
                        + ClusterObject.of(JsonField.root(event).get("object")).name() + " "
                        + ClusterObject.of(JsonField.root(event).get("object")).version())
                .containsExactly(
                        "ADDED watch-test/first 495",
                        "MODIFIED watch-test/first 512",
                        "DELETED watch-test/second 516",
                        "BOOKMARK  516",
                        "ERROR  ");
        assertThat(JsonField.root(objects.get(4)).get("object").get("code").intValue())
                .isEqualTo(410);
        assertThat(text(objects.get(0)))
                .contains("\"ports\":[{\"name\":\"http\",\"containerPort\":80,\"protocol\":\"TCP\"}]");
    }

    @Test
    void fieldWithDotsInItsNameCanBeSelected() {
        JsonFieldFilter wanted = JsonFieldFilter.of("metadata.annotations.kubernetes\\.io/config\\.mirror");
        String pod = "{\"metadata\":{\"annotations\":{\"kubernetes.io/config.mirror\":\"f00d\",\"other\":\"x\"}}}\n";

        new ObjectParser(1 << 20, wanted, reader).readLines(pod.getBytes(UTF_8), pod.length());

        assertThat(objects)
                .containsExactly(
                        Map.of("metadata", Map.of("annotations", Map.of("kubernetes.io/config.mirror", "f00d"))));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"metadata\":{\"name\":\"bad\",\"x\":\"\\q\"}}",
                "{\"metadata\":{\"name\":\"bad\"},\"x\":truth}",
                "{\"metadata\":{\"name\":\"bad\"},,}",
                "{\"metadata\":{\"name\":\"bad\"},\"large\":\"01234567890123456789012345678901234567890123456789\"}",
            })
    void oneObjectThatCannotBeReadIsSkippedAndNamed(String bad) throws IOException {
        JsonFieldFilter wanted = JsonFieldFilter.of("metadata.name");
        ObjectParser events = new ObjectParser(60, wanted, reader);
        ListItemSplitter list = new ListItemSplitter(new ObjectParser(60, wanted, reader));

        readInParts(events, octets(GOOD + "\n" + bad + "\n\n" + GOOD + "\n"), 5);
        byte[] answer =
                octets("{\"items\":[" + GOOD + "," + bad + "," + GOOD + "],\"metadata\":{\"resourceVersion\":\"]\"}}");
        list.read(answer, answer.length);

        assertThat(objects).hasSize(4);
        assertThat(skipped).hasSize(2).allMatch(each -> each.startsWith("bad: it "));
        assertThat(list.metadata().resourceVersion()).isEqualTo("]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"{\"metadata\":{\"name\":\"bad\"", "{\"metadata\":{\"name\":\"bad\",\"x\":\"", "[]", "7", "x"})
    void eventThatBreaksOffEndsWithItsLine(String bad) {
        ObjectParser events = new ObjectParser(60, JsonFieldFilter.of("metadata.name"), reader);

        readInParts(events, octets(bad + "\n" + GOOD + "\n"), 16384);

        assertThat(objects).hasSize(1);
        assertThat(skipped).hasSize(1);
    }

    @Test
    void tooDeeplyNestedObjectIsSkipped() {
        ObjectParser events = new ObjectParser(1 << 20, JsonFieldFilter.ALL, reader);

        readInParts(events, octets("{\"a\":" + "[".repeat(100_000) + "\n" + GOOD + "\n"), 16384);

        assertThat(objects).hasSize(1);
        assertThat(skipped).hasSize(1);
    }

    @Test
    void emptyListHasNoObjects() throws IOException {
        for (String items : List.of("[]", "null")) {
            ListItemSplitter list = new ListItemSplitter(new ObjectParser(60, JsonFieldFilter.ALL, reader));
            byte[] answer = octets("{\"metadata\":{\"resourceVersion\":\"7\"},\"items\":" + items + "}\n");

            list.read(answer, answer.length);

            assertThat(list.metadata().resourceVersion()).isEqualTo("7");
        }
        assertThat(objects).isEmpty();
        assertThat(skipped).isEmpty();
    }

    private static void readInParts(ObjectParser events, byte[] answer, int part) {
        for (int at = 0; at < answer.length; at += part) {
            byte[] octets = Arrays.copyOfRange(answer, at, Math.min(at + part, answer.length));
            events.readLines(octets, octets.length);
        }
    }

    private static byte[] recorded(String name) throws IOException {
        try (InputStream file = ObjectParserTest.class.getResourceAsStream(name)) {
            return file.readAllBytes();
        }
    }

    private static byte[] octets(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(Map<String, Object> object) {
        return new String(Json.write(object), StandardCharsets.UTF_8);
    }
}
