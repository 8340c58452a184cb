package io.fastdp.policy.manifest;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.base.Suppliers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.scanner.ScannerImpl;
import org.yaml.snakeyaml.tokens.Token;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;

/** Parses a Kubernetes manifest in YAML or JSON into its documents, as kubectl does. Not thread-safe. */
final class ManifestParser {
    /** The limit on a manifest's fields and list items. It bounds the time and the memory that parsing takes. */
    private static final int MAX_ENTRIES = 1_000_000;

    private static final Supplier<ObjectReader> JSON =
            Suppliers.memoize(() -> new ObjectMapper().readerFor(Object.class));
    private static final CharMatcher VISIBLE = CharMatcher.inRange('!', '~');
    private static final Pattern SEPARATOR = Pattern.compile("(?s)---\\s*(#.*)?");
    private static final Pattern AFTER_INDENTATION = Pattern.compile("[^-\\s].*");

    private final Consumer<String> warnings;
    private int entries;

    private ManifestParser(Consumer<String> warnings) {
        this.warnings = warnings;
    }

    /**
     * One document of a manifest.
     *
     * @param line the line where it begins, counted from 1
     * @param value maps, lists and scalars
     */
    record Document(int line, Object value) {}

    /**
     * Like kubectl, splits the text at lines that begin with three dashes, and parses each part on its own.
     *
     * @param warnings receives a message for each part of the text that kubectl drops silently
     * @throws IOException if the text is malformed; like a warning, the message starts with the line number, as in {@code "3: …"}
     */
    static List<Document> read(String text, Consumer<String> warnings) throws IOException {
        ManifestParser parser = new ManifestParser(warnings);
        parser.countEntries(text);
        List<Document> documents = new ArrayList<>();
        StringBuilder part = new StringBuilder();
        int first = 1;
        int number = 0;
        for (String line : Splitter.on('\n').split(text)) {
            number++;
            boolean isSeparator = line.startsWith("---");
            if (isSeparator && !SEPARATOR.matcher(line).matches()) {
                throw new IOException(number + ": only a comment may follow the separator ---");
            }
            if (isSeparator && !part.isEmpty()) {
                documents.addAll(parser.part(part.toString(), first));
                part.setLength(0);
                first = number + 1;
            } else {
                part.append(line).append('\n');
            }
        }
        documents.addAll(parser.part(part.toString(), first));
        return documents;
    }

    /** Counts the characters that can begin an entry, also inside strings, which takes a fraction of the time of parsing. */
    private void countEntries(String text) throws IOException {
        int line = 1;
        for (int i = 0; i < text.length(); i++) {
            switch (text.charAt(i)) {
                case ',', '[', '{' -> count(1, line);
                case ':', '-', '?' -> count(i + 1 < text.length() && VISIBLE.matches(text.charAt(i + 1)) ? 0 : 1, line);
                case '\n' -> line++;
                default -> {}
            }
        }
    }

    void count(int moreEntries, int line) throws IOException {
        entries += moreEntries;
        if (entries > MAX_ENTRIES) {
            throw new IOException(line + ": the file has more than " + MAX_ENTRIES
                    + " fields and list items: check its policies in several parts");
        }
    }

    void warn(int line, String text) {
        warnings.accept(line + ": " + text);
    }

    /** A part that begins with a brace is JSON, or else YAML in flow style. */
    private List<Document> part(String text, int firstLine) throws IOException {
        if (!text.stripLeading().startsWith("{")) {
            return yaml(text, firstLine);
        }
        try {
            return json(text, firstLine);
        } catch (JacksonException e) {
            return yaml(text, firstLine);
        }
    }

    /** YAML allows tabs except in the indentation of blocks, but SnakeYAML refuses some. No value that is evaluated may contain one. */
    private static String withoutInnerTabs(String text) {
        if (text.indexOf('\t') < 0) {
            return text;
        }
        return AFTER_INDENTATION
                .matcher(withoutTabsInBrackets(text))
                .replaceAll(match -> Matcher.quoteReplacement(match.group().replace('\t', ' ')));
    }

    private static String withoutTabsInBrackets(String text) {
        char[] result = text.toCharArray();
        ScannerImpl scanner = new ScannerImpl(new YamlText(text.replace('\t', ' ')), new LoaderOptions());
        int depth = 0;
        int position = 0;
        try {
            while (depth <= YamlDocument.MAX_DEPTH && !scanner.checkToken(Token.ID.StreamEnd)) {
                Token token = scanner.getToken();
                for (; position < token.getEndMark().getIndex(); position++) {
                    if (depth > 0 && result[position] == '\t') {
                        result[position] = ' ';
                    }
                }
                depth += switch (token.getTokenId()) {
                    case FlowMappingStart, FlowSequenceStart -> 1;
                    case FlowMappingEnd, FlowSequenceEnd -> -1;
                    default -> 0;
                };
            }
        } catch (YAMLException | NumberFormatException e) {
            // The parser reports the error with its line.
        }
        return new String(result);
    }

    private static List<Document> json(String text, int firstLine) {
        List<Document> documents = new ArrayList<>();
        try (MappingIterator<Object> values = JSON.get().readValues(text)) {
            while (values.hasNextValue()) {
                int line = firstLine - 1 + values.currentLocation().getLineNr();
                documents.add(new Document(line, values.nextValue()));
            }
        }
        return documents;
    }

    private List<Document> yaml(String text, int firstLine) throws IOException {
        int line = firstLine;
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            if (!StreamReader.isPrintable(each) && !Character.isSurrogate(each)) {
                throw new IOException(line + ": a control character, U+" + String.format("%04X", (int) each));
            }
            line += each == '\n' ? 1 : 0;
        }
        return YamlDocument.read(withoutInnerTabs(text), firstLine, this).stream()
                .toList();
    }
}
