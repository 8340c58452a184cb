package io.fastdp.base.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JsonTest {
    @Test
    void parsedValuesAreWrittenBackUnchanged() throws IOException {
        byte[] json = "{\"b\":[1.50,18446744073709551616,1E+400,null,true,{}],\"a\":\"<é>\"}".getBytes(UTF_8);

        assertThat(Json.write(Json.read(json))).isEqualTo(json);
    }

    @Test
    void unwantedFieldsAreSkipped() throws IOException {
        byte[] json = "{\"a\":[{\"x\":1,\"y\":{\"x\":2}}],\"b\":[3]}".getBytes(UTF_8);

        assertThat(JsonWriter.compact(Json.read(json, JsonFieldFilter.of("a.x"))))
                .isEqualTo("{\"a\":[{\"x\":1}]}");
    }

    @Test
    void allDocumentsAreRead() throws IOException {
        assertThat(Json.readAll("{\n}\n\n[\"a\"] true")).containsExactly(Map.of(), List.of("a"), true);
    }

    @Test
    void aSyntaxErrorInALaterDocumentIsReported() {
        assertThatThrownBy(() -> Json.readAll("{}\n{\"a\":\n[")).isInstanceOf(JsonSyntaxException.class);
    }

    @Test
    void strictParsingRejectsDuplicateKeysTrailingTextAndDeepNesting() {
        assertThatThrownBy(() -> Json.readStrict("{\"a\":1,\"a\":2}")).hasMessageContaining("Duplicate field 'a'");
        assertThatThrownBy(() -> Json.readStrict("{} {}")).hasMessageContaining("Trailing token");
        assertThatThrownBy(() -> Json.readStrict("[".repeat(101) + "]".repeat(101)))
                .isInstanceOf(JsonSyntaxException.class);
    }

    @Test
    void streamedListsAreNotRetainedAndKeepTheirPaths() throws IOException {
        List<String> seen = new ArrayList<>();

        JsonField root = JsonField.parse(
                "{\"big\":[{\"n\":1},{\"n\":2}],\"small\":[3]}".getBytes(UTF_8),
                Map.of(
                        "big",
                        each -> seen.add(
                                each.get("n").path() + "=" + each.get("n").intValue())));

        assertThat(seen).containsExactly("big[0].n=1", "big[1].n=2");
        assertThat(JsonWriter.compact(root.value())).isEqualTo("{\"big\":[],\"small\":[3]}");
    }
}
