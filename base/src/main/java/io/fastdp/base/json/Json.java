package io.fastdp.base.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.deser.jdk.UntypedObjectDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.type.LogicalType;

/**
 * The process's only mapper. It parses JSON into maps, lists, strings, booleans, numbers and {@link #NULL}. Jackson's
 * exceptions are unchecked, so each method that reads turns them into an {@link IOException}.
 */
public final class Json {
    /** JSON's {@code null}, so that parsed values contain no Java {@code null}. */
    public static final Object NULL = NullNode.getInstance();

    /** Jackson reads and writes recursively, and the agent's threads have stacks of 256 kB. */
    public static final StreamReadConstraints LIMITS =
            StreamReadConstraints.builder().maxNestingDepth(100).build();

    static final ObjectMapper MAPPER = JsonMapper.builder(JsonFactory.builder()
                    .streamReadConstraints(LIMITS)
                    // An escape can also stand for an unpaired surrogate, which UTF-8 cannot encode.
                    .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
                    .build())
            .addModule(new SimpleModule()
                    .setDeserializers(new CheckedDeserializer.Optionals())
                    .addSerializer(new JsonWriter.Lists())
                    .addAbstractTypeMapping(Set.class, LinkedHashSet.class)
                    .addDeserializer(Object.class, new Untyped())
                    .setDeserializerModifier(new CheckedDeserializer.Installer()))
            .annotationIntrospector(new RecordIntrospector())
            .changeDefaultVisibility(all -> all.with(Visibility.NONE).withFieldVisibility(Visibility.ANY))
            .changeDefaultPropertyInclusion(_ -> JsonInclude.Value.construct(Include.NON_ABSENT, Include.ALWAYS))
            .withConfigOverride(
                    JsonField.class,
                    field -> field.setIncludeAsProperty(JsonInclude.Value.construct(Include.NON_EMPTY, null)))
            .disable(SerializationFeature.WRAP_EXCEPTIONS)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS, DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS, MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
            .withCoercionConfig(
                    LogicalType.Textual,
                    text -> text.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                            .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
                            .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
            .build();

    private Json() {}

    /** Parses an object. */
    public static Map<String, Object> read(byte[] text) throws IOException {
        try (JsonParser parser = MAPPER.createParser(text)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("not a JSON object");
            }
            return JsonField.root(MAPPER.readValue(parser, Object.class)).members();
        } catch (JacksonException e) {
            throw new JsonSyntaxException(e);
        }
    }

    /** Reads a record as {@link JsonField#as} does, but without building a tree of the document. */
    public static <T extends JsonRecord> T read(byte[] text, Class<T> type) throws IOException {
        try {
            return MAPPER.readValue(text, type);
        } catch (JacksonException e) {
            String problem = CheckedDeserializer.expected(e)
                    .map(it -> "is missing or not " + it)
                    .orElse(CheckedDeserializer.cause(e));
            throw new IOException(JsonField.root(NULL).at(e).invalid(problem).getMessage(), e);
        }
    }

    /** Parses a sequence of values of any type. */
    public static List<Object> readAll(String text) throws IOException {
        List<Object> documents = new ArrayList<>();
        try (JsonParser parser = MAPPER.createParser(text)) {
            while (parser.nextToken() != null) {
                documents.add(MAPPER.readValue(parser, Object.class));
            }
        } catch (JacksonException e) {
            throw new JsonSyntaxException(e);
        }
        return documents;
    }

    /** Parses one value that a user wrote, and rejects duplicate keys and trailing text. Blank text is {@link #NULL}. */
    public static Object readStrict(String text) throws IOException {
        try (JsonParser parser = MAPPER.reader()
                .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .createParser(text.getBytes(UTF_8))) {
            Object value = parser.nextToken() == null ? NULL : MAPPER.readValue(parser, Object.class);
            if (parser.nextToken() != null) {
                throw new IOException("Trailing token '" + parser.getString() + "' found after value");
            }
            return value;
        } catch (JacksonException e) {
            throw new JsonSyntaxException(e);
        }
    }

    /** Returns an empty object. Its members are written in insertion order, and {@code putPOJO} accepts any value. */
    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    /** Serializes a value as compact UTF-8. */
    public static byte[] write(Object value) {
        return MAPPER.writeValueAsBytes(value);
    }

    /** Like {@link #write(Object)}, but never holds the whole text. The stream stays open. */
    public static void write(Object value, OutputStream out) throws IOException {
        try {
            MAPPER.writer().without(StreamWriteFeature.AUTO_CLOSE_TARGET).writeValue(out, value);
        } catch (JacksonIOException e) {
            throw e.getCause();
        }
    }

    private static final class Untyped extends UntypedObjectDeserializer {
        Untyped() {
            super((JavaType) null, null);
        }

        /** Keeps the checks of typed collections away from untyped ones. */
        @Override
        public void resolve(DeserializationContext context) {}

        @Override
        public Object deserialize(JsonParser parser, DeserializationContext context) {
            return parser.hasToken(JsonToken.VALUE_NULL) ? NULL : super.deserialize(parser, context);
        }

        @Override
        public Object getNullValue(DeserializationContext context) {
            return NULL;
        }
    }
}
