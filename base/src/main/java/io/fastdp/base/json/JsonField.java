package io.fastdp.base.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import com.google.common.collect.Iterables;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.util.TokenBuffer;

/**
 * Strict, typed access to parsed JSON: a value together with its path from the root. Reading a missing or mistyped
 * value throws a {@link JsonFieldException} that names the path. An absent field and {@code null} both count as
 * missing. Immutable.
 *
 * <pre>{@code
 * JsonField report = JsonField.parse(body);
 * int port = report.get("Router").get("Port").intValue();
 * List<Peer> peers = report.get("Peers").list(peer -> new Peer(peer.get("Name").string()));
 * String error = report.get("Error").optional(JsonField::string).orElse("");
 * }</pre>
 */
public final class JsonField {
    /** Longer values are truncated in error messages. */
    private static final int MAX_SHOWN = 60;

    private final @Nullable JsonField parent;
    private final String name;
    private final int index;
    private final @Nullable Object value;

    private JsonField(@Nullable JsonField parent, String name, int index, @Nullable Object value) {
        this.parent = parent;
        this.name = name;
        this.index = index;
        this.value = Json.NULL.equals(value) ? null : value;
    }

    /** Wraps a value that {@link Json} has parsed. */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public static JsonField root(Object value) {
        return new JsonField(null, "", -1, value);
    }

    /** Parses a JSON object. */
    public static JsonField parse(byte[] json) throws IOException {
        return root(Json.read(json));
    }

    /** Parses a JSON object. */
    public static JsonField parse(String json) throws IOException {
        return parse(json.getBytes(UTF_8));
    }

    /** Returns a member of this object. Never throws: the member is missing if this is not an object. */
    public JsonField get(String member) {
        return new JsonField(this, member, -1, value instanceof Map<?, ?> object ? object.get(member) : null);
    }

    /** Whether this object has the member, even if its value is {@code null}. */
    public boolean has(String member) {
        return value instanceof Map<?, ?> object && object.containsKey(member);
    }

    public boolean isMissing() {
        return value == null;
    }

    public boolean isString() {
        return value instanceof String;
    }

    /** Whether this is an integer within the range of {@code int}. */
    public boolean isInt() {
        return Ints.tryParse(digits()) != null;
    }

    public boolean isList() {
        return value instanceof List<?>;
    }

    public boolean isObject() {
        return value instanceof Map<?, ?>;
    }

    /** Reads a {@link JsonRecord}, or a type that its components may have. */
    public <T> T as(Class<T> type) {
        return type.cast(bind(Json.MAPPER.readerFor(type)));
    }

    /**
     * Like {@link #as}, but a missing or invalid member reads as false, 0 or empty, and an invalid element of a
     * collection is skipped. It still throws for a required type that has no empty value, such as an enum or an address.
     */
    public <T> T asLenient(Class<T> type) {
        return type.cast(bind(Json.MAPPER.readerFor(type).withAttribute(JsonLenient.class, true)));
    }

    private Object bind(ObjectReader reader) {
        try (TokenBuffer tokens = Json.MAPPER.writeValueIntoBuffer(value())) {
            return reader.readValue(tokens);
        } catch (JacksonException e) {
            throw CheckedDeserializer.expected(e)
                    .map(at(e)::wrong)
                    .orElseGet(() -> at(e).invalid(CheckedDeserializer.cause(e)));
        }
    }

    /** Returns the field at which binding this one failed. */
    JsonField at(JacksonException failure) {
        JsonField field = this;
        for (JacksonException.Reference step : failure.getPath()) {
            field = step.getPropertyName() == null ? field.element(step.getIndex()) : field.get(step.getPropertyName());
        }
        return field;
    }

    private JsonField element(int position) {
        return new JsonField(
                this, "", position, value instanceof List<?> list ? Iterables.get(list, position, null) : null);
    }

    @JsonValue
    private Optional<Object> json() {
        return Optional.ofNullable(value);
    }

