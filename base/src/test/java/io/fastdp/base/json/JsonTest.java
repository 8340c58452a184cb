package io.fastdp.base.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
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
    void allDocumentsAreRead() throws IOException {
        assertThat(Json.readAll("{\n}\n\n[\"a\"] true")).containsExactly(Map.of(), List.of("a"), true);
    }

    @Test
    void aSyntaxErrorInALaterDocumentIsReported() {
        assertThatThrownBy(() -> Json.readAll("{}\n{\"a\":\n[")).isInstanceOf(JsonSyntaxException.class);
    }

    @Test
    void strictParsingRejectsDuplicateKeysTrailingTextAndDeepNesting() {
        assertThatThrownBy(() -> Json.readStrict("{\"a\":1,\"a\":2}"))
                .hasMessageContaining("Duplicate Object property \"a\"");
        assertThatThrownBy(() -> Json.readStrict("{} {}")).hasMessageContaining("Trailing token");
        assertThatThrownBy(() -> Json.readStrict("[".repeat(101) + "]".repeat(101)))
                .isInstanceOf(JsonSyntaxException.class);
    }

    @Test
    void aRecordIsBoundDirectlyToBytes() throws IOException {
        assertThat(Json.read("{\"ports\":[1,2]}".getBytes(UTF_8), Ports.class).ports())
                .containsExactly(1, 2);
        assertThatThrownBy(() -> Json.read("{\"ports\":[1,null]}".getBytes(UTF_8), Ports.class))
                .hasMessage("ports[1] is missing or not an integer");
    }

    @Test
    void strictParsingSkipsAByteOrderMark() throws IOException {
        assertThat(Json.readStrict("\ufeff{\"a\":\"é\"}")).isEqualTo(Map.of("a", "é"));
    }

    @Test
    void aTypographicQuoteIsNamed() {
        assertThatThrownBy(() -> Json.readStrict("{\u201ca\u201d:1}")).hasMessageContaining("\u201c");
        assertThatThrownBy(() -> Json.readStrict("{\"a\":\u201cb\u201d}")).hasMessageContaining("\u201c");
    }

    private record Ports(List<Integer> ports) implements JsonRecord {}
}
