package io.fastdp.diagnostics.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RpcChunksTest {
    @ParameterizedTest
    @ValueSource(ints = {180_001, 359_999, 360_000})
    void theContentArrivesWholeAndOnlyItsFinalChunkIsTheLast(int size) throws IOException {
        byte[] content = new byte[size];
        new Random(1).nextBytes(content);
        List<Boolean> areLast = new ArrayList<>();
        ByteArrayOutputStream received = new ByteArrayOutputStream();

        RpcChunks.download(
                size,
                offset -> {
                    areLast.add(RpcChunks.isLast(offset, size));
                    return RpcChunks.encode(new ByteArrayInputStream(content, offset, size - offset));
                },
                received,
                "truncated");

        assertThat(received.toByteArray()).isEqualTo(content);
        assertThat(areLast).containsExactly(false, true);
    }

    @Test
    void contentThatEndsEarlyIsAnError() {
        assertThatThrownBy(() -> RpcChunks.download(
                        10, offset -> offset == 0 ? "AAAA" : "", new ByteArrayOutputStream(), "truncated"))
                .isInstanceOf(IOException.class)
                .hasMessage("truncated");
    }
}
