package io.fastdp.diagnostics.rpc;

import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * The wire format of {@link PeerRpc} messages: the version byte 01, one byte for the {@link Type}, an eight-byte
 * request id, then a zlib-compressed (RFC 1950) JSON object. Messages of an unknown version are ignored. Immutable.
 *
 * @param requestId the id that the requester gave the request to which this message belongs
 * @param compressed the compressed JSON object, which is never modified
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record RpcMessage(Type type, long requestId, byte[] compressed) {
    private static final byte VERSION = 1;
    private static final int HEADER_SIZE = 10;

    /** Far more than any request needs. Parsed JSON takes up to 60 times the memory of its text. */
    static final int MAX_REQUEST_SIZE = 8 << 10;

    static final int MAX_RESPONSE_SIZE = 256 << 10;

    /** The message type, with its byte on the wire. */
    enum Type {
        /** A {@link Request}. */
        REQUEST(0),
        /** Acknowledges a request; has no fields. */
        ACK(1),
        /** The handler's response. */
        RESPONSE(2),
        /** A {@link Refusal}. */
        REFUSAL(3);

        private final byte octet;

        Type(int octet) {
            this.octet = (byte) octet;
        }
    }

    /** @param within the timeout in milliseconds */
    record Request(String kind, long within, JsonField arguments) implements JsonRecord {}

    record Refusal(String reason) implements JsonRecord {}

    static RpcMessage of(Type type, long requestId, Object content) {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (DeflaterOutputStream out = new DeflaterOutputStream(compressed)) {
            out.write(Json.write(content));
        } catch (IOException e) {
            throw new UncheckedIOException(e); // writing to memory cannot fail
        }
        return new RpcMessage(type, requestId, compressed.toByteArray());
    }

    /** A response, or a refusal if the response exceeds the receiver's size limit. */
    static RpcMessage response(long requestId, Object content) {
        int size = Json.write(content).length;
        return size > MAX_RESPONSE_SIZE
                ? refusal(requestId, "its response of " + size + " bytes is too large")
                : of(Type.RESPONSE, requestId, content);
    }

    static RpcMessage refusal(long requestId, String reason) {
        return of(Type.REFUSAL, requestId, new Refusal(reason));
    }

    byte[] encode() {
        return ByteBuffer.allocate(HEADER_SIZE + compressed.length)
                .put(VERSION)
                .put(type.octet)
                .putLong(requestId)
                .put(compressed)
                .array();
    }

    /**
     * Parses the header; {@link #json} parses the body.
     *
     * @throws MalformedMessageException if the version or type is unknown, or the message is truncated or too large
     */
    static RpcMessage decode(byte[] payload) throws MalformedMessageException {
        if (payload.length < HEADER_SIZE || payload.length > MAX_RESPONSE_SIZE || payload[0] != VERSION) {
            throw new MalformedMessageException("message of " + payload.length + " bytes in an unknown format");
        }
        ByteBuffer in = ByteBuffer.wrap(payload, 1, payload.length - 1);
        byte octet = in.get();
        Type type = Arrays.stream(Type.values())
                .filter(each -> each.octet == octet)
                .findFirst()
                .orElseThrow(() -> new MalformedMessageException("message of unknown type " + octet));
        long requestId = in.getLong();
        byte[] compressed = new byte[in.remaining()];
        in.get(compressed);
        return new RpcMessage(type, requestId, compressed);
    }

    /**
     * The body as JSON text.
     *
     * @throws MalformedMessageException if the body is not a JSON object, or is too large when decompressed
     */
    String json() throws MalformedMessageException {
        // Serialized again, because the received text may have trailing data.
        return JsonWriter.compact(content());
    }

    /** The parsed body; throws as {@link #json} does. */
    JsonField content() throws MalformedMessageException {
        try {
            return JsonField.parse(decompress());
        } catch (IOException e) {
            throw new MalformedMessageException("message is not a JSON object");
        }
    }

    private byte[] decompress() throws MalformedMessageException {
        int limit = type == Type.REQUEST ? MAX_REQUEST_SIZE : MAX_RESPONSE_SIZE;
        try (InflaterInputStream in = new InflaterInputStream(new ByteArrayInputStream(compressed))) {
            byte[] text = in.readNBytes(limit + 1);
            if (text.length > limit) {
                throw new MalformedMessageException("message exceeds " + limit + " bytes when decompressed");
            }
            return text;
        } catch (IOException e) {
            throw new MalformedMessageException("message cannot be decompressed: " + e.getMessage());
        }
    }

    /** A peer sent bytes that are not a valid RPC message. */
    static final class MalformedMessageException extends Exception {
        private static final long serialVersionUID = 1;

        MalformedMessageException(String message) {
            super(message);
        }
    }
}
