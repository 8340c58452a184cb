package io.fastdp.policy.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PodUidTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "f81d4fae-7dec-11d0-a765-00a0c91e6bf6",
                "00000000-0000-0000-0000-000000000000",
                "F81D4FAE-7DEC-11D0-A765-00A0C91E6BF6",
                "1-2-3-4-5",
                "9e107d9d372bb6826bd81d3542a419d6",
                ""
            })
    void keepsItsExactText(String text) {
        assertThat(PodUid.of(text)).hasToString(text).isEqualTo(PodUid.of(text));
    }
}
