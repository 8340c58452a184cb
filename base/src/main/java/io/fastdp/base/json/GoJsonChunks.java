package io.fastdp.base.json;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * Serializes a value exactly as Go's {@code encoding/json} does, in chunks of about 16 kB. A member is read only when
 * its chunk is requested. The report of 500 nodes has two million members, so the common case copies whole strings. Not
 * thread-safe.
 */
final class GoJsonChunks implements Iterator<String> {
    private static final String INDENT = "    ";
    private static final int CHUNK_LENGTH = 16 << 10;
    private static final int MAX_NAMES = 256;
    private static final int LINE_SEPARATOR = 0x2028;
    private static final int PARAGRAPH_SEPARATOR = 0x2029;

    /** An object or array that is not closed yet. */
    private static final class Container {
        final Iterator<?> members;
        final boolean isObject;

        /** The line break and indentation before each member; empty in compact JSON. */
        final String newLine;

        boolean isEmpty = true;

        Container(Iterator<?> members, boolean isObject, String newLine) {
            this.members = members;
            this.isObject = isObject;
            this.newLine = newLine;
        }
    }

    private final boolean indented;
    private final StringBuilder chunk = new StringBuilder();

    /** The quoted names of members, each with its colon. Most objects of a long list have the same names. */
    private final Map<String, String> names = new HashMap<>();

    /** Innermost first. */
    private final Deque<Container> open = new ArrayDeque<>();

    GoJsonChunks(Object value, boolean indented) {
        this.indented = indented;
        begin(value);
    }

    @Override
    public boolean hasNext() {
        return !open.isEmpty() || !chunk.isEmpty();
    }

    @Override
    public String next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        while (!open.isEmpty() && chunk.length() < CHUNK_LENGTH) {
            step(open.getFirst());
        }
        String text = chunk.toString();
        chunk.setLength(0);
        return text;
    }

    /** Writes the next member of the innermost container, or closes that container. */
    private void step(Container container) {
        if (!container.members.hasNext()) {
            open.pop();
            chunk.append(container.isEmpty ? "" : newLine()).append(container.isObject ? '}' : ']');
            return;
        }
        if (!container.isEmpty) {
            chunk.append(',');
        }
        container.isEmpty = false;
        chunk.append(container.newLine);
        Object member = container.members.next();
        if (container.isObject && member instanceof Map.Entry<?, ?> entry) {
            name(
                    entry.getKey() instanceof String key
                            ? key
                            : JsonWriter.convert(entry.getKey()).toString());
            member = entry.getValue();
        }
        begin(member);
    }

    private void name(String name) {
        String known = names.get(name);
        if (known != null) {
            chunk.append(known);
            return;
        }
        int start = chunk.length();
        quote(name);
        chunk.append(indented ? ": " : ":");
        if (names.size() < MAX_NAMES) {
            names.put(name, chunk.substring(start));
        }
    }

    private String newLine() {
        if (!open.isEmpty()) {
            return open.getFirst().newLine;
        }
        return indented ? "\n" : "";
    }

    /** Writes a scalar, or opens a container. */
    private void begin(@Nullable Object value) {
        if (value instanceof String text) {
            quote(text);
        } else if (value instanceof Boolean || value instanceof Number || value instanceof Json.Numeral) {
            chunk.append(value);
        } else if (value instanceof JsonObject object) {
            open(object.entries().entrySet().iterator(), true);
        } else if (value instanceof Map<?, ?> map) {
            open(map.entrySet().iterator(), true);
        } else if (value instanceof Collection<?> list) {
            open(list.iterator(), false);
        } else if (value == null || Json.NULL.equals(value)) {
            chunk.append("null");
        } else {
            begin(JsonWriter.convert(value));
        }
    }

    private void open(Iterator<?> members, boolean isObject) {
        chunk.append(isObject ? '{' : '[');
        open.push(new Container(members, isObject, indented ? newLine().concat(INDENT) : ""));
    }

    private void quote(String text) {
        chunk.append('"');
        if (isPlain(text)) {
            chunk.append(text);
        } else {
            text.codePoints().forEach(this::escape);
        }
        chunk.append('"');
    }

    private static boolean isPlain(String text) {
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            if (each < ' ' || each > '~' || each == '"' || each == '\\' || each == '<' || each == '>' || each == '&') {
                return false;
            }
        }
        return true;
    }

    /**
     * Go escapes the characters that are special in HTML, and JavaScript's line separators. It has no short escape for
     * backspace and form feed. It replaces unpaired surrogates, which UTF-8 cannot encode.
     */
    private void escape(int codePoint) {
        switch (codePoint) {
            case '"', '\\' -> chunk.append('\\').append((char) codePoint);
            case '\n' -> chunk.append("\\n");
            case '\r' -> chunk.append("\\r");
            case '\t' -> chunk.append("\\t");
            case '<', '>', '&', LINE_SEPARATOR, PARAGRAPH_SEPARATOR -> escapeByNumber(codePoint);
            default -> {
                if (codePoint < ' ') {
                    escapeByNumber(codePoint);
                } else if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
                    chunk.append("\\ufffd");
                } else {
                    chunk.appendCodePoint(codePoint);
                }
            }
        }
    }

    private void escapeByNumber(int codePoint) {
        chunk.append("\\u").append(HexFormat.of().toHexDigits((char) codePoint));
    }
}
