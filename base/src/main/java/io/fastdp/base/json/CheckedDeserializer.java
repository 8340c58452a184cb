package io.fastdp.base.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapType;
import com.fasterxml.jackson.databind.type.ReferenceType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.NameTransformer;
import com.google.common.primitives.Primitives;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.net.InetAddress;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Wraps each of Jackson's deserializers, so that no record is built with a {@code null} or a mutable collection. It
 * applies the rules of {@link JsonRecord} and {@link JsonField#asLenient} to missing and invalid values.
 */
@SuppressWarnings("serial")
final class CheckedDeserializer extends DelegatingDeserializer {
    private static final Map<Class<?>, Object> IF_MISSING = Map.of(
            Optional.class,
            Optional.empty(),
            List.class,
            List.of(),
            Set.class,
            Set.of(),
            Map.class,
            Map.of(),
            JsonField.class,
            JsonField.root(Json.NULL));
    private static final Map<Class<?>, Object> ZERO =
            Map.of(String.class, "", boolean.class, false, int.class, 0, long.class, 0L, double.class, 0.0);

    private static final Map<Class<?>, String> EXPECTED = Map.of(
            Boolean.class,
            "true or false",
            Integer.class,
            "an integer",
            Long.class,
            "an integer",
            Double.class,
            "a number",
            Collection.class,
            "a list",
            Map.class,
            "an object",
            JsonRecord.class,
            "an object",
            InetAddress.class,
            "an IP address",
            Instant.class,
            "a time");

    private final JavaType type;
    private final @Nullable BeanProperty property;

    private final boolean isLenientMember;

    /** {@link #createContextual} supplies the type and the component. */
    CheckedDeserializer(JsonDeserializer<?> wrapped) {
        this(wrapped, TypeFactory.unknownType(), null);
    }

    private CheckedDeserializer(JsonDeserializer<?> wrapped, JavaType type, @Nullable BeanProperty property) {
        super(wrapped);
        this.type = type;
        this.property = property;
        this.isLenientMember = has(JsonLenient.class);
    }

    /** Describes the type that a value should have had; empty if a constructor or factory rejected it. */
    static Optional<String> expected(JsonMappingException e) {
        if (!(e instanceof MismatchedInputException mismatch) || mismatch.getTargetType() == null) {
            return Optional.empty();
        }
        Class<?> type = Primitives.wrap(mismatch.getTargetType());
        return Optional.of(EXPECTED.keySet().stream()
                .filter(each -> each.isAssignableFrom(type))
                .findFirst()
                .map(EXPECTED::get)
                .orElseGet(() -> type.isEnum() ? "one of " + List.of(type.getEnumConstants()) : "text"));
    }

    static String cause(JsonMappingException e) {
        Throwable cause = e.getCause() == null ? e : e.getCause();
        return "is invalid: "
                + (cause instanceof JsonProcessingException json ? json.getOriginalMessage() : cause.getMessage());
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> wrapped) {
        return new CheckedDeserializer(wrapped, type, property);
    }

    @Override
    public JsonDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property)
            throws JsonMappingException {
        JavaType declared = context.getContextualType();
        return new CheckedDeserializer(
                context.handleSecondaryContextualization(_delegatee, property, declared), declared, property);
    }

    /** Records ignore unknown members, so an unwrapped one can read the whole enclosing object. */
    @Override
    public JsonDeserializer<Object> unwrappingDeserializer(NameTransformer names) {
        return new CheckedDeserializer(_delegatee, type, property);
    }

    @Override
    public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
        if (type.isReferenceType() && has(JsonUnwrapped.class)) {
            JsonNode object = context.readTree(parser);
            boolean isPresent =
                    context.findRootValueDeserializer(type.getReferencedType()).getKnownPropertyNames().stream()
                            .anyMatch(name -> object.hasNonNull(name.toString()));
            return isPresent ? read(object, context) : Optional.empty();
        }
        return read(parser, context);
    }

    private @Nullable Object read(JsonNode value, DeserializationContext context) throws IOException {
        JsonParser parser = value.traverse();
        parser.nextToken();
        return read(parser, context);
    }

    @SuppressWarnings("ReferenceEquality") // A parser has one context for each open level.
    private @Nullable Object read(JsonParser parser, DeserializationContext context) throws IOException {
        JsonToken first = parser.currentToken();
        JsonStreamContext outer =
                first.isStructStart() ? parser.getParsingContext().getParent() : parser.getParsingContext();
        boolean startsLeniency = isLenientMember && context.getAttribute(JsonLenient.class) == null;
        if (startsLeniency) {
            context.setAttribute(JsonLenient.class, true);
        }
        try {
            return immutable(_delegatee.deserialize(parser, context));
        } catch (JsonProcessingException e) {
            boolean isUnknown = e instanceof RecordIntrospector.UnknownCode code
                    && code.getPath().size() == 1
                    && outer.inArray();
            boolean isReplaceable =
                    !isMember() || empty(context) != null || (isRecord() && first != JsonToken.START_OBJECT);
            if (!isUnknown && !(isLenient(context) && isReplaceable)) {
                throw e;
            }
            while (parser.getParsingContext() != outer && parser.nextToken() != null) {
                parser.skipChildren();
            }
            return isUnknown ? Json.NULL : isMember() ? getNullValue(context) : null;
        } finally {
            if (startsLeniency) {
                context.setAttribute(JsonLenient.class, null);
            }
        }
    }

    @Override
    public @Nullable Object getAbsentValue(DeserializationContext context) throws JsonMappingException {
        return getNullValue(context);
    }

    /** Returns {@code null} for an element that its container is to drop. */
    @Override
    public @Nullable Object getNullValue(DeserializationContext context) throws JsonMappingException {
        if (isLenient(context) && !isMember()) {
            return IF_MISSING.get(type.getRawClass());
        } else if (isLenient(context) && isRecord()) {
            try {
                return read(context.getNodeFactory().objectNode(), context);
            } catch (IOException e) {
                throw e instanceof JsonMappingException known ? known : JsonMappingException.fromUnexpectedIOE(e);
            }
        }
        Object empty = empty(context);
        if (empty == null) {
            throw MismatchedInputException.from(context.getParser(), type, "missing");
        }
        return empty;
    }

    private @Nullable Object empty(DeserializationContext context) {
        boolean mayBeZero = isLenient(context) || has(JsonInclude.class);
        return IF_MISSING.getOrDefault(type.getRawClass(), mayBeZero ? ZERO.get(type.getRawClass()) : null);
    }

    private static @Nullable Object immutable(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            map.values().removeIf(Objects::isNull);
            return Collections.unmodifiableMap(map);
        } else if (value instanceof Collection<?> elements) {
            elements.removeIf(each -> each == null || Json.NULL.equals(each));
            return value instanceof Set<?> set ? Collections.unmodifiableSet(set) : List.copyOf(elements);
        }
        return value;
    }

    private boolean isLenient(DeserializationContext context) {
        return isLenientMember || context.getAttribute(JsonLenient.class) != null;
    }

    /** Whether this reads a whole component or the root, and not the content of a collection, map or optional. */
    private boolean isMember() {
        return property == null || property.getType().equals(type);
    }

    private boolean isRecord() {
        return type.isTypeOrSubTypeOf(JsonRecord.class);
    }

    private boolean has(Class<? extends Annotation> annotation) {
        return property != null && isMember() && property.getAnnotation(annotation) != null;
    }

    static final class Installer extends BeanDeserializerModifier {
        @Override
        public JsonDeserializer<?> modifyDeserializer(
                DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> found) {
            return bean.getType().isJavaLangObject() ? found : new CheckedDeserializer(found);
        }

        @Override
        public JsonDeserializer<?> modifyReferenceDeserializer(
                DeserializationConfig config, ReferenceType type, BeanDescription bean, JsonDeserializer<?> found) {
            return modifyDeserializer(config, bean, found);
        }

        @Override
        public JsonDeserializer<?> modifyCollectionDeserializer(
                DeserializationConfig config, CollectionType type, BeanDescription bean, JsonDeserializer<?> found) {
            return modifyDeserializer(config, bean, found);
        }

        @Override
        public JsonDeserializer<?> modifyMapDeserializer(
                DeserializationConfig config, MapType type, BeanDescription bean, JsonDeserializer<?> found) {
            return modifyDeserializer(config, bean, found);
        }
    }
}
