package io.fastdp.flows.report;

import com.google.common.collect.Comparators;
import io.fastdp.base.json.JsonCode;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.text.Columns;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.policy.explain.Port;
import io.fastdp.policy.explain.TextPage;
import io.fastdp.policy.explain.Verdict;
import java.net.InetAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The answer of {@code fastdp flows}. Immutable. */
public record FlowListing(Coverage coverage, List<Line> flows) implements JsonRecord {
    /** A longer name shifts only its own line. */
    private static final int MAX_COLUMN = 40;

    /** An end without its labels. */
    public record End(
            @JsonCode FlowEnd.Kind kind, String namespace, String name, Optional<InetAddress> address, String text)
            implements JsonRecord {
        static End of(FlowEnd end) {
            return new End(end.kind(), end.namespace(), end.name(), end.address(), end.toString());
        }
    }

    public record Line(End source, End destination, Port port, Verdict outcome, long count, Instant first, Instant last)
            implements JsonRecord {
        static final Comparator<Line> ORDER = Comparator.comparing((Line each) -> each.source.text())
                .thenComparing(each -> each.destination.text())
                .thenComparingInt(each -> each.port.port())
                .thenComparing(each -> each.port.toString())
                .thenComparing(Line::outcome);

        private Line plus(Line other) {
            return new Line(
                    source,
                    destination,
                    port,
                    outcome,
                    count + other.count,
                    Comparators.min(first, other.first),
                    Comparators.max(last, other.last));
        }
    }

    public static FlowListing of(ClusterHistory history, Predicate<FlowRow> wanted) {
        return new FlowListing(history.coverage(), lines(history.rows().stream().filter(wanted)));
    }

    /** Sorts rows, and joins those that differ only in labels, as after an upgrade of a workload. */
    static List<Line> lines(Stream<FlowRow> rows) {
        Map<FlowEnd, End> ends = new HashMap<>();
        Map<Line, Line> lines = new TreeMap<>(Line.ORDER);
        rows.map(row -> new Line(
                        ends.computeIfAbsent(row.flow().source(), End::of),
                        ends.computeIfAbsent(row.flow().destination(), End::of),
                        row.flow().port(),
                        row.isBlocked() ? Verdict.BLOCKED : Verdict.ALLOWED,
                        row.tally().count(),
                        row.tally().firstTime(),
                        row.tally().lastTime()))
                .forEach(line -> lines.merge(line, line, Line::plus));
        return List.copyOf(lines.values());
    }

    public String text() {
        List<List<String>> table =
                new ArrayList<>(List.of(List.of("SOURCE", "DESTINATION", "PORT", "OUTCOME", "COUNT", "LAST (UTC)")));
        flows.forEach(each -> table.add(List.of(
                each.source().text(),
                each.destination().text(),
                each.port().toString(),
                each.outcome().toString(),
                String.valueOf(each.count()),
                Coverage.shown(each.last()))));
        String text = String.join("\n", Columns.align(table, 2, MAX_COLUMN)) + "\n";
        return (flows.isEmpty() ? "No such connection was recorded.\n" : text) + "\n"
                + coverage.describe(new TextPage());
    }
}
