package io.fastdp.diagnostics.rpc;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Base64;

/**
 * Transfers an answer that is too large for one response. The answering agent keeps the content and reports its id and
 * size. The requester then asks for one chunk after another by its offset, and gets each in Base64. Stateless.
 */
public final class RpcChunks {
    /** The most bytes that fit into a response when they are encoded in Base64. */
    public static final int MAX_BYTES = 180_000;

    /** Requests the chunk at an offset from the other agent. */
    public interface Source {
        String chunkAt(int offset) throws IOException;
    }

    private RpcChunks() {}

    /** Reads and encodes one chunk of a stream that is positioned at the requested offset. */
    public static String encode(InputStream content) throws IOException {
        return Base64.getEncoder().encodeToString(content.readNBytes(MAX_BYTES));
    }

    /** Whether the chunk at this offset is the last one, after which the content can be discarded. */
    public static boolean isLast(int offset, long size) {
        return size - offset <= MAX_BYTES;
    }

    /**
     * Requests and writes all chunks.
     *
     * @param ifTruncated the message of the exception if the content ends early
     */
    public static void download(int size, Source source, OutputStream out, String ifTruncated) throws IOException {
        for (int offset = 0; offset < size; ) {
            byte[] chunk = Base64.getDecoder().decode(source.chunkAt(offset));
            if (chunk.length == 0) {
                throw new IOException(ifTruncated);
            }
            out.write(chunk);
            offset += chunk.length;
        }
    }
}
