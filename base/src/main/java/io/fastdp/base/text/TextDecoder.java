package io.fastdp.base.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/** Decodes the files that people write. They are UTF-8, unless a byte order mark says UTF-16. The mark is dropped. */
public final class TextDecoder {
    private TextDecoder() {}

    /** Replaces malformed bytes, which do no harm in a comment. */
    public static String decode(byte[] content) throws IOException {
        return decode(content, CodingErrorAction.REPLACE);
    }

    /** Throws a {@code CharacterCodingException} for malformed bytes. */
    public static String decodeStrictly(byte[] content) throws IOException {
        return decode(content, CodingErrorAction.REPORT);
    }

    private static String decode(byte[] content, CodingErrorAction onMalformed) throws IOException {
        try (BOMInputStream in = BOMInputStream.builder()
                .setByteArray(content)
                .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
                .get()) {
            Charset charset = in.hasBOM() ? Charset.forName(in.getBOMCharsetName()) : UTF_8;
            return charset.newDecoder()
                    .onMalformedInput(onMalformed)
                    .decode(ByteBuffer.wrap(in.readAllBytes()))
                    .toString();
        }
    }

    /** Drops the byte order mark of UTF-8, and leaves all other bytes as they are. */
    public static byte[] withoutMark(byte[] content) {
        try (BOMInputStream in = BOMInputStream.builder().setByteArray(content).get()) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e); // reading from memory cannot fail
        }
    }
}
