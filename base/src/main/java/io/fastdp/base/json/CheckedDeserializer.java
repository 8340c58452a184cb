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
import com.fasterxml.jackson.databind.util.NameTransformer;
import java.io.IOException;
import java.lang.annotation.Annotation;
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

    private final JavaType type;
    private final @Nullable BeanProperty property;

    private CheckedDeserializer(JsonDeserializer<?> wrapped, JavaType type, @Nullable BeanProperty property) {
        super(wrapped);
        this.type = type;
        this.property = property;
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

    private @Nullable Object read(JsonParser parser, DeserializationContext context) throws IOException {
        JsonToken first = parser.currentToken();
        JsonStreamContext outer =
                first.isStructStart() ? parser.getParsingContext().getParent() : parser.getParsingContext();
        Object leniency = context.getAttribute(JsonLenient.class);
        context.setAttribute(JsonLenient.class, isLenient(context));
        try {
            return immutable(_delegatee.deserialize(parser, context));
        } catch (JsonProcessingException e) {
            boolean isUnknown =
                    e instanceof TextValues.UnknownCode code && code.getPath().size() == 1 && outer.inArray();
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
            context.setAttribute(JsonLenient.class, Boolean.TRUE.equals(leniency));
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
        return Boolean.TRUE.equals(context.getAttribute(JsonLenient.class))
                || has(JsonLenient.class)
                || (property != null
                        && has(JsonMember.class)
                        && property.getAnnotation(JsonMember.class).lenient());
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
            return bean.getType().isJavaLangObject() ? found : new CheckedDeserializer(found, bean.getType(), null);
        }

        @Override
        public JsonDeserializer<?> modifyEnumDeserializer(
                DeserializationConfig config, JavaType type, BeanDescription bean, JsonDeserializer<?> found) {
            return modifyDeserializer(config, bean, found);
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
