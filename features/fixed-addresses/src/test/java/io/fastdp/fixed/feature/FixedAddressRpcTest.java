package io.fastdp.fixed.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonWriter;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FixedAddressRpcTest {
    @Test
    void confirmationHasTheDocumentedFormat() throws IOException {
        String text = """
                {"address":"10.47.0.10","pod":{"namespace":"shop","name":"db-0","uid":"new"},\
                "replaced":[{"namespace":"shop","name":"db-0","uid":"old"}]}""";
        var kind = FixedAddressRpc.KIND;

        var request = kind.readRequest(JsonField.parse(text));

        assertThat(kind.name()).isEqualTo("confirm-fixed-address");
        assertThat(JsonWriter.compact(kind.arguments(request))).isEqualTo(text);
        assertThat(JsonWriter.compact(new FixedAddressRpc.Response(Optional.of("vm"))))
                .isEqualTo("{\"claimant\":\"vm\"}");
    }
}
