package io.fastdp.kubernetes.objects;

import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonSyntaxException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Builds the maps and lists of {@link Json} from a parser's tokens, one at a time, so it also works with a non-blocking
 * parser. Unwanted fields are skipped and take no memory. Not thread-safe.
 */
public final class JsonTreeBuilder {
    public static final JsonFactory FACTORY =
            JsonFactory.builder().streamReadConstraints(Json.LIMITS).build();

    /** The usual number of wanted fields of an object. */
    private static final int INITIAL_CAPACITY = 4;

    private final JsonFieldFilter wanted;
    private final Deque<Level> open = new ArrayDeque<>();
    private Map<String, Object> object = Map.of();
    private String field = "";
    /** The wanted parts of the current field's value; null if it is not wanted. */
    private @Nullable JsonFieldFilter below;
    /** The nesting depth inside a skipped value. */
    private int skipDepth;

    /**
     * An object or a list that is still open.
     *
     * @param container a map or a list
     */
    private record Level(Object container, JsonFieldFilter wanted) {}

    public JsonTreeBuilder(JsonFieldFilter wanted) {
        this.wanted = wanted;
    }

    /** Parses a whole object. */
    public static Map<String, Object> read(byte[] text, JsonFieldFilter wanted) throws IOException {
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text)) {
            JsonTreeBuilder built = new JsonTreeBuilder(wanted);
            do {
                parser.nextToken(); // throws at the end of the input if a container is open
            } while (!built.add(parser));
            return built.take();
        } catch (JacksonException e) {
            throw new JsonSyntaxException(e);
        }
    }

    /**
     * Consumes the parser's current token.
     *
     * @return whether the token completes the object; the next token then starts another one
     * @throws IOException if the first token does not start an object
     * @throws JacksonException if the token's text is malformed
     */
    public boolean add(JsonParser parser) throws IOException {
        JsonToken token = parser.currentToken();
        Level level = open.peek();
        if (skipDepth > 0) {
            skipDepth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
        } else if (level == null) {
            begin(token);
        } else if (token == JsonToken.PROPERTY_NAME) {
            field = parser.currentName();
            below = level.wanted().below(field);
        } else if (token.isStructEnd()) {
            open.pop();
        } else {
            value(parser, token, level);
        }
        return open.isEmpty();
    }

    private void begin(@Nullable JsonToken token) throws IOException {
        if (token != JsonToken.START_OBJECT) {
            throw new IOException("not a JSON object");
        }
        object = new LinkedHashMap<>(INITIAL_CAPACITY);
        open.push(new Level(object, wanted));
    }

    private void value(JsonParser parser, JsonToken token, Level level) {
        JsonFieldFilter tree = level.container() instanceof Map ? below : level.wanted();
        if (tree == null) {
            skipDepth = token.isStructStart() ? 1 : 0;
            return;
        }
        Object value = switch (token) {
            case START_OBJECT -> new LinkedHashMap<String, Object>(INITIAL_CAPACITY);
            case START_ARRAY -> new ArrayList<>(1);
            case VALUE_STRING -> parser.getString();
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> parser.getNumberValueExact();
            default -> Json.NULL;
        };
        put(level.container(), value);
        if (token.isStructStart()) {
            open.push(new Level(value, tree));
        }
    }

    /** The casts are safe because this class creates all containers. */
    @SuppressWarnings("unchecked")
    private void put(Object container, Object value) {
        if (container instanceof Map<?, ?> map) {
            ((Map<String, Object>) map).put(field, value);
        } else {
            ((List<Object>) container).add(value);
        }
    }

    /** Returns the object as far as it has been read, and resets the builder for the next one. */
    public Map<String, Object> take() {
        Map<String, Object> taken = object;
        object = Map.of();
        open.clear();
        skipDepth = 0;
        return taken;
    }
}
