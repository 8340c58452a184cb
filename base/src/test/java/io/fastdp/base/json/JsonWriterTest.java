package io.fastdp.base.json;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class JsonWriterTest {
    private final ObjectNode object = Json.object()
            .put("z", 1L)
            .putPOJO("list", List.of(1.5, new Omitting(List.of()), List.of()))
            .putNull("nil");

    private record Omitting(@JsonInclude(NON_EMPTY) List<String> omitted) implements JsonRecord {}

    @Test
    void membersAreWrittenInInsertionOrder() {
        assertThat(JsonWriter.compact(object)).isEqualTo("{\"z\":1,\"list\":[1.5,{},[]],\"nil\":null}");
    }

    @Test
    void indentationIsThatOfGo() {
        assertThat(JsonWriter.goIndented(object)).isEqualTo("""
                {
                    "z": 1,
                    "list": [
                        1.5,
                        {},
                        []
                    ],
                    "nil": null
                }""");
    }

    @Test
    void escapesAreThoseOfGoInNamesAndValues() {
        String text = "\"\\\n\b\f\u001f<&>\u2028\ud800\ud83d\ude00é";
        String escaped = "\"\\\"\\\\\\n\\u0008\\u000c\\u001f\\u003c\\u0026\\u003e\\u2028\\ufffd\ud83d\ude00é\"";

        assertThat(JsonWriter.goCompact(text)).isEqualTo(escaped);
        assertThat(JsonWriter.goCompact(Map.of(text, text))).isEqualTo("{" + escaped + ":" + escaped + "}");
    }

    @Test
    void eachSpecialCharacterIsEscapedInOtherwisePlainText() {
        assertThat(JsonWriter.goCompact(List.of("a\"", "a\\", "a\r", "a\t", "a<", "a>", "a&", "a\u2029", "a ~/")))
                .isEqualTo(
                        "[\"a\\\"\",\"a\\\\\",\"a\\r\",\"a\\t\",\"a\\u003c\",\"a\\u003e\",\"a\\u0026\",\"a\\u2029\",\"a ~/\"]");
    }

    @Test
    void objectsOfEverySizeAreWrittenWhole() {
        ObjectNode growing = Json.object();
        for (int i = 0; i < 40; i++) {
            assertThat(JsonWriter.goCompact(growing.put("n" + i, i))).isEqualTo(JsonWriter.compact(growing));
        }
    }

    @Test
    void chunksReadAListOnlyAsFarAsRequested() {
        List<Integer> read = new ArrayList<>();
        Iterator<String> chunks =
                JsonWriter.goIndentedChunks(Lists.transform(Collections.nCopies(100_000, 1), read::add));

        assertThat(chunks.next()).startsWith("[\n    true,");
        assertThat(read).hasSizeLessThan(2000);
    }
}
