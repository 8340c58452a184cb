package io.fastdp.base.json;

import com.google.common.base.Throwables;
import com.google.common.net.InetAddresses;
import com.google.common.primitives.Primitives;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.net.InetAddress;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Converts parsed JSON to the types that {@link JsonRecord} lists. Stateless. */
enum JsonBinder {
    STRICT,
    LENIENT;

    private static final Map<Class<?>, Object> EMPTY = Map.of(
            String.class,
            "",
            boolean.class,
            false,
            int.class,
            0,
            long.class,
            0L,
            double.class,
            0.0,
            Optional.class,
            Optional.empty(),
            List.class,
            List.of(),
            Set.class,
            Set.of(),
            Map.class,
            Map.of());

    Object read(JsonField field, Type type) {
        if (type instanceof ParameterizedType generic) {
            return container(field, generic.getRawType(), generic.getActualTypeArguments());
        }
        Class<?> target = Primitives.unwrap((Class<?>) type);
        if (target == String.class) {
            return field.string();
        } else if (target == boolean.class) {
            return field.booleanValue();
        } else if (target == int.class) {
            return field.intValue();
        } else if (target == long.class) {
            return field.longValue();
        } else if (target == double.class) {
            return field.doubleValue();
        } else if (target == JsonField.class) {
            return field;
        }
        try {
            if (JsonRecord.Custom.class.isAssignableFrom(target)) {
                return create(target, "fromJson", field);
            }
            return JsonRecord.class.isAssignableFrom(target) ? record(field, target) : fromText(field, target);
        } catch (InvocationTargetException e) {
            Throwable cause = e.getTargetException();
            Throwables.throwIfInstanceOf(cause, Error.class);
            Throwables.throwIfInstanceOf(cause, JsonFieldException.class);
            throw field.invalid("is invalid: " + cause.getMessage());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read " + target + " from JSON", e);
        }
    }

    private Object container(JsonField field, Type kind, Type[] arguments) {
        if (kind.equals(Optional.class)) {
            return field.isMissing() ? Optional.empty() : tryRead(field, arguments[0]);
        }
        if (kind.equals(Map.class)) {
            Map<Object, Object> map = new LinkedHashMap<>();
            for (String name : field.keys()) {
                tryRead(field.get(name).withValue(name), arguments[0])
                        .ifPresent(
                                key -> tryRead(field.get(name), arguments[1]).ifPresent(value -> map.put(key, value)));
            }
            return Collections.unmodifiableMap(map);
        }
        List<Object> elements = new ArrayList<>();
        for (JsonField element : field.listOrEmpty()) {
            if (!hasUnknownCode(element, arguments[0])) {
                tryRead(element, arguments[0]).ifPresent(elements::add);
            }
        }
        return kind.equals(Set.class)
                ? Collections.unmodifiableSet(new LinkedHashSet<>(elements))
                : List.copyOf(elements);
    }

    /** Returns empty for an invalid value that may be skipped. */
    private Optional<Object> tryRead(JsonField field, Type type) {
        try {
            return Optional.of(read(field, type));
        } catch (JsonFieldException e) {
            if (this == STRICT) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private Object record(JsonField field, Class<?> type) throws ReflectiveOperationException {
        if (!field.isObject()) {
            throw field.wrong("an object");
        }
        RecordLayout layout = RecordLayout.of(type);
        List<Object> values = new ArrayList<>();
        for (RecordLayout.Member member : layout.members()) {
            values.add((member.is(JsonMember::lenient) ? LENIENT : this).member(field, member));
        }
        return layout.constructor().newInstance(values.toArray());
    }

    private Object member(JsonField object, RecordLayout.Member member) {
        Type type = member.field().getGenericType();
        if (member.inline()) {
            boolean isAbsent = type instanceof ParameterizedType optional
                    && RecordLayout.of((Class<?>) optional.getActualTypeArguments()[0]).members().stream()
                            .allMatch(each -> object.get(each.name()).isMissing());
            return isAbsent ? Optional.empty() : read(object, type);
        }
        JsonField field = object.get(member.name());
        Object empty = EMPTY.get(member.field().getType());
        if (member.is(JsonMember::ignored)) {
            return Objects.requireNonNull(empty);
        } else if (member.is(JsonMember::required) && !object.has(member.name())) {
            throw field.wrong("a list");
        } else if (member.is(JsonMember::code) && field.isString()) {
            Optional<?> code = code(field, member);
            return type instanceof ParameterizedType ? code : code.orElseThrow(() -> field.wrong("a known code"));
        }
        if (empty == null) {
            return readRequired(field, member.field().getType());
        }
        boolean mayBeMissing = this == LENIENT || member.omitEmpty() || member.nullIfEmpty();
        return mayBeMissing && field.isMissing() ? empty : tryRead(field, type).orElse(empty);
    }

    private static Optional<?> code(JsonField field, RecordLayout.Member member) {
        Class<?> type = member.field().getGenericType() instanceof ParameterizedType optional
                ? (Class<?>) optional.getActualTypeArguments()[0]
                : member.field().getType();
        return Stream.of(
                        field.string(), Objects.requireNonNull(member.options()).ifUnknown())
                .flatMap(name -> Stream.of(type.getEnumConstants())
                        .filter(each -> ((Enum<?>) each).name().equalsIgnoreCase(name)))
                .findFirst();
    }

    private static boolean hasUnknownCode(JsonField object, Type type) {
        return type instanceof Class<?> target
                && JsonRecord.class.isAssignableFrom(target)
                && RecordLayout.of(target).members().stream()
                        .filter(member -> member.is(JsonMember::code)
                                && member.field().getType().isEnum())
                        .anyMatch(member -> object.get(member.name()).isString()
                                && code(object.get(member.name()), member).isEmpty());
    }

    /** Reads a value that cannot be skipped. Lenient reading takes a missing record for an object without members. */
    Object readRequired(JsonField field, Class<?> type) {
        boolean isEmpty = this == LENIENT && JsonRecord.class.isAssignableFrom(type) && !field.isObject();
        return read(isEmpty ? field.withValue(Map.of()) : field, type);
    }

    private static Object fromText(JsonField field, Class<?> type) throws ReflectiveOperationException {
        String text = field.string();
        if (type.isEnum()) {
            for (Object constant : type.getEnumConstants()) {
                if (constant.toString().equals(text)) {
                    return constant;
                }
            }
            throw field.wrong("one of " + List.of(type.getEnumConstants()));
        }
        try {
            if (InetAddress.class.isAssignableFrom(type)) {
                return type.cast(InetAddresses.forString(text));
            }
            return type == Instant.class ? Instant.parse(text) : create(type, "parse", text);
        } catch (IllegalArgumentException | ClassCastException e) {
            throw field.wrong("an IP address");
        } catch (DateTimeException e) {
            throw field.wrong("a time");
        }
    }

    private static Object create(Class<?> type, String factory, Object argument) throws ReflectiveOperationException {
        Method method = type.getDeclaredMethod(factory, argument.getClass());
        method.setAccessible(true);
        return method.invoke(null, argument);
    }
}
