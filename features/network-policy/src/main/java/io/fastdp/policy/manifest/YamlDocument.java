package io.fastdp.policy.manifest;

import com.google.common.primitives.Doubles;
import io.fastdp.policy.manifest.ManifestParser.Document;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.Parser;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Builds the maps, lists and scalars of one YAML document from the parser's events, as kubectl does. SnakeYAML's own
 * tree of nodes would take several times the memory of the result. Not thread-safe.
 */
final class YamlDocument {
    static final int MAX_DEPTH = 50;

    private static final Scalars SCALARS = new Scalars();
    private static final Pattern TRUE = Pattern.compile("(?i)y|yes|true|on");

    private final Parser events;
    private final int firstLine;
    private final ManifestParser manifest;
    private final Map<String, @Nullable Object> anchors = new HashMap<>();

    private YamlDocument(String text, int firstLine, ManifestParser manifest) {
        this.events = new ParserImpl(new YamlText(text), new LoaderOptions());
        this.firstLine = firstLine;
        this.manifest = manifest;
    }

    /** Returns the first document of the text, unless it is empty. Messages are those of {@link ManifestParser#read}. */
    static Optional<Document> read(String text, int firstLine, ManifestParser manifest) throws IOException {
        try {
            YamlDocument document = new YamlDocument(text, firstLine, manifest);
            document.events.getEvent();
            if (!document.events.checkEvent(Event.ID.StreamEnd)) {
                return document.first();
            }
        } catch (MarkedYAMLException e) {
            Mark mark = e.getProblemMark() == null ? e.getContextMark() : e.getProblemMark();
            throw new IOException((firstLine + (mark == null ? 0 : mark.getLine())) + ": " + reason(e), e);
        } catch (YAMLException | IllegalArgumentException | ClassCastException e) {
            // SnakeYAML throws the last two for a value that does not fit its explicit tag.
            throw new IOException(firstLine + ": " + e.getMessage(), e);
        }
        if (text.lines().anyMatch(each -> each.startsWith("%"))) {
            throw new IOException(
                    firstLine + ": kubectl accepts no YAML directive: remove the line that begins with %");
        }
        return Optional.empty();
    }

    private static String reason(MarkedYAMLException e) {
        String problem = String.valueOf(e.getProblem());
        return problem.contains("\\t") ? "a tab, which YAML does not allow for indentation: use spaces" : problem;
    }

    private Optional<Document> first() throws IOException {
        events.getEvent();
        int line = lineOf(events.peekEvent());
        Object value = value(0);
        events.getEvent();
        if (hasMore()) {
            manifest.warn(
                    line,
                    "kubectl ignores the text after this document: check the indentation, separators and line endings");
        }
        return Optional.ofNullable(value).map(it -> new Document(line, it));
    }

    /** kubectl reads only the first document, so the rest need not be well-formed. */
    private boolean hasMore() {
        try {
            return !events.checkEvent(Event.ID.StreamEnd);
        } catch (YAMLException e) {
            return true;
        }
    }

    private int lineOf(Event event) {
        return firstLine + event.getStartMark().getLine();
    }

    private IOException invalid(Event event, String problem) {
        return new IOException(lineOf(event) + ": " + problem);
    }

    private @Nullable Object value(int depth) throws IOException {
        NodeEvent event = (NodeEvent) events.getEvent();
        if (event instanceof AliasEvent) {
            if (!anchors.containsKey(event.getAnchor())) {
                throw invalid(event, "the alias *" + event.getAnchor() + " does not follow a value with that anchor");
            }
            return anchors.get(event.getAnchor());
        }
        Object value =
                event instanceof ScalarEvent scalar ? scalar(scalar) : collection((CollectionStartEvent) event, depth);
        if (event.getAnchor() != null) {
            anchors.put(event.getAnchor(), value);
        }
        return value;
    }

    private static @Nullable Object scalar(ScalarEvent event) {
        String text = event.getValue();
        Tag tag = tagOf(event);
        if (tag.equals(Tag.STR) || tag.equals(Tag.MERGE)) {
            return text;
        } else if (tag.equals(Scalars.NUMBER)) {
            return Scalars.number(text);
        } else if (tag.equals(Tag.BOOL)) {
            return TRUE.matcher(text).matches();
        }
        return tag.equals(Tag.NULL) ? null : new Tagged().of(event, tag);
    }

    private static Tag tagOf(ScalarEvent event) {
        return event.getTag() == null || event.getTag().equals("!")
                ? SCALARS.resolve(
                        NodeId.scalar, event.getValue(), event.getImplicit().canOmitTagInPlainScalar())
                : new Tag(event.getTag());
    }

