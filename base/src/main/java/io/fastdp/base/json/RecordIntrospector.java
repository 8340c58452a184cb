package io.fastdp.base.json;

import static com.fasterxml.jackson.databind.PropertyNamingStrategies.UPPER_CAMEL_CASE;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializable;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.ContextualDeserializer;
import com.fasterxml.jackson.databind.deser.std.StdDeserializer;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.google.common.net.InetAddresses;
import com.google.common.primitives.Primitives;
import java.io.IOException;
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
            JsonSerializable.class,
            String.class,
            Number.class,
            Boolean.class,
            Collection.class,
            Map.class,
            Optional.class);

    @Override
    public @Nullable Object findNamingStrategy(AnnotatedClass type) {
        return JsonRecord.Capitalized.class.isAssignableFrom(type.getRawType()) ? UPPER_CAMEL_CASE : null;
    }

    @Override
    public String @Nullable [] findSerializationPropertyOrder(AnnotatedClass type) {
        RecordComponent[] all = type.getRawType().getRecordComponents();
        return all == null ? null : Stream.of(all).map(RecordComponent::getName).toArray(String[]::new);
    }

    @Override
    public Object findSerializer(Annotated target) {
        return isText(target) ? new Writer(false) : super.findSerializer(target);
    }

    @Override
    public Object findDeserializer(Annotated target) {
        return isText(target)
                ? new CheckedDeserializer(new Reader(target.getRawType(), null))
                : super.findDeserializer(target);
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

    private static final class Writer extends JsonSerializer<Object> implements ContextualSerializer {
        private final boolean isCode;

        Writer(boolean isCode) {
            this.isCode = isCode;
        }

        @Override
        public JsonSerializer<?> createContextual(SerializerProvider provider, @Nullable BeanProperty property) {
            return new Writer(codeOf(property) != null);
        }

        @Override
        public void serialize(Object value, JsonGenerator out, SerializerProvider provider) throws IOException {
            if (isCode) {
                out.writeString(((Enum<?>) value).name().toLowerCase(Locale.ROOT));
            } else {
                out.writeString(value instanceof InetAddress ip ? InetAddresses.toAddrString(ip) : value.toString());
            }
        }
    }

    private static final class Reader extends StdDeserializer<Object> implements ContextualDeserializer {
        private final @Nullable BeanProperty property;

        Reader(Class<?> type, @Nullable BeanProperty property) {
            super(type);
            this.property = property;
        }

        @Override
        public JsonDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property) {
            return new Reader(_valueClass, property);
        }

        @Override
        public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            if (!parser.hasToken(JsonToken.VALUE_STRING)) {
                return context.handleUnexpectedToken(String.class, parser);
            }
            String text = parser.getText();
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
