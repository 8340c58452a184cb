package io.fastdp.policy.manifest;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.Splitter;
import com.google.common.primitives.Doubles;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;
import org.yaml.snakeyaml.scanner.ScannerImpl;
import org.yaml.snakeyaml.tokens.Token;

/** Parses a Kubernetes manifest in YAML or JSON into its documents, as kubectl does. Stateless. */
final class ManifestParser {
    private static final Pattern AFTER_INDENTATION = Pattern.compile("[^-\\s].*");

    private ManifestParser() {}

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
        List<Document> documents = new ArrayList<>();
        StringBuilder part = new StringBuilder();
        int first = 1;
        int number = 0;
        for (String line : Splitter.on('\n').split(text)) {
            number++;
            boolean isSeparator = line.startsWith("---");
            if (isSeparator && !line.matches("(?s)---\\s*(#.*)?")) {
                throw new IOException(number + ": only a comment may follow the separator ---");
            }
            if (isSeparator && !part.isEmpty()) {
                documents.addAll(part(part.toString(), first, warnings));
                part.setLength(0);
                first = number + 1;
            } else {
                part.append(line).append('\n');
            }
        }
        documents.addAll(part(part.toString(), first, warnings));
        return documents;
    }

    /** A part that begins with a brace is JSON, or else YAML in flow style. */
    private static List<Document> part(String text, int firstLine, Consumer<String> warnings) throws IOException {
        if (!text.stripLeading().startsWith("{")) {
            return yaml(withoutInnerTabs(text), firstLine, warnings);
        }
        try {
            return json(text, firstLine);
        } catch (JsonProcessingException e) {
            return yaml(withoutInnerTabs(text), firstLine, warnings);
        }
    }

    /** YAML allows tabs except in the indentation of blocks, but SnakeYAML refuses some. No value that is evaluated may contain one. */
    private static String withoutInnerTabs(String text) {
        return AFTER_INDENTATION
                .matcher(withoutTabsInBrackets(text))
                .replaceAll(match -> Matcher.quoteReplacement(match.group().replace('\t', ' ')));
    }

    private static String withoutTabsInBrackets(String text) {
        if (text.indexOf('\t') < 0) {
            return text;
        }
        int[] result = text.codePoints().toArray();
        ScannerImpl scanner = new ScannerImpl(new StreamReader(text.replace('\t', ' ')), new LoaderOptions());
        int depth = 0;
        int position = 0;
        try {
            while (!scanner.checkToken(Token.ID.StreamEnd)) {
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
        return new String(result, 0, result.length);
    }

    /** kubectl reads only the first document of a part, so the rest need not be well-formed. */
    private static boolean hasMore(Iterator<Node> nodes) {
        try {
            return nodes.hasNext();
        } catch (YAMLException e) {
            return true;
        }
    }

    private static List<Document> json(String text, int firstLine) throws IOException {
        List<Document> documents = new ArrayList<>();
        try (MappingIterator<Object> values =
                new ObjectMapper().readerFor(Object.class).readValues(text)) {
            while (values.hasNextValue()) {
                int line = firstLine - 1 + values.getCurrentLocation().getLineNr();
                documents.add(new Document(line, values.nextValue()));
            }
        }
        return documents;
    }

    private static List<Document> yaml(String text, int firstLine, Consumer<String> warnings) throws IOException {
        LoaderOptions options = new LoaderOptions();
        options.setWarnOnDuplicateKeys(false);
        options.setMaxAliasesForCollections(Integer.MAX_VALUE); // the caller limits the expanded size
        options.setCodePointLimit(Integer.MAX_VALUE); // the caller has a limit
        Trees trees = new Trees(options, firstLine, warnings);
        Yaml yaml = new Yaml(trees, new Representer(new DumperOptions()), new DumperOptions(), options, new Scalars());
        try {
            Iterator<Node> nodes = yaml.composeAll(new StringReader(text)).iterator();
            if (!nodes.hasNext()) {
                if (text.lines().anyMatch(each -> each.startsWith("%"))) {
                    throw new IOException(
                            firstLine + ": kubectl accepts no YAML directive: remove the line that begins with %");
                }
                return List.of();
            }
            Node node = nodes.next();
            int line = firstLine + node.getStartMark().getLine();
            if (hasMore(nodes)) {
                warnings.accept(
                        line
                                + ": kubectl ignores the text after this document: check the indentation, separators and line endings");
            }
            return node.getTag().equals(Tag.NULL) ? List.of() : List.of(new Document(line, trees.of(node)));
        } catch (MarkedYAMLException e) {
            Mark mark = e.getProblemMark() == null ? e.getContextMark() : e.getProblemMark();
            throw new IOException((firstLine + (mark == null ? 0 : mark.getLine())) + ": " + reason(e), e);
        } catch (ReaderException e) {
            long line = text.codePoints()
                    .limit(e.getPosition())
                    .filter(each -> each == '\n')
                    .count();
            throw new IOException(
                    (firstLine + line) + ": a control character, U+" + String.format("%04X", e.getCodePoint()), e);
        } catch (YAMLException | IllegalArgumentException | ClassCastException e) {
            // SnakeYAML throws the last two for a value that does not fit its explicit tag.
            throw new IOException(firstLine + ": " + e.getMessage(), e);
        }
    }

    private static String reason(MarkedYAMLException e) {
        String problem = String.valueOf(e.getProblem());
        return problem.contains("\\t") ? "a tab, which YAML does not allow for indentation: use spaces" : problem;
    }

    /** Builds the object tree of a composed YAML document. */
    private static final class Trees extends SafeConstructor {
        private final int firstLine;
        private final Consumer<String> warnings;

        Trees(LoaderOptions options, int firstLine, Consumer<String> warnings) {
            super(options);
            this.firstLine = firstLine;
            this.warnings = warnings;
        }

        @Override
        protected Object constructObject(Node node) {
            if (node instanceof ScalarNode scalar && node.getTag().equals(Scalars.NUMBER)) {
                return Scalars.number(scalar.getValue());
            }
            if (node instanceof ScalarNode scalar && node.getTag().equals(Tag.BOOL)) {
                return scalar.getValue().matches("(?i)y|yes|true|on");
            }
            return super.constructObject(node);
        }

        @Override
        protected void processDuplicateKeys(MappingNode node, boolean forceStringKeys) {
            Set<String> seen = new HashSet<>();
            for (NodeTuple field : node.getValue()) {
                if (!(field.getKeyNode() instanceof ScalarNode key)
                        || key.getTag().equals(Tag.NULL)) {
                    throw new YAMLException("the field in line "
                            + (firstLine + field.getKeyNode().getStartMark().getLine()) + " has no name");
                }
                if (!seen.add(key.getValue()) && !key.getTag().equals(Tag.MERGE)) {
                    warnings.accept((firstLine + key.getStartMark().getLine()) + ": " + key.getValue()
                            + " is repeated, and only its last value counts");
                }
            }
            super.processDuplicateKeys(node, forceStringKeys);
        }

        Object of(Node document) {
            return constructDocument(document);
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
                return digits.matches("[-+]?0b.*") ? Long.valueOf(digits.replace("0b", ""), 2) : Long.decode(digits);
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
