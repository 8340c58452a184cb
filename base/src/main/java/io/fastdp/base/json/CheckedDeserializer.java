package io.fastdp.base.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.common.primitives.Primitives;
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
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.ext.jdk8.Jdk8OptionalDeserializer;
import tools.jackson.databind.jsontype.TypeDeserializer;
import tools.jackson.databind.module.SimpleDeserializers;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;
import tools.jackson.databind.type.ReferenceType;
import tools.jackson.databind.type.TypeFactory;
import tools.jackson.databind.util.NameTransformer;

/**
 * Wraps each of Jackson's deserializers, so that no record is built with a {@code null} or a mutable collection. It
 * applies the rules of {@link JsonRecord} and {@link JsonField#asLenient} to missing and invalid values.
 */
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
    CheckedDeserializer(ValueDeserializer<?> wrapped) {
        this(wrapped, TypeFactory.unknownType(), null);
    }

    private CheckedDeserializer(ValueDeserializer<?> wrapped, JavaType type, @Nullable BeanProperty property) {
        super(wrapped);
        this.type = type;
        this.property = property;
        this.isLenientMember = has(JsonLenient.class);
    }

    /** Describes the type that a value should have had; empty if a constructor or factory rejected it. */
    static Optional<String> expected(JacksonException e) {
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

    static String cause(JacksonException e) {
        Throwable cause = e.getCause() == null ? e : e.getCause();
        return "is invalid: "
                + (cause instanceof JacksonException json ? json.getOriginalMessage() : cause.getMessage());
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> wrapped) {
        return new CheckedDeserializer(wrapped, type, property);
    }

    @Override
    public ValueDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property) {
        JavaType declared = context.getContextualType();
        return new CheckedDeserializer(
                context.handleSecondaryContextualization(_delegatee, property, declared), declared, property);
    }

    /** Records ignore unknown members, so an unwrapped one can read the whole enclosing object. */
    @Override
    public ValueDeserializer<Object> unwrappingDeserializer(DeserializationContext context, NameTransformer names) {
        return new CheckedDeserializer(_delegatee, type, property);
    }

    @Override
    public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) {
        if (type.isReferenceType() && has(JsonUnwrapped.class)) {
            JsonNode object = context.readTree(parser);
            boolean isPresent =
                    context.findRootValueDeserializer(type.getReferencedType()).getKnownPropertyNames().stream()
                            .anyMatch(name -> object.hasNonNull(name.toString()));
            return isPresent ? read(object, context) : Optional.empty();
        }
        return read(parser, context);
    }

    private @Nullable Object read(JsonNode value, DeserializationContext context) {
        JsonParser parser = value.traverse(context);
        parser.nextToken();
        return read(parser, context);
    }

    @SuppressWarnings("ReferenceEquality") // A parser has one context for each open level.
    private @Nullable Object read(JsonParser parser, DeserializationContext context) {
        JsonToken first = parser.currentToken();
        TokenStreamContext outer =
                first.isStructStart() ? parser.streamReadContext().getParent() : parser.streamReadContext();
        boolean startsLeniency = isLenientMember && context.getAttribute(JsonLenient.class) == null;
        if (startsLeniency) {
            context.setAttribute(JsonLenient.class, true);
        }
        try {
            return immutable(_delegatee.deserialize(parser, context));
        } catch (JacksonException e) {
            boolean isUnknown = e instanceof RecordIntrospector.UnknownCode code
                    && code.getPath().size() == 1
                    && outer.inArray();
            boolean isReplaceable =
                    !isMember() || empty(context) != null || (isRecord() && first != JsonToken.START_OBJECT);
            if (!isUnknown && !(isLenient(context) && isReplaceable)) {
                throw e;
            }
            while (parser.streamReadContext() != outer && parser.nextToken() != null) {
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
    public @Nullable Object getAbsentValue(DeserializationContext context) {
        return getNullValue(context);
    }

    /** Returns {@code null} for an element that its container is to drop. */
    @Override
    public @Nullable Object getNullValue(DeserializationContext context) {
        if (isLenient(context) && !isMember()) {
            return IF_MISSING.get(type.getRawClass());
        } else if (isLenient(context) && isRecord()) {
            return read(context.getNodeFactory().objectNode(), context);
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

    /** Jackson passes its deserializer for {@link Optional} to the {@link Installer} only if a module has supplied it. */
    @SuppressWarnings("serial")
    static final class Optionals extends SimpleDeserializers {
        @Override
        public ValueDeserializer<?> findReferenceDeserializer(
                ReferenceType type,
                DeserializationConfig config,
                BeanDescription.Supplier bean,
                @Nullable TypeDeserializer contentType,
                @Nullable ValueDeserializer<?> content) {
            return new Jdk8OptionalDeserializer(type, null, contentType, content);
        }
    }

    @SuppressWarnings("serial")
    static final class Installer extends ValueDeserializerModifier {
        @Override
        public ValueDeserializer<?> modifyDeserializer(
                DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> found) {
            return bean.getType().isJavaLangObject() ? found : new CheckedDeserializer(found);
        }

        @Override
        public ValueDeserializer<?> modifyReferenceDeserializer(
                DeserializationConfig config,
                ReferenceType type,
                BeanDescription.Supplier bean,
                ValueDeserializer<?> found) {
            return modifyDeserializer(config, bean, found);
        }

        @Override
        public ValueDeserializer<?> modifyCollectionDeserializer(
                DeserializationConfig config,
                CollectionType type,
                BeanDescription.Supplier bean,
                ValueDeserializer<?> found) {
            return modifyDeserializer(config, bean, found);
        }

        @Override
        public ValueDeserializer<?> modifyMapDeserializer(
                DeserializationConfig config, MapType type, BeanDescription.Supplier bean, ValueDeserializer<?> found) {
            return modifyDeserializer(config, bean, found);
        }
    }
}
