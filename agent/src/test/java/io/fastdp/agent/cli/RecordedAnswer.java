package io.fastdp.agent.cli;

import io.fastdp.agent.cli.SimulatedAgentPair.Answer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * The parts of an HTTP response or command output that users and scripts rely on, for comparison with a release. As
 * text: {@code > call}, {@code = status type}, and a line for each part: {@code |} before one that is there as it is,
 * {@code ~} before one that the text contains.
 *
 * @param call a request, {@code METHOD target header...}, or a command line
 * @param outcome status, and for a request the type of the content
 * @param parts of JSON each key with the type of its value, of metrics each series, of help the words that are typed;
 *     else each line
 * @param text all of it, unless it was read from a file; here and in lines # stands for numbers
 */
record RecordedAnswer(String call, String outcome, Set<String> parts, String text) {
    private static final Pattern SYNOPSIS = Pattern.compile("(?i)((?:usage: )?fastdp .*?|.*?(?=  ))(  .*)?");
    private static final Pattern TYPED = Pattern.compile("(?<![\\w-])(--?[A-Za-z]|[a-z][a-z-])[\\w-]*");
    private static final Pattern FLAG = Pattern.compile("(?:[*] )?(-[\\w-]+) .*?(\\([^() ]*\\))?");

    /** The recorded parts that have changed on purpose, as the changelog explains. */
    private static final Map<String, String> CHANGED = Map.of(
            "|--min-protocol-version (1)", "|--min-protocol-version (2)",
            "~Protocol: weave #..#", "~Protocol: weave #");

    static RecordedAnswer of(String call, Answer answer) throws IOException {
        String outcome = (answer.status() + " " + answer.type()).strip();
        return new RecordedAnswer(call, outcome, parts(answer), plain(answer.text()));
    }

    /** Why the MTU is what it is changes from moment to moment. */
    private static String plain(String text) {
        return text.replaceAll("\\d+", "#").replaceAll(" +", " ").replaceAll("(PodMTU: #) .*", "$1");
    }

    private static Set<String> parts(Answer answer) throws IOException {
        if (answer.text().startsWith("{")) {
            return keys(answer.text());
        }
        List<String> lines = answer.text().lines().map(String::strip).toList();
        Stream<String> parts;
        if (answer.type().contains("version=")) {
            parts = lines.stream()
                    .filter(line -> !line.startsWith("# HELP"))
                    .map(line -> "|" + (line.startsWith("#") ? line : line.replaceAll(" \\S+$", "")));
        } else if (lines.stream().anyMatch(line -> line.matches("(?i)usage: .*"))) {
            parts = lines.stream()
                    .flatMap(RecordedAnswer::typed)
                    .map(word -> (word.startsWith("-") ? "|" : "~") + word);
        } else {
            parts = lines.stream().filter(line -> !line.isEmpty()).map(line -> "~" + plain(line));
        }
        return parts.collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Names of commands and flags, the latter with their defaults where each has a line. */
    private static Stream<String> typed(String line) {
        Matcher flag = FLAG.matcher(line);
        if (flag.matches()) {
            return Stream.of(flag.group(2) == null ? flag.group(1) : flag.group(1) + " " + flag.group(2));
        }
        Matcher synopsis = SYNOPSIS.matcher(line);
        boolean calls = synopsis.matches();
        return TYPED.matcher(calls ? synopsis.group(1) : line)
                .results()
                .map(MatchResult::group)
                .filter(word -> calls || word.startsWith("--"));
    }

    /** What this has and a later answer to the same call lacks. */
    List<String> missingIn(RecordedAnswer later) {
        return parts.stream()
                .map(part -> CHANGED.getOrDefault(part, part))
                .filter(part -> part.startsWith("|")
                        ? !later.parts.contains(part)
                        : !later.text.contains(plain(part.substring(1))))
                .toList();
    }

    private static Set<String> keys(String json) throws IOException {
        Set<String> keys = new LinkedHashSet<>();
        try (JsonParser parser = new JsonFactory().createParser(ObjectReadContext.empty(), json)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token != JsonToken.PROPERTY_NAME && !token.isStructEnd()) {
                    String path = parser.streamReadContext().pathAsPointer().toString();
                    keys.add("|" + path.replaceAll("/\\d+(?=/|$)", "/*") + " " + type(token));
                }
            }
        }
        return keys;
    }

    private static String type(JsonToken token) {
        return switch (token) {
            case START_OBJECT -> "object";
            case START_ARRAY -> "list";
            case VALUE_TRUE, VALUE_FALSE -> "boolean";
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> "number";
            case VALUE_NULL -> "null";
            default -> "text";
        };
    }

    static List<RecordedAnswer> read(String text) {
        List<RecordedAnswer> all = new ArrayList<>();
        for (String each : text.split("(?m)^> ", -1)) {
            List<String> lines = each.lines().toList();
            if (lines.size() > 1) {
                all.add(new RecordedAnswer(
                        lines.get(0),
                        lines.get(1).substring(2),
                        lines.stream().skip(2).collect(Collectors.toCollection(LinkedHashSet::new)),
                        ""));
            }
        }
        return all;
    }

    @Override
    public String toString() {
        return "> " + call + "\n= " + outcome + "\n"
                + parts.stream().map(part -> part + "\n").collect(Collectors.joining());
    }
}
