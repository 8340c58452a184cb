package io.fastdp.base.json;

import com.google.common.base.Joiner;
import com.google.common.collect.AbstractIterator;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.SerializableString;
import tools.jackson.core.io.CharacterEscapes;
import tools.jackson.core.io.SerializedString;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ser.std.StdSerializer;

/**
 * Serializes values as text. The {@code go...} methods match Go's {@code encoding/json} byte for byte, because scripts
 * written for Weave Net compare its responses as text.
 */
public final class JsonWriter {
    private static final int CHUNK_LENGTH = 16 << 10;

    private JsonWriter() {}

    /** Returns JSON without whitespace. */
    public static String compact(Object value) {
        return new String(Json.write(value), StandardCharsets.UTF_8);
    }

    /** Returns JSON without whitespace, as Go's {@code json.Marshal} does. */
    public static String goCompact(Object value) {
        return Joiner.on("").join(new GoChunks(value, false));
    }

    /** Returns JSON indented by four spaces, as Go's {@code json.MarshalIndent} does. */
    public static String goIndented(Object value) {
        return Joiner.on("").join(goIndentedChunks(value));
    }

    /** Returns {@link #goIndented} in chunks, each of which reads its elements of the outermost lists only on request. */
    public static Iterator<String> goIndentedChunks(Object value) {
        return new GoChunks(value, true);
    }

    /**
     * Converts a value to the maps and scalars that its JSON has. Lists stay as they are, and are not iterated.
     *
     * @param withOmitted whether to include the lists that are omitted because they are empty
     */
    public static Object outline(Object value, boolean withOmitted) {
        return Json.MAPPER.readValue(outlineTokens(value, withOmitted), Object.class);
    }

    private static JsonParser outlineTokens(Object value, boolean withOmitted) {
        return Json.MAPPER
                .writer()
                .withAttribute(Lists.class, withOmitted)
                .writeValueIntoBuffer(value)
                .asParser();
    }

    /** Writes collections. In an outline, whose attribute is {@code withOmitted}, it embeds them instead. */
    static class Lists extends StdSerializer<Collection<?>> {
        Lists() {
            super(Collection.class);
        }

        @Override
        public boolean isEmpty(SerializationContext provider, Collection<?> list) {
            return list.isEmpty() && !Boolean.TRUE.equals(provider.getAttribute(Lists.class));
        }

        @Override
        public void serialize(Collection<?> list, JsonGenerator out, SerializationContext provider) {
            if (provider.getAttribute(Lists.class) != null) {
                out.writeEmbeddedObject(list);
                return;
            }
            out.writeStartArray();
            for (Object element : list) {
                provider.writeValue(out, element);
            }
            out.writeEndArray();
        }
    }

    /** A serializer for {@code @JsonSerialize} that writes an empty list as {@code null}, as Go writes a nil slice. */
    public static final class NullIfEmpty extends Lists {
        @Override
        public void serialize(Collection<?> list, JsonGenerator out, SerializationContext provider) {
            if (list.isEmpty()) {
                out.writeNull();
            } else {
                super.serialize(list, out, provider);
            }
        }
    }

    /** Copies an outline's tokens, and fills in its lists one element at a time. Not thread-safe. */
    private static final class GoChunks extends AbstractIterator<String> {
        private final StringWriter text = new StringWriter();
        private final GoEscapes escapes = new GoEscapes();
        private final JsonParser outline;
        private final JsonGenerator out;
        private @Nullable Iterator<?> elements;

        GoChunks(Object value, boolean isIndented) {
            outline = outlineTokens(value, false);
            ObjectWriter writer = Json.MAPPER.writer().with(escapes);
            if (isIndented) {
                DefaultIndenter indenter = new DefaultIndenter("    ", "\n");
                writer = writer.with(new DefaultPrettyPrinter(Separators.createDefaultInstance()
                                .withObjectNameValueSpacing(Separators.Spacing.AFTER)
                                .withObjectEmptySeparator("")
                                .withArrayEmptySeparator(""))
                        .withObjectIndenter(indenter)
                        .withArrayIndenter(indenter));
            }
            out = writer.createGenerator(text);
        }

        @Override
        protected @Nullable String computeNext() {
            text.getBuffer().setLength(0);
            boolean hasMore = true;
            while (hasMore && text.getBuffer().length() + out.streamWriteOutputBuffered() < CHUNK_LENGTH) {
                hasMore = step();
            }
            out.flush();
            return text.getBuffer().isEmpty() ? endOfData() : escapes.replaceSurrogates(text.toString());
        }

        private boolean step() {
            if (elements != null && elements.hasNext()) {
                out.writePOJO(elements.next());
            } else if (elements != null) {
                out.writeEndArray();
                elements = null;
            } else {
                JsonToken token = outline.nextToken();
                if (token == null) {
                    return false;
                } else if (token == JsonToken.VALUE_EMBEDDED_OBJECT) {
                    out.writeStartArray();
                    elements = ((Collection<?>) outline.getEmbeddedObject()).iterator();
                } else {
                    out.copyCurrentEventExact(outline);
                }
            }
            return true;
        }
    }

    /**
     * Go escapes the characters that are special in HTML, and JavaScript's line separators. It has no short escape for
     * backspace and form feed. It replaces unpaired surrogates, which UTF-8 cannot encode.
     */
    @SuppressWarnings("serial")
    private static final class GoEscapes extends CharacterEscapes {
        private static final Pattern UNPAIRED = Pattern.compile("\\p{Cs}");
        private boolean hasSurrogates;

        @Override
        public int[] getEscapeCodesForAscii() {
            int[] codes = standardAsciiEscapesForJSON();
            for (int c = 0; c < codes.length; c++) {
                codes[c] = codes[c] == ESCAPE_STANDARD || "<>&\b\f".indexOf(c) >= 0 ? ESCAPE_CUSTOM : codes[c];
            }
            return codes;
        }

        @Override
        public @Nullable SerializableString getEscapeSequence(int c) {
            hasSurrogates |= Character.isSurrogate((char) c);
            boolean isEscaped = c < 0x80 || c == 0x2028 || c == 0x2029;
            return isEscaped ? new SerializedString("\\u" + HexFormat.of().toHexDigits((char) c)) : null;
        }

        String replaceSurrogates(String json) {
            return hasSurrogates ? UNPAIRED.matcher(json).replaceAll("\\\\ufffd") : json;
        }
    }
}
