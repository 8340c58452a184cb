package io.fastdp.base.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.deser.std.UntypedObjectDeserializer;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.type.LogicalType;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The process's only mapper. It parses JSON into maps, lists, strings, booleans, numbers and {@link #NULL}. */
public final class Json {
    /** JSON's {@code null}, so that parsed values contain no Java {@code null}. */
    public static final Object NULL = NullNode.getInstance();

    /** Jackson reads and writes recursively, and the agent's threads have stacks of 256 kB. */
    public static final StreamReadConstraints LIMITS =
            StreamReadConstraints.builder().maxNestingDepth(100).build();

    static final ObjectMapper MAPPER = JsonMapper.builder(
                    JsonFactory.builder().streamReadConstraints(LIMITS).build())
            .addModule(new Jdk8Module())
            .addModule(new SimpleModule()
                    .addSerializer(new JsonWriter.Lists())
                    .addAbstractTypeMapping(Set.class, LinkedHashSet.class)
                    .addDeserializer(Object.class, new Untyped())
                    .setDeserializerModifier(new CheckedDeserializer.Installer()))
            .annotationIntrospector(new RecordIntrospector())
            .visibility(PropertyAccessor.ALL, Visibility.NONE)
            .visibility(PropertyAccessor.FIELD, Visibility.ANY)
            .defaultPropertyInclusion(JsonInclude.Value.construct(Include.NON_ABSENT, Include.ALWAYS))
            .withConfigOverride(
                    JsonField.class,
                    field -> field.setIncludeAsProperty(JsonInclude.Value.construct(Include.NON_EMPTY, null)))
            .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS, SerializationFeature.WRAP_EXCEPTIONS)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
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
        }
    }

    /** Reads a record as {@link JsonField#as} does, but without building a tree of the document. */
    public static <T extends JsonRecord> T read(byte[] text, Class<T> type) throws IOException {
        try {
            return MAPPER.readValue(text, type);
        } catch (JsonMappingException e) {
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
        } catch (JsonProcessingException e) {
            throw new JsonSyntaxException(e);
        }
        return documents;
    }

    /** Parses one value that a user wrote, and rejects duplicate keys and trailing text. Blank text is {@link #NULL}. */
    public static Object readStrict(String text) throws IOException {
        try (JsonParser parser = MAPPER.createParser(text.getBytes(UTF_8))) {
            parser.enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION.mappedFeature());
            Object value = parser.nextToken() == null ? NULL : MAPPER.readValue(parser, Object.class);
            if (parser.nextToken() != null) {
                throw new IOException("Trailing token '" + parser.getText() + "' found after value");
            }
            return value;
        } catch (JsonProcessingException e) {
            throw new JsonSyntaxException(e);
        }
    }

    /** Returns an empty object. Its members are written in insertion order, and {@code putPOJO} accepts any value. */
    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    /** Serializes a value as compact UTF-8. */
    public static byte[] write(Object value) {
        try {
            return MAPPER.writeValueAsBytes(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Like {@link #write(Object)}, but never holds the whole text. The stream stays open. */
    public static void write(Object value, OutputStream out) throws IOException {
        MAPPER.writer().without(StreamWriteFeature.AUTO_CLOSE_TARGET).writeValue(out, value);
    }

    @SuppressWarnings("serial")
    private static final class Untyped extends UntypedObjectDeserializer {
        Untyped() {
            super((JavaType) null, null);
        }

        /** Keeps the checks of typed collections away from untyped ones. */
        @Override
        public void resolve(DeserializationContext context) {}

        @Override
        public Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            return parser.hasToken(JsonToken.VALUE_NULL) ? NULL : super.deserialize(parser, context);
        }

        @Override
        public Object getNullValue(DeserializationContext context) {
            return NULL;
        }
    }
}
