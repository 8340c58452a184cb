package io.fastdp.kubernetes.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.fastdp.base.json.JsonWriter;
import io.fastdp.kubernetes.objects.JsonFieldFilter;
import io.fastdp.kubernetes.objects.JsonTreeBuilder;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonFieldFilterTest {
    @Test
    void unwantedFieldsAreSkipped() throws IOException {
        byte[] json = "{\"a\":[{\"x\":1,\"y\":{\"x\":2}}],\"b\":[3]}".getBytes(UTF_8);

        assertThat(JsonWriter.compact(JsonTreeBuilder.read(json, JsonFieldFilter.of("a.x"))))
                .isEqualTo("{\"a\":[{\"x\":1}]}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "[]", "{\"a\":[", "{\"b\":{"})
    void anythingButAWholeObjectIsRefused(String json) {
        assertThatIOException().isThrownBy(() -> JsonTreeBuilder.read(json.getBytes(UTF_8), JsonFieldFilter.of("a")));
    }
}
