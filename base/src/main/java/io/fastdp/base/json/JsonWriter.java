package io.fastdp.base.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.common.base.Joiner;
import com.google.common.net.InetAddresses;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Serializes {@link JsonRecord}s and their components, {@link JsonObject}s and {@link Json#NULL}. Any other value is
 * written as a string. Lists are iterated once and not copied, so a lazy view of a large table costs no memory.
 *
 * <p>The {@code go...} methods match Go's {@code encoding/json} byte for byte, because scripts written for Weave Net
 * compare its responses as text.
 */
public final class JsonWriter {
    private final JsonGenerator generator;

    /** The remaining members of each open object or array, innermost first. */
    private final Deque<Iterator<?>> open = new ArrayDeque<>();

    private JsonWriter(JsonGenerator generator, Object root) throws IOException {
        this.generator = generator;
        begin(root);
    }

    /** Returns JSON without whitespace. */
    public static String compact(Object value) {
        return new String(utf8(value), StandardCharsets.UTF_8);
    }

    /** Returns JSON without whitespace, as Go's {@code json.Marshal} does. */
    public static String goCompact(Object value) {
        return Joiner.on("").join(new GoJsonChunks(value, false));
    }

    /** Returns JSON indented by four spaces, as Go's {@code json.MarshalIndent} does. */
    public static String goIndented(Object value) {
        return Joiner.on("").join(goIndentedChunks(value));
    }

    /** Returns {@link #goIndented} in small chunks. Each chunk reads its part of the value only when requested. */
    public static Iterator<String> goIndentedChunks(Object value) {
        return new GoJsonChunks(value, true);
    }

    static byte[] utf8(Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator generator = Json.FACTORY.createGenerator(bytes)) {
            JsonWriter writer = new JsonWriter(generator, value);
            while (!writer.open.isEmpty()) {
                writer.step();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Writes the next member of the innermost container, or closes that container. */
    private void step() throws IOException {
        Iterator<?> members = open.getFirst();
        boolean inObject = generator.getOutputContext().inObject();
        if (members.hasNext()) {
            Object member = members.next();
            if (inObject && member instanceof Map.Entry<?, ?> entry) {
                generator.writeFieldName(convert(entry.getKey()).toString());
                member = entry.getValue();
            }
            begin(member);
        } else if (inObject) {
            open.pop();
            generator.writeEndObject();
        } else {
            open.pop();
            generator.writeEndArray();
        }
    }

    /** Writes a scalar, or opens a container. */
    private void begin(@Nullable Object value) throws IOException {
        if (value instanceof JsonObject object) {
            begin(object.entries());
        } else if (value instanceof Map<?, ?> map) {
            generator.writeStartObject();
            open.push(map.entrySet().iterator());
        } else if (value instanceof Collection<?> list) {
            generator.writeStartArray();
            open.push(list.iterator());
        } else if (value instanceof Boolean flag) {
            generator.writeBoolean(flag);
        } else if (value instanceof Number || value instanceof Json.Numeral) {
            generator.writeNumber(value.toString());
        } else if (value == null || Json.NULL.equals(value)) {
            generator.writeNull();
        } else if (value instanceof String text) {
            generator.writeString(text);
        } else {
            begin(convert(value));
        }
    }

    /** Returns what to write for a value that is not one of JSON's own types. */
    public static Object convert(Object value) {
        if (value instanceof JsonRecord.Custom custom) {
            return custom.toJson();
        } else if (value instanceof JsonRecord record) {
            return JsonObject.of(record);
        } else if (value instanceof JsonField field) {
            return field.value();
        } else if (value instanceof Optional<?> optional) {
            return optional.isPresent() ? optional.get() : Json.NULL;
        }
        return value instanceof InetAddress address ? InetAddresses.toAddrString(address) : value.toString();
    }
}
