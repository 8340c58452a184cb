package io.fastdp.flows.report;

import com.google.common.collect.Comparators;
import io.fastdp.base.json.JsonCode;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.text.Columns;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.history.Refusal;
import io.fastdp.flows.workload.EndNames;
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
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** The answer of {@code fastdp flows}. Immutable. */
public record FlowListing(Coverage coverage, List<Line> flows) implements JsonRecord {
    /** A longer name shifts only its own line. */
    private static final int MAX_COLUMN = 40;

    /** An end without its labels. */
    public record End(
            @JsonCode FlowEnd.Kind kind,
            String namespace,
            String name,
            Optional<InetAddress> address,
            Optional<String> host,
            String text)
            implements JsonRecord {
        static End of(FlowEnd end, EndNames names) {
            return new End(end.kind(), end.namespace(), end.name(), end.address(), end.host(), names.text(end));
        }
    }

    /** A row of the listing. It has {@code blockedBy} if network policies blocked its last connection. */
    public record Line(
            End source,
            End destination,
            Port port,
            Verdict outcome,
            long count,
            Instant first,
            Instant last,
            Optional<Refusal> blockedBy)
            implements JsonRecord {
        public static final Comparator<Line> ORDER = Comparator.comparing((Line each) -> each.source.text())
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
                    Comparators.max(last, other.last),
                    last.isAfter(other.last) ? blockedBy : other.blockedBy);
        }

        List<String> cells() {
            return List.of(
                    source.text(),
                    destination.text(),
                    port.toString(),
                    outcome.toString(),
                    String.valueOf(count),
                    Coverage.shown(last),
                    blockedBy.map(Refusal::toString).orElse(""));
        }
    }

    public static FlowListing of(ClusterHistory history, BiPredicate<FlowRow, EndNames> wanted) {
        EndNames names = history.names();
        return new FlowListing(
                history.coverage(), lines(history.rows().stream().filter(row -> wanted.test(row, names)), names));
    }

    /** Sorts rows, and joins those that differ only in labels, as after an upgrade of a workload. */
    public static List<Line> lines(Stream<FlowRow> rows, EndNames names) {
        Map<FlowEnd, End> ends = new HashMap<>();
        Map<Line, Line> lines = new TreeMap<>(Line.ORDER);
        rows.map(row -> new Line(
                        ends.computeIfAbsent(row.flow().source(), end -> End.of(end, names)),
                        ends.computeIfAbsent(row.flow().destination(), end -> End.of(end, names)),
                        row.flow().port(),
                        row.isBlocked() ? Verdict.BLOCKED : Verdict.ALLOWED,
                        row.tally().count(),
                        row.tally().firstTime(),
                        row.tally().lastTime(),
                        row.refusal()))
                .forEach(line -> lines.merge(line, line, Line::plus));
        return List.copyOf(lines.values());
    }

    static List<String> heading(boolean hasRefusals) {
        return List.of(
                "SOURCE", "DESTINATION", "PORT", "OUTCOME", "COUNT", "LAST (UTC)", hasRefusals ? "BLOCKED BY" : "");
    }

    public String text() {
        List<List<String>> table = new ArrayList<>(
                List.of(heading(flows.stream().anyMatch(each -> each.blockedBy().isPresent()))));
        flows.forEach(each -> table.add(each.cells()));
        String text = String.join("\n", Columns.align(table, 2, MAX_COLUMN)) + "\n";
        return (flows.isEmpty() ? "No such connection was recorded.\n" : text) + "\n"
                + coverage.describe(new TextPage());
    }
}
