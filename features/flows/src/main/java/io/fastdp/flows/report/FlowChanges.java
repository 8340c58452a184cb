package io.fastdp.flows.report;

import com.google.common.base.Strings;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.history.NodeHistory;
import io.fastdp.flows.history.RecordedFlow;
import io.fastdp.flows.history.Tally;
import io.fastdp.flows.workload.EndNames;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Finds the connections that are new between successive copies of the nodes' histories. Not thread-safe. */
public final class FlowChanges {
    /** The least width of each column of the text, which cannot depend on lines that are still to come. */
    private static final int[] WIDTHS = {24, 24, 9, 7, 5, 16, 0};

    private final BiPredicate<FlowRow, EndNames> wanted;
    private final Consumer<String> notices;
    private final Map<Key, Long> counts = new HashMap<>();
    private final Set<FlowEnd> ends = new HashSet<>();
    private final Set<String> answered = new HashSet<>();
    private Set<String> silent = Set.of();

    private record Key(String node, RecordedFlow flow, boolean isBlocked, FlowRow.SeenBy seenBy) {}

    /** @param notices receives a line when a node stops answering */
    public FlowChanges(BiPredicate<FlowRow, EndNames> wanted, Consumer<String> notices) {
        this.wanted = wanted;
        this.notices = notices;
    }

    /**
     * Returns the flows with new connections, and counts only those. The first answer of a node is its baseline.
     *
     * @param since the rows of a baseline that had a connection since this time are returned too
     */
    public List<FlowListing.Line> next(List<NodeExport> nodes, Instant since) {
        Map<Key, FlowRow> present = new HashMap<>();
        var decoder = new NodeHistory.Decoder();
        Set<String> failed = new HashSet<>();
        for (NodeExport node : nodes) {
            try {
                for (FlowRow row : node.history(decoder).rows()) {
                    present.merge(
                            new Key(node.node(), row.flow(), row.isBlocked(), row.seenBy()),
                            row,
                            (one, other) -> withTally(one, one.tally().plus(other.tally())));
                }
            } catch (IOException e) {
                if (failed.add(node.node()) && !silent.contains(node.node())) {
                    notices.accept("no answer from " + node.node() + ": " + e.getMessage());
                }
            }
        }
        // The receiver's node reports the same connection, and only it knows the outcome.
        boolean skipsSender = nodes.size() > 1 && failed.isEmpty();
        List<FlowRow> added = new ArrayList<>();
        present.forEach((key, row) -> {
            Tally total = row.tally();
            Long before = counts.put(key, total.count());
            long count = total.count() - (before == null || before > total.count() ? 0 : before);
            boolean isNew = answered.contains(key.node()) || total.last() >= since.getEpochSecond();
            boolean isRepeated = skipsSender
                    && !row.isBlocked()
                    && row.seenBy() == FlowRow.SeenBy.SENDER
                    && row.flow().source().isAttached()
                    && row.flow().destination().isAttached();
            Collections.addAll(ends, row.flow().source(), row.flow().destination());
            if (count > 0 && isNew && !isRepeated) {
                added.add(
                        withTally(row, new Tally(count, before == null ? total.first() : total.last(), total.last())));
            }
        });
        nodes.stream()
                .map(NodeExport::node)
                .filter(node -> !failed.contains(node))
                .forEach(answered::add);
        silent = failed;
        EndNames names = new EndNames(ends);
        return FlowListing.lines(added.stream().filter(row -> wanted.test(row, names)), names).stream()
                .sorted(Comparator.comparing(FlowListing.Line::last))
                .toList();
    }

    /** Whether a node has yet to give its baseline, for which all its rows are needed. */
    public boolean lacksBaseline() {
        return answered.isEmpty() || !answered.containsAll(silent);
    }

    private static FlowRow withTally(FlowRow row, Tally tally) {
        return new FlowRow(row.flow(), row.isBlocked(), row.seenBy(), tally, row.refusal());
    }

    public static String heading() {
        return text(FlowListing.heading(true));
    }

    public static String text(FlowListing.Line line) {
        return text(line.cells());
    }

    private static String text(List<String> cells) {
        return IntStream.range(0, cells.size())
                .mapToObj(column -> Strings.padEnd(cells.get(column), WIDTHS[column], ' '))
                .collect(Collectors.joining("  "))
                .stripTrailing();
    }
}