    /** Reads the objects of a list as {@link #asLenient} does. Anything but a list has none. */
    public <T> List<T> asLenientList(Class<T> type) {
        List<JsonField> elements = isList() ? list() : List.of();
        return elements.stream()
                .filter(JsonField::isObject)
                .map(each -> each.asLenient(type))
                .toList();
    }

    /** Returns a copy of this object in which a member has the given value. */
    public JsonField with(String member, Object replacement) {
        Map<String, Object> copy = new LinkedHashMap<>(members());
        copy.put(member, replacement);
        return new JsonField(parent, name, index, copy);
    }

    /** Reads an optional field: empty if it is missing, otherwise the reader's result. */
    public <T> Optional<T> optional(Function<JsonField, T> reader) {
        return value == null ? Optional.empty() : Optional.of(reader.apply(this));
    }

    public String string() {
        if (value instanceof String text) {
            return text;
        }
        throw wrong("text");
    }

    public boolean booleanValue() {
        if (value instanceof Boolean flag) {
            return flag;
        }
        throw wrong("true or false");
    }

    public int intValue() {
        long number = longValue();
        if (number != (int) number) {
            throw wrong("a 32-bit integer");
        }
        return (int) number;
    }

    public long longValue() {
        Long number = Longs.tryParse(digits());
        if (number == null) {
            throw wrong("an integer");
        }
        return number;
    }

    private String digits() {
        return value instanceof Number ? value.toString() : "";
    }

    /** Returns the elements of a required list. */
    public List<JsonField> list() {
        if (!(value instanceof List<?> list)) {
            throw wrong("a list");
        }
        return IntStream.range(0, list.size()).mapToObj(this::element).toList();
    }

    /** Reads each element of a required list. */
    public <T> List<T> list(Function<JsonField, T> reader) {
        return list().stream().map(reader).toList();
    }

    /** Returns the elements of a list that may be missing. Go programs write an empty list as {@code null}. */
    public List<JsonField> listOrEmpty() {
        return value == null ? List.of() : list();
    }

    /** Reads each element of a list that may be missing. */
    public <T> List<T> listOrEmpty(Function<JsonField, T> reader) {
        return value == null ? List.of() : list(reader);
    }

    /** Returns the member names of an object that may be missing, in document order. */
    public List<String> keys() {
        return value == null ? List.of() : List.copyOf(members().keySet());
    }

    /** Returns the untyped members of a required object. */
    @SuppressWarnings("unchecked") // the keys of JSON are strings
    public Map<String, Object> members() {
        if (value instanceof Map<?, ?> object) {
            return (Map<String, Object>) object;
        }
        throw wrong("an object");
    }

    /** Checks that this is missing, or is an object whose other members are all {@code null}. */
    public void rejectUnknown(Set<String> known) {
        for (String key : keys()) {
            if (!known.contains(key) && !get(key).isMissing()) {
                throw invalid("has the field " + shown(key) + ", which this version of fastdp does not know");
            }
        }
    }

    /** Returns the untyped value, to be written again; {@link Json#NULL} if it is missing. */
    public Object value() {
        return value == null ? Json.NULL : value;
    }

    /** Returns an exception that shows the value and what was expected, such as {@code "a port"}. */
    public JsonFieldException wrong(String expected) {
        return invalid("is " + shown(value) + ", not " + expected);
    }

    /** Returns an exception for this field; the problem is the rest of a sentence that starts with the path. */
    public JsonFieldException invalid(String problem) {
        return new JsonFieldException(path(), problem);
    }

    private static String shown(@Nullable Object value) {
        if (value == null) {
            return "missing";
        }
        String text = value instanceof String ? "\"" + value + "\"" : value.toString();
        return text.length() > MAX_SHOWN ? text.substring(0, MAX_SHOWN) + "…" : text;
    }

    /** Returns the path from the root, such as {@code spec.ingress[0].from}. */
    public String path() {
        if (parent == null) {
            return "";
        }
        String before = parent.path();
        if (index >= 0) {
            return before + "[" + index + "]";
        }
        return before.isEmpty() ? name : before + "." + name;
    }
}
