package io.fastdp.tests.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Formats the results of a benchmark run as a table sorted by subject, and as a JSON list. */
final class FigureTable {

    private static final ObjectMapper JSON = new ObjectMapper();

    private final List<JsonNode> figures;

    private FigureTable(List<JsonNode> figures) {
        this.figures = figures;
    }

    /** Prints the table of a results directory, and leaves {@code figures.json} there. */
    public static void main(String[] directory) throws IOException {
        Path results = Path.of(directory[0]);
        FigureTable table = parse(Files.readAllLines(results.resolve(Figures.FILE)));
        PrintStream output = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        output.print(table);
        Files.writeString(results.resolve("figures.json"), table.json());
    }

    /** Of lines that {@link Figures} wrote. */
    static FigureTable parse(List<String> lines) throws IOException {
        List<JsonNode> figures = new ArrayList<>();
        for (String line : lines) {
            figures.add(JSON.readTree(line));
        }
        return new FigureTable(figures);
    }

    String json() {
        List<String> lines = figures.stream().map(JsonNode::toString).toList();
        return "[\n" + String.join(",\n", lines) + "\n]\n";
    }

    @Override
    public String toString() {
        int width = figures.stream()
                        .mapToInt(each -> text(each, "what").length())
                        .max()
                        .orElse(0)
                + 2;
        StringBuilder table = new StringBuilder();
        String header = "%-" + width + "s %10s %-7s %-9s %-6s%n";
        table.append(header.formatted("", "measured", "unit", "goal", "kernel"));
        for (Subject subject : Subject.values()) {
            List<JsonNode> rows = figures.stream()
                    .filter(each -> text(each, "subject").equals(subject.name()))
                    .toList();
            if (!rows.isEmpty()) {
                table.append(subject.heading()).append('\n');
                rows.forEach(each -> table.append(row(header, each)));
            }
        }
        long met = count(true);
        long missed = count(false);
        return table.append("%n%d of %d goals met, %d missed%n".formatted(met, met + missed, missed))
                .toString();
    }

    private static String row(String format, JsonNode figure) {
        String row = format.formatted(
                "  " + text(figure, "what"),
                number(figure.path("measured").asDouble()),
                text(figure, "unit"),
                text(figure, "goal"),
                text(figure, "kernel"));
        if (figure.has("low")) {
            row = String.format(
                    Locale.ROOT,
                    "%s  95 %% confidence: %.1f to %.1f",
                    row.stripTrailing(),
                    figure.path("low").asDouble(),
                    figure.path("high").asDouble());
        }
        return figure.path("met").asBoolean(true) ? row.stripTrailing() + "\n" : row.stripTrailing() + "  MISSED\n";
    }

    /** With as many decimals as tell something. */
    private static String number(double value) {
        int decimals = Math.abs(value) >= 100 || value == Math.rint(value) ? 0 : Math.abs(value) >= 10 ? 1 : 3;
        return String.format(Locale.ROOT, "%." + decimals + "f", value);
    }

    private static String text(JsonNode figure, String field) {
        return figure.path(field).asString();
    }

    private long count(boolean met) {
        return figures.stream()
                .filter(each -> each.has("met") && each.path("met").asBoolean() == met)
                .count();
    }
}
