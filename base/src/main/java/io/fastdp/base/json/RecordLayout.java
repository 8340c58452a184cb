package io.fastdp.base.json;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The JSON members of a {@link JsonRecord} class, which are looked up on its first use. Immutable. */
record RecordLayout(Constructor<?> constructor, List<Member> members) {
    private static final ClassValue<RecordLayout> LAYOUTS = new ClassValue<>() {
        @Override
        protected RecordLayout computeValue(Class<?> type) {
            try {
                return inspect(type);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot inspect " + type, e);
            }
        }
    };

    /** Holds the field, because the JVM would generate a class for each accessor that is called often. */
    record Member(
            String name,
            Field field,
            boolean omitEmpty,
            boolean nullIfEmpty,
            boolean inline,
            @Nullable JsonMember options) {
        boolean is(Predicate<JsonMember> option) {
            return options != null && option.test(options);
        }

        Object valueIn(Object record) {
            try {
                return field.get(record);
            } catch (IllegalAccessException e) {
                throw new IllegalStateException("cannot read " + field, e);
            }
        }
    }

    static RecordLayout of(Class<?> type) {
        return LAYOUTS.get(type);
    }

    private static RecordLayout inspect(Class<?> type) throws ReflectiveOperationException {
        List<Member> members = new ArrayList<>();
        List<Class<?>> parameters = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            String name = component.getName();
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            JsonMember options = field.getAnnotation(JsonMember.class);
            if (options != null && !options.value().isEmpty()) {
                name = options.value();
            } else if (JsonRecord.Capitalized.class.isAssignableFrom(type)) {
                name = Character.toUpperCase(name.charAt(0)) + name.substring(1);
            }
            members.add(
                    options == null
                            ? new Member(name, field, false, false, false, null)
                            : new Member(
                                    name,
                                    field,
                                    options.omitEmpty(),
                                    options.nullIfEmpty(),
                                    options.inline(),
                                    options));
            parameters.add(field.getType());
        }
        Constructor<?> constructor = type.getDeclaredConstructor(parameters.toArray(new Class<?>[0]));
        constructor.setAccessible(true);
        return new RecordLayout(constructor, List.copyOf(members));
    }

    /** Adds a record's members to an object. Nested values are neither converted nor copied. */
    static JsonObject addMembers(Object record, JsonObject object) {
        for (Member member : of(record.getClass()).members) {
            if (member.is(JsonMember::ignored)) {
                continue;
            }
            Object value = member.valueIn(record);
            Object content = value instanceof Optional<?> optional ? optional.orElse(null) : value;
            boolean isAbsent = content == null || (content instanceof JsonField field && field.isMissing());
            if (member.nullIfEmpty && (isAbsent || isEmpty(value))) {
                object.withNull(member.name);
            } else if (member.omitEmpty && (isAbsent || isEmpty(value))) {
                object.withOmitted(member.name, content == null ? Json.NULL : content);
            } else if (content != null && member.inline) {
                addMembers(content, object);
            } else if (content instanceof Enum<?> constant && member.is(JsonMember::code)) {
                object.with(member.name, constant.name().toLowerCase(Locale.ROOT));
            } else if (content != null && !isAbsent) {
                object.with(member.name, content);
            }
        }
        return object;
    }

    private static boolean isEmpty(Object value) {
        return "".equals(value)
                || Boolean.FALSE.equals(value)
                || (value instanceof Number number && number.doubleValue() == 0)
                || (value instanceof Collection<?> collection && collection.isEmpty())
                || (value instanceof Map<?, ?> map && map.isEmpty());
    }
}
