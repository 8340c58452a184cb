package io.fastdp.base.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.ser.std.StdSerializer;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import com.google.common.base.Joiner;
import com.google.common.collect.AbstractIterator;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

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
        try {
            return Json.MAPPER.readValue(outlineTokens(value, withOmitted), Object.class);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static JsonParser outlineTokens(Object value, boolean withOmitted) throws IOException {
        TokenBuffer tokens = new TokenBuffer(Json.MAPPER, false);
        Json.MAPPER.writer().withAttribute(Lists.class, withOmitted).writeValue(tokens, value);
        return tokens.asParser();
    }

    /** Writes collections. In an outline, whose attribute is {@code withOmitted}, it embeds them instead. */
    @SuppressWarnings("serial")
    static class Lists extends StdSerializer<Collection<?>> {
        Lists() {
            super(Collection.class, false);
        }

        @Override
        public boolean isEmpty(SerializerProvider provider, Collection<?> list) {
            return list.isEmpty() && !Boolean.TRUE.equals(provider.getAttribute(Lists.class));
        }

        @Override
        public void serialize(Collection<?> list, JsonGenerator out, SerializerProvider provider) throws IOException {
            if (provider.getAttribute(Lists.class) != null) {
                out.writeEmbeddedObject(list);
                return;
            }
            out.writeStartArray();
            for (Object element : list) {
                provider.defaultSerializeValue(element, out);
            }
            out.writeEndArray();
        }
    }

    /** A serializer for {@code @JsonSerialize} that writes an empty list as {@code null}, as Go writes a nil slice. */
    @SuppressWarnings("serial")
    public static final class NullIfEmpty extends Lists {
        @Override
        public void serialize(Collection<?> list, JsonGenerator out, SerializerProvider provider) throws IOException {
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
        private final SerializerProvider provider = Json.MAPPER.getSerializerProviderInstance();
        private final GoEscapes escapes = new GoEscapes();
        private final JsonParser outline;
        private final JsonGenerator out;
        private @Nullable Iterator<?> elements;

        GoChunks(Object value, boolean isIndented) {
            try {
                outline = outlineTokens(value, false);
                out = Json.MAPPER.createGenerator(text).setCharacterEscapes(escapes);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            if (isIndented) {
                DefaultIndenter indenter = new DefaultIndenter("    ", "\n");
                out.setPrettyPrinter(new DefaultPrettyPrinter(Separators.createDefaultInstance()
                                .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                                .withObjectEmptySeparator("")
                                .withArrayEmptySeparator(""))
                        .withObjectIndenter(indenter)
                        .withArrayIndenter(indenter));
            }
        }

        @Override
        protected @Nullable String computeNext() {
            text.getBuffer().setLength(0);
            try {
                boolean hasMore = true;
                while (hasMore && text.getBuffer().length() + out.getOutputBuffered() < CHUNK_LENGTH) {
                    hasMore = step();
                }
                out.flush();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return text.getBuffer().isEmpty() ? endOfData() : escapes.replaceSurrogates(text.toString());
        }

        private boolean step() throws IOException {
            if (elements != null && elements.hasNext()) {
                provider.defaultSerializeValue(elements.next(), out);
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
