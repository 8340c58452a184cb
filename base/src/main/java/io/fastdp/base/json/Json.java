package io.fastdp.base.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Parses JSON into maps, lists, strings, booleans, numbers and {@link #NULL}, which are written back without loss.
 *
 * <p>{@link JsonField} gives typed access to the result, and reads it into a {@link JsonRecord}.
 */
public final class Json {
    /** JSON's {@code null} in parsed and written values. */
    public static final Object NULL = Null.NULL;

    static final JsonFactory FACTORY = new JsonFactory();

    private static final int MAX_STRICT_DEPTH = 100;

    private Json() {}

    /** Parses an object. */
    public static Map<String, Object> read(byte[] text) throws IOException {
        return read(text, JsonFieldFilter.ALL);
    }

    /** Parses an object and keeps only the wanted fields, to save memory. */
    public static Map<String, Object> read(byte[] text, JsonFieldFilter wanted) throws IOException {
        try (JsonParser parser = FACTORY.createParser(text)) {
            JsonTreeBuilder built = new JsonTreeBuilder(wanted);
            do {
                if (parser.nextToken() == null) {
                    throw new IOException("not a JSON object");
                }
            } while (!built.add(parser));
            return built.take();
        }
    }

    /** Parses a sequence of values of any type. */
    public static List<Object> readAll(String text) throws IOException {
        List<Object> documents = new ArrayList<>();
        try (JsonParser parser = FACTORY.createParser(text)) {
            while (parser.nextToken() != null) {
                documents.add(JsonTreeBuilder.readValue(parser));
            }
        } catch (JsonProcessingException e) {
            throw new JsonSyntaxException(e);
        }
        return documents;
    }

    /**
     * Parses one value of any type that a user wrote. Blank text is {@link #NULL}.
     *
     * @throws JsonSyntaxException also for duplicate keys, trailing text, and nesting deeper than 100 levels
     */
    public static Object readStrict(String text) throws IOException {
        try (JsonParser parser = Strict.FACTORY.createParser(text)) {
            Object value = parser.nextToken() == null ? NULL : JsonTreeBuilder.readValue(parser);
            if (parser.nextToken() != null) {
                throw new JsonParseException(parser, "Trailing token '" + parser.getText() + "' found after value");
            }
            return value;
        } catch (JsonProcessingException e) {
            throw new JsonSyntaxException(e);
        }
    }

    /** Created on first use, which is not at the agent's start. */
    private static final class Strict {
        static final JsonFactory FACTORY = JsonFactory.builder()
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(MAX_STRICT_DEPTH)
                        .build())
                .build();
    }

    /** Returns a finite number as a value of a tree. A whole number is written without a fraction. */
    public static Object decimal(double value) {
        return new Numeral(BigDecimal.valueOf(value).stripTrailingZeros().toPlainString());
    }

    /** The parser only creates maps with string keys. */
    @SuppressWarnings("unchecked")
    static Map<String, Object> cast(Map<?, ?> map) {
        return (Map<String, Object>) map;
    }

    /** Serializes a value as compact UTF-8; see {@link JsonWriter}. */
    public static byte[] write(Object value) {
        return JsonWriter.utf8(value);
    }

    /** Converts the parser's current token, which must be a scalar. */
    static Object scalar(JsonParser parser) throws IOException {
        return switch (parser.currentToken()) {
            case VALUE_STRING -> parser.getText();
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            case VALUE_NULL -> Null.NULL;
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> new Numeral(parser.getText());
            default -> throw new IOException("unexpected " + parser.currentToken());
        };
    }

    /** A number in its original spelling, so that it is written back unchanged. */
    record Numeral(String text) {
        @Override
        public String toString() {
            return text;
        }
    }

    private enum Null {
        NULL;

        @Override
        public String toString() {
            return "null";
        }
    }
}
