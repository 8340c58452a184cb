package io.fastdp.agent.nodes;

import com.google.common.base.Ascii;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.base.text.Columns;
import io.fastdp.feature.cli.UsageFormatter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Lays the {@link NodeTable} out for a terminal of 100 columns. Pure. */
public record NodeTableText(NodeTable table, Instant now) {
    static final int WIDTH = 100;

    private static final int GAP = 2;
    private static final int MAX_VERSION = 11;
    private static final int MIN_PROBLEM = 7;
    private static final int MAX_DETAILS = 10;
    private static final List<String> HEADER =
            List.of("HOST", "ADDRESS", "STATE", "PATH", "VERSION", "CONTAINERS", "PROBLEM");
    private static final int ADDRESS = 1;

    /** The host names, with the peer name in place of one that several members have. */
    public List<String> names() {
        Multiset<String> counts = HashMultiset.create(Lists.transform(table.nodes(), NodeTable.Row::name));
        return Lists.transform(table.nodes(), row -> counts.count(row.name()) > 1 ? row.peer() : row.name());
    }

    /** The header, and one line for each member. */
    public List<String> lines() {
        List<List<String>> rows = new ArrayList<>(List.of(new ArrayList<>(HEADER)));
        table.nodes().forEach(row -> rows.add(cells(row)));
        int last = HEADER.size() - 1;
        int excess = IntStream.range(0, last)
                        .map(column -> width(rows, column) + GAP)
                        .sum()
                + MIN_PROBLEM
                - WIDTH;
        for (; excess > 0; excess--) {
            int widest = width(rows, 0) >= width(rows, ADDRESS) / 2 ? 0 : ADDRESS;
            int width = width(rows, widest) - 1;
            rows.forEach(row -> row.set(widest, shortened(row.get(widest), width)));
        }
        return Lists.transform(Columns.align(rows, GAP), line -> Ascii.truncate(line, WIDTH, "..."));
    }

    /** The whole text of each worst problem that does not fit its line, and the peer names of absent namesakes. */
    public List<String> details() {
        List<String> lines = lines();
        List<String> names = names();
        List<String> details = new ArrayList<>();
        for (int i = 0; i < table.nodes().size(); i++) {
            NodeTable.Row row = table.nodes().get(i);
            boolean isAmbiguous = !names.get(i).equals(row.name());
            if (!row.problems().isEmpty()
                    && (isAmbiguous || !lines.get(i + 1).endsWith(row.problems().get(0)))) {
                String name = row.name() + (isAmbiguous ? " (" + row.peer() + ")" : "");
                details.add(UsageFormatter.wrap(
                                "",
                                "    ",
                                LogMessageFormatter.singleLine(
                                                name + ": " + row.problems().get(0))
                                        .split(" ", -1),
                                WIDTH)
                        .stripTrailing());
            }
        }
        if (details.size() > MAX_DETAILS) {
            int more = details.size() - MAX_DETAILS;
            details.subList(MAX_DETAILS, details.size()).clear();
            details.add("'fastdp nodes --json' has the problems of " + more + " more");
        }
        return details;
    }

    private static int width(List<List<String>> rows, int column) {
        return rows.stream().mapToInt(row -> row.get(column).length()).max().orElse(0);
    }

    /** Keeps both ends, because names and addresses differ at either. */
    private static String shortened(String text, int width) {
        return text.length() <= width
                ? text
                : text.substring(0, width / 2) + "~" + text.substring(text.length() - (width - 1 - width / 2));
    }

    private List<String> cells(NodeTable.Row row) {
        return Stream.of(
                        row.name(),
                        row.address().orElse("-"),
                        state(row),
                        path(row),
                        // The time and the commit of a development build do not fit.
                        row.version()
                                .map(it -> Ascii.truncate(it.replaceFirst("(-[a-z]+)\\..*", "$1"), MAX_VERSION, "~"))
                                .orElse("-"),
                        row.containers().map(String::valueOf).orElse("-"),
                        row.problems().isEmpty() ? "-" : row.problems().get(0))
                .map(LogMessageFormatter::singleLine)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private String state(NodeTable.Row row) {
        return row.lastContact()
                .map(time -> ago(Duration.between(time, now)))
                .orElse(Ascii.toLowerCase(row.state().name()));
    }

    private static String ago(Duration time) {
        String amount = time.toHours() >= 48
                ? time.toDays() + "d"
                : time.toHours() > 0 ? time.toHours() + "h" : Math.max(0, time.toMinutes()) + "m";
        return "absent " + amount;
    }

    private static String path(NodeTable.Row row) {
        return switch (row.path()) {
            case SELF -> "this host";
            case NONE -> "-";
            case RELAYED -> "relayed";
            case FASTDP, SLEEVE ->
                Ascii.toLowerCase(row.path().name()) + (row.encrypted().orElse(false) ? " encrypted" : " cleartext");
        };
    }
}
