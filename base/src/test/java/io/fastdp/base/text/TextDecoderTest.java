package io.fastdp.base.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;

class TextDecoderTest {
    @Test
    void aByteOrderMarkChoosesTheEncodingAndIsDropped() throws IOException {
        for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
            for (String text : List.of("", "a", "müller\r\n", "\ufeffsecond mark")) {
                assertThat(TextDecoder.decodeStrictly(("\ufeff" + text).getBytes(charset)))
                        .isEqualTo(text);
            }
        }
    }

    @Test
    void textWithoutAMarkIsUtf8() throws IOException {
        for (String text : List.of("", "a", "ü", "\ufffd\0b")) {
            assertThat(TextDecoder.decodeStrictly(text.getBytes(UTF_8))).isEqualTo(text);
        }
    }

    @Test
    void malformedBytesAreReplacedOrRefused() throws IOException {
        byte[] latin = "müller".getBytes(ISO_8859_1);

        assertThat(TextDecoder.decode(latin)).isEqualTo("m\ufffdller");
        assertThatThrownBy(() -> TextDecoder.decodeStrictly(latin)).isInstanceOf(CharacterCodingException.class);
    }
}
