package io.fastdp.diagnostics.runtime;

import io.fastdp.base.file.IoReason;
import io.fastdp.base.text.TextDecoder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.dataformat.toml.TomlFactory;

/**
 * The values of a TOML file, the configuration format of containerd and CRI-O. Every value is kept as text, and a single
 * value is treated like an array of one. Immutable.
 */
final class TomlDocument {
    private static final int MAX_BYTES = 1 << 20;

    /** The values by their full key. A table has an empty list. */
    private final Map<List<String>, List<String>> values;

    private TomlDocument(Map<List<String>, List<String>> values) {
        this.values = values;
    }

    /** @throws IOException that names the file, if it is unreadable or not TOML */
    static TomlDocument read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(MAX_BYTES + 1);
            if (content.length > MAX_BYTES) {
                throw new IOException("it is larger than 1 MiB");
            }
            return parse(TextDecoder.decode(content));
        } catch (IOException e) {
            throw new IOException("cannot read " + file + ": " + IoReason.of(e), e);
        }
    }

    static TomlDocument parse(String text) throws IOException {
        Map<List<String>, List<String>> values = new HashMap<>();
        try (JsonParser parser = new TomlFactory().createParser(ObjectReadContext.empty(), text)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.PROPERTY_NAME || token.isScalarValue()) {
                    List<String> elements = values.computeIfAbsent(currentKey(parser), key -> new ArrayList<>());
                    if (token.isScalarValue()) {
                        elements.add(parser.getString());
                    }
                }
            }
        } catch (JacksonException e) {
            // The parser's own message can quote the file, which may hold passwords of registries.
            TokenStreamLocation at = e.getLocation();
            throw new IOException((at == null ? "it" : "line " + at.getLineNr()) + " is not valid TOML", e);
        } catch (StackOverflowError e) {
            // The parser is recursive, and does not limit its depth.
            throw new IOException("its values are nested too deeply", e);
        }
        return new TomlDocument(values);
    }

    private static List<String> currentKey(JsonParser parser) {
        List<String> key = new ArrayList<>();
        for (TokenStreamContext level = parser.streamReadContext(); level != null; level = level.getParent()) {
            if (level.inObject()) {
                key.add(0, level.currentName());
            }
        }
        return key;
    }

    /** Whether the file has this key, as a table or with a value. */
    boolean has(String... key) {
        return values.containsKey(List.of(key));
    }

    /** The elements of an array; empty if the key is missing. */
    List<String> texts(String... key) {
        return List.copyOf(values.getOrDefault(List.of(key), List.of()));
    }

    /** A single value; empty if it is missing or the empty string. */
    Optional<String> text(String... key) {
        return texts(key).stream().findFirst().filter(value -> !value.isEmpty());
    }
}
