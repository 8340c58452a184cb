package io.fastdp.diagnostics.report;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Advice for the operator, as a sequence of prose and commands. Immutable. */
public record Advice(List<Part> parts) {

    /** A piece of prose, or one command. */
    public record Part(String text, boolean isCommand) {}

    public Advice {
        parts = List.copyOf(parts);
    }

    /** Reads advice whose author has put each command between backticks, as in Markdown. Quotes mean nothing. */
    public static Advice parse(String markup) {
        String[] pieces = markup.split("`", -1);
        return new Advice(IntStream.range(0, pieces.length)
                .filter(i -> !pieces[i].isEmpty())
                // A command without its end was truncated, and must not be offered.
                .mapToObj(i -> new Part(pieces[i], i % 2 == 1 && i < pieces.length - 1))
                .toList());
    }

    /** The advice as plain text. A command is quoted, unless it has quotes of its own. */
    public String text() {
        return parts.stream()
                .map(part -> part.isCommand() && !part.text().contains("'") ? "'" + part.text() + "'" : part.text())
                .collect(Collectors.joining());
    }
}