    private Object collection(CollectionStartEvent start, int depth) throws IOException {
        boolean isMapping = start.is(Event.ID.MappingStart);
        String tag = start.getTag();
        if (tag != null && !tag.equals("!") && !tag.equals((isMapping ? Tag.MAP : Tag.SEQ).getValue())) {
            throw invalid(start, "the tag " + tag + " does not fit its value");
        }
        if (depth >= MAX_DEPTH) {
            throw invalid(start, "the values are nested more than " + MAX_DEPTH + " levels deep");
        }
        Object value = isMapping ? mapping(depth + 1) : sequence(depth + 1);
        events.getEvent();
        return value;
    }

    private List<@Nullable Object> sequence(int depth) throws IOException {
        List<@Nullable Object> items = new ArrayList<>();
        while (!events.checkEvent(Event.ID.SequenceEnd)) {
            items.add(value(depth));
        }
        return items;
    }

    private Map<Object, @Nullable Object> mapping(int depth) throws IOException {
        Map<Object, @Nullable Object> fields = new LinkedHashMap<>(2);
        List<Map<?, ?>> merged = new ArrayList<>();
        while (!events.checkEvent(Event.ID.MappingEnd)) {
            Event start = events.peekEvent();
            Object key = value(depth);
            if (key == null || key instanceof Map || key instanceof List) {
                throw invalid(start, "a field has no name");
            }
            if (key.equals("<<") && start instanceof ScalarEvent it && tagOf(it).equals(Tag.MERGE)) {
                merged.addAll(toMerge(start, value(depth)));
                continue;
            }
            if (fields.containsKey(key)) {
                manifest.warn(lineOf(start), key + " is repeated, and only its last value counts");
            }
            fields.put(key, value(depth));
        }
        for (Map<?, ?> each : merged) {
            each.forEach((key, value) -> {
                if (!fields.containsKey(key)) {
                    fields.put(key, value);
                }
            });
        }
        return fields;
    }

    /** Returns the mappings of a merge key. Unlike an alias, a merge copies their fields, so those count as entries. */
    private List<Map<?, ?>> toMerge(Event key, @Nullable Object value) throws IOException {
        List<Map<?, ?>> all = new ArrayList<>();
        for (Object each : value instanceof List<?> list ? list : Collections.singleton(value)) {
            if (!(each instanceof Map<?, ?> fields)) {
                throw invalid(key, "<< needs a mapping or a list of mappings");
            }
            manifest.count(1 + fields.size(), lineOf(key));
            all.add(fields);
        }
        return all;
    }

    /** Converts a scalar with one of YAML's other standard tags, such as {@code !!int}. */
    private static final class Tagged extends SafeConstructor {
        Tagged() {
            super(new LoaderOptions());
        }

        Object of(ScalarEvent event, Tag tag) {
            return constructDocument(new ScalarNode(
                    tag, event.getValue(), event.getStartMark(), event.getEndMark(), event.getScalarStyle()));
        }
    }

    /** Types unquoted values as kubectl does: y and n are booleans, and timestamps and base 60 numbers are strings. */
    private static final class Scalars extends Resolver {
        static final Tag NUMBER = new Tag("!number");

        private static final Pattern LETTER = Pattern.compile("[yYnN]");
        private static final Pattern NUMERAL = Pattern.compile(
                "(?i)[-+]?(0x[0-9a-f_]+|0o[0-7_]+|0b[01_]+|(\\.[0-9]+|[0-9][0-9_]*(\\.[0-9_]*)?)(e[-+]?[0-9]+)?)");

        /** Returns the number, or the text if it is out of range, as a commit hash such as 123e4567 is. */
        static Object number(String text) {
            String digits = text.replace("_", "").toLowerCase(Locale.ROOT).replace("0o", "0");
            try {
                return digits.contains("0b") && !digits.contains("0x")
                        ? Long.valueOf(digits.replace("0b", ""), 2)
                        : Long.decode(digits);
            } catch (NumberFormatException e) {
                Double value = Doubles.tryParse(digits);
                return value == null || value.isInfinite() ? text : value;
            }
        }

        @Override
        protected void addImplicitResolvers() {
            addImplicitResolver(Tag.BOOL, BOOL, "yYnNtTfFoO");
            addImplicitResolver(Tag.BOOL, LETTER, "yYnN");
            addImplicitResolver(NUMBER, NUMERAL, "-+.0123456789");
            addImplicitResolver(Tag.MERGE, MERGE, "<");
            addImplicitResolver(Tag.NULL, NULL, "~nN\0");
            addImplicitResolver(Tag.NULL, EMPTY, null);
        }
    }
}
