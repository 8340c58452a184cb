package io.fastdp.base.json;

import static tools.jackson.databind.PropertyNamingStrategies.UPPER_CAMEL_CASE;

import com.google.common.net.InetAddresses;
import com.google.common.primitives.Primitives;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.net.InetAddress;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonSerializable;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.std.StdDeserializer;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;

/**
 * Names and orders the members of a {@link JsonRecord}, and binds all other types to the text that {@code toString}
 * returns. To be read, such a type is an enum, an {@code InetAddress} or an {@code Instant}, or has a static method
 * {@code parse(String)}.
 */
@SuppressWarnings("serial")
final class RecordIntrospector extends JacksonAnnotationIntrospector {
    private static final List<Class<?>> NOT_TEXT = List.of(
            JsonRecord.class,
            JsonField.class,
            JacksonSerializable.class,
            String.class,
            Number.class,
            Boolean.class,
            Collection.class,
            Map.class,
            Optional.class);

    @Override
    public @Nullable Object findNamingStrategy(MapperConfig<?> config, AnnotatedClass type) {
        return JsonRecord.Capitalized.class.isAssignableFrom(type.getRawType()) ? UPPER_CAMEL_CASE : null;
    }

    @Override
    public String @Nullable [] findSerializationPropertyOrder(MapperConfig<?> config, AnnotatedClass type) {
        RecordComponent[] all = type.getRawType().getRecordComponents();
        return all == null ? null : Stream.of(all).map(RecordComponent::getName).toArray(String[]::new);
    }

    @Override
    public Object findSerializer(MapperConfig<?> config, Annotated target) {
        return isText(target) ? new Writer(false) : super.findSerializer(config, target);
    }

    @Override
    public Object findDeserializer(MapperConfig<?> config, Annotated target) {
        return isText(target)
                ? new CheckedDeserializer(new Reader(target.getRawType(), null))
                : super.findDeserializer(config, target);
    }

    private static boolean isText(Annotated target) {
        return target instanceof AnnotatedClass
                && target.getRawType() != Object.class
                && NOT_TEXT.stream().noneMatch(other -> other.isAssignableFrom(Primitives.wrap(target.getRawType())));
    }

    private static @Nullable JsonCode codeOf(@Nullable BeanProperty property) {
        return property == null ? null : property.getAnnotation(JsonCode.class);
    }

    /** A required {@link JsonCode} that this version does not know. */
    static final class UnknownCode extends MismatchedInputException {
        UnknownCode(JsonParser parser, Class<?> type) {
            super(parser, "unknown code", type);
        }
    }

    private static final class Writer extends ValueSerializer<Object> {
        private final boolean isCode;

        Writer(boolean isCode) {
            this.isCode = isCode;
        }

        @Override
        public ValueSerializer<?> createContextual(SerializationContext provider, @Nullable BeanProperty property) {
            return new Writer(codeOf(property) != null);
        }

        @Override
        public void serialize(Object value, JsonGenerator out, SerializationContext provider) {
            if (isCode) {
                out.writeString(((Enum<?>) value).name().toLowerCase(Locale.ROOT));
            } else {
                out.writeString(value instanceof InetAddress ip ? InetAddresses.toAddrString(ip) : value.toString());
            }
        }
    }

    private static final class Reader extends StdDeserializer<Object> {
        private final @Nullable BeanProperty property;

        Reader(Class<?> type, @Nullable BeanProperty property) {
            super(type);
            this.property = property;
        }

        @Override
        public ValueDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property) {
            return new Reader(_valueClass, property);
        }

        @Override
        public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) {
            if (!parser.hasToken(JsonToken.VALUE_STRING)) {
                return context.handleUnexpectedToken(String.class, parser);
            }
            String text = parser.getString();
            JsonCode code = codeOf(property);
            if (property != null && code != null) {
                Optional<?> known = Stream.of(text, code.ifUnknown())
                        .flatMap(name -> Stream.of(_valueClass.getEnumConstants())
                                .filter(each -> ((Enum<?>) each).name().equalsIgnoreCase(name)))
                        .findFirst();
                if (known.isEmpty() && !property.getType().isReferenceType()) {
                    throw new UnknownCode(parser, _valueClass);
                }
                return known.orElse(null);
            }
            try {
                return parse(text);
            } catch (IllegalArgumentException | ClassCastException | DateTimeException e) {
                throw context.weirdStringException(text, _valueClass, e.getMessage());
            } catch (ReflectiveOperationException e) {
                throw context.instantiationException(_valueClass, e.getCause() == null ? e : e.getCause());
            }
        }

        private Object parse(String text) throws ReflectiveOperationException {
            if (_valueClass.isEnum()) {
                return Stream.of(_valueClass.getEnumConstants())
                        .filter(each -> each.toString().equals(text))
                        .findFirst()
                        .orElseThrow(IllegalArgumentException::new);
            } else if (InetAddress.class.isAssignableFrom(_valueClass)) {
                // Jackson's own deserializer would look up host names.
                return _valueClass.cast(InetAddresses.forString(text));
            } else if (_valueClass == Instant.class) {
                return Instant.parse(text);
            }
            Method parse = _valueClass.getDeclaredMethod("parse", String.class);
            parse.setAccessible(true);
            return parse.invoke(null, text);
        }
    }
}
