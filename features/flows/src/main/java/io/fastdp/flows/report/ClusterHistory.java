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
    /** Merges the rows that had a connection since a time. Throws if no node has answered. */
    public static ClusterHistory merge(List<NodeExport> nodes, Instant since) throws IOException {
        Map<RecordedFlow, Views> flows = new HashMap<>();
        Set<FlowEnd> workloads = new HashSet<>();
        Set<FlowEnd> running = new HashSet<>();
        List<NodeHistory.Header> headers = new ArrayList<>();
        List<Coverage.Missing> missing = new ArrayList<>();
        List<Coverage.NotCounted> gaps = new ArrayList<>();
        for (NodeExport each : nodes) {
            try {
                NodeHistory history = each.history();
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
        private Tally sent = Tally.NONE;
        private Tally received = Tally.NONE;
        private Tally blocked = Tally.NONE;
        private Tally local = Tally.NONE;
        private boolean isRefusedByReceiver;
        private Optional<Refusal> refusal = Optional.empty();

        private void add(FlowRow row) {
            if (row.isBlocked()) {
                refusal = row.tally().last() >= blocked.last() ? row.refusal() : refusal;
                blocked = blocked.plus(row.tally());
                isRefusedByReceiver |= row.seenBy() == SeenBy.RECEIVER;
                return;
            }
            switch (row.seenBy()) {
                case SENDER -> sent = sent.plus(row.tally());
                case RECEIVER -> received = received.plus(row.tally());
                case BOTH -> local = local.plus(row.tally());
            }
        }

        /**
         * Merges the counts. The sender's node counts a connection as allowed even if the receiver's node then blocks
         * it. So if that has happened, only the receiver's count of allowed connections is used.
         */
        private Stream<FlowRow> rows(RecordedFlow flow) {
            Tally both = sent.plus(received);
            Tally remote = isRefusedByReceiver
                    ? received
                    : new Tally(Math.max(sent.count(), received.count()), both.first(), both.last());
            SeenBy seenBy = local.count() + received.count() > 0 ? SeenBy.BOTH : SeenBy.SENDER;
            return Stream.of(
                            new FlowRow(flow, false, seenBy, local.plus(remote)),
                            new FlowRow(flow, true, SeenBy.BOTH, blocked, refusal))
                    .filter(row -> row.tally().count() > 0);
        }
    }
}
