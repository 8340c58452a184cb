package io.fastdp.flows.report;

import com.google.common.collect.Comparators;
import com.google.common.collect.Lists;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.history.FlowRow.SeenBy;
import io.fastdp.flows.history.NodeHistory;
import io.fastdp.flows.history.RecordedFlow;
import io.fastdp.flows.history.Refusal;
import io.fastdp.flows.history.Tally;
import io.fastdp.flows.workload.EndNames;
import io.fastdp.flows.workload.WorkloadCatalog;
import io.fastdp.netlink.route.IpPrefix;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The merged histories of all nodes. A connection counts once, even if the nodes of both ends have counted it.
 * Immutable.
 *
 * @param networks the containers' address ranges
 * @param workloads the workloads that any node knows; one whose labels have changed occurs once for each set of labels
 * @param running those that have a pod on a node that has answered
 * @param rows at most one allowed and one blocked row for each flow
 */
public record ClusterHistory(
        Coverage coverage, List<IpPrefix> networks, Set<FlowEnd> workloads, Set<FlowEnd> running, List<FlowRow> rows) {
    /** The most distinct flows that a command's heap holds. */
    public static final int MAX_FLOWS = 500_000;

    /** Merges the rows that had a connection since a time. Throws if no node has answered, or if there are too many flows. */
    public static ClusterHistory merge(List<NodeExport> nodes, Instant since) throws IOException {
        Map<RecordedFlow, Views> flows = new HashMap<>();
        Set<FlowEnd> workloads = new HashSet<>();
        Set<FlowEnd> running = new HashSet<>();
        List<NodeHistory.Header> headers = new ArrayList<>();
        List<Coverage.Missing> missing = new ArrayList<>();
        List<Coverage.NotCounted> gaps = new ArrayList<>();
        var decoder = new NodeHistory.Decoder();
        for (NodeExport each : nodes) {
            try {
                NodeHistory history = each.history(decoder);
                headers.add(history.header());
                workloads.addAll(history.workloads());
                running.addAll(history.running());
                history.rows()
                        .forEach(row -> flows.computeIfAbsent(row.flow(), flow -> new Views())
                                .add(row));
                history.header()
                        .gaps()
                        .forEach((code, gap) -> gaps.add(new Coverage.NotCounted(
                                each.node(), code, gap.count(), gap.firstTime(), gap.lastTime())));
            } catch (IOException e) {
                missing.add(new Coverage.Missing(
                        each.node(), LogMessageFormatter.singleLine(String.valueOf(e.getMessage()))));
            }
            if (flows.size() > MAX_FLOWS) {
                throw new IOException(
                        "the history has more than " + MAX_FLOWS
                                + " distinct flows: ask for one namespace with 'fastdp flows -n', or for one node with --local");
            }
        }
        if (headers.isEmpty()) {
            throw noHistory(missing);
        }
        gaps.removeIf(gap -> gap.last().isBefore(since));
        List<Instant> starts = Lists.transform(headers, each -> Comparators.max(each.from(), since));
        return new ClusterHistory(
                new Coverage(
                        Collections.min(starts),
                        Collections.max(starts),
                        Collections.max(Lists.transform(headers, NodeHistory.Header::until)),
                        headers.size(),
                        missing,
                        gaps),
                headers.stream()
                        .flatMap(each -> each.networks().stream())
                        .distinct()
                        .toList(),
                workloads,
                running,
                flows.entrySet().stream()
                        .flatMap(each -> each.getValue().rows(each.getKey()))
                        .filter(row -> row.tally().last() >= since.getEpochSecond())
                        .toList());
    }

    /** Throws if no node has answered. */
    public static void requireAny(List<NodeExport> nodes) throws IOException {
        if (nodes.stream().allMatch(each -> each.data().isEmpty())) {
            throw noHistory(Lists.transform(nodes, each -> new Coverage.Missing(each.node(), each.reason())));
        }
    }

    private static IOException noHistory(List<Coverage.Missing> missing) {
        return new IOException("there is no flow history"
                + (missing.isEmpty()
                        ? ""
                        : "; " + missing.get(0).node() + ": " + missing.get(0).reason()));
    }

    public EndNames names() {
        Set<FlowEnd> ends = new HashSet<>(workloads);
        for (FlowRow row : rows) {
            for (FlowEnd end : List.of(row.flow().source(), row.flow().destination())) {
                if (end.host().isPresent()) {
                    ends.add(end);
                }
            }
        }
        return new EndNames(ends);
    }

    public WorkloadCatalog catalog() {
        return new WorkloadCatalog(workloads, running, rows);
    }

    /** What the senders' and the receivers' nodes have counted of one flow. */
    private static final class Views {
        private static final long NEVER = Tally.NONE.first();

        // The index of a tally in the array.
        private static final int SENT = 0;
        private static final int RECEIVED = 3;
        private static final int LOCAL = 6;
        private static final int BLOCKED = 9;

        /** The count, the first time and the last time of each tally. Objects would fill the old generation with garbage. */
        private final long[] tallies = {0, NEVER, 0, 0, NEVER, 0, 0, NEVER, 0, 0, NEVER, 0};

        private boolean isRefusedByReceiver;
        private Optional<Refusal> refusal = Optional.empty();

        private void add(FlowRow row) {
            int index = switch (row.seenBy()) {
                case SENDER -> SENT;
                case RECEIVER -> RECEIVED;
                case BOTH -> LOCAL;
            };
            if (row.isBlocked()) {
                index = BLOCKED;
                refusal = row.tally().last() >= tally(BLOCKED).last() ? row.refusal() : refusal;
                isRefusedByReceiver |= row.seenBy() == SeenBy.RECEIVER;
            }
            Tally sum = tally(index).plus(row.tally());
            tallies[index] = sum.count();
            tallies[index + 1] = sum.first();
            tallies[index + 2] = sum.last();
        }

        private Tally tally(int index) {
            return new Tally(tallies[index], tallies[index + 1], tallies[index + 2]);
        }

        /**
         * Merges the counts. The sender's node counts a connection as allowed even if the receiver's node then blocks
         * it. So if that has happened, only the receiver's count of allowed connections is used.
         */
        private Stream<FlowRow> rows(RecordedFlow flow) {
            Tally sent = tally(SENT);
            Tally received = tally(RECEIVED);
            Tally local = tally(LOCAL);
            Tally both = sent.plus(received);
            Tally remote = isRefusedByReceiver
                    ? received
                    : new Tally(Math.max(sent.count(), received.count()), both.first(), both.last());
            SeenBy seenBy = local.count() + received.count() > 0 ? SeenBy.BOTH : SeenBy.SENDER;
            return Stream.of(
                            new FlowRow(flow, false, seenBy, local.plus(remote)),
                            new FlowRow(flow, true, SeenBy.BOTH, tally(BLOCKED), refusal))
                    .filter(row -> row.tally().count() > 0);
        }
    }
}
