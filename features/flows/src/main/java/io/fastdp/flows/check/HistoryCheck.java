package io.fastdp.flows.check;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.base.text.Plural;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowHistory;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.history.NodeHistory;
import io.fastdp.flows.history.RecordedFlow;
import io.fastdp.flows.history.Tally;
import io.fastdp.flows.report.Cluster;
import io.fastdp.flows.report.ClusterHistory;
import io.fastdp.flows.report.Coverage;
import io.fastdp.flows.report.FlowListing;
import io.fastdp.flows.report.MasqueradedPorts;
import io.fastdp.flows.workload.EndNames;
import io.fastdp.flows.workload.WorkloadCatalog;
import io.fastdp.policy.explain.TextPage;
import io.fastdp.policy.explain.Verdict;
import io.fastdp.policy.model.PolicyType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The recorded flows that changed policies would block, as {@code fastdp policy check} reports them. Immutable.
 *
 * @param flows the number of flows that were judged
 * @param undecided the number of connections with an unknown end, which would be blocked unless a rule selects that end
 * @param ended the number of flows that were not judged, because their pod had no owner and has ended for good
 */
public record HistoryCheck(Coverage coverage, int flows, List<Blocked> blocked, long undecided, int ended)
        implements JsonRecord {
    private static final int SHOWN = 40;

    /** The limit of a request's rows after compression, which leaves room for the policies beside them. */
    private static final int MAX_ENCODED_BYTES = 400 << 10;

    /** The limit before compression. It has a margin, because the sizes of the ends are estimates. */
    private static final int MAX_ESTIMATED_BYTES = RowJudge.MAX_INFLATED_BYTES / 4 * 3;

    /** The fixed parts of an end's JSON. */
    private static final int END_BYTES = 150;

    public record Blocked(FlowListing.Line flow, PolicyType direction, String reason) implements JsonRecord {}

    /** Sends an encoded {@link NodeHistory} to the agent, which evaluates it with {@link RowJudge}. */
    public interface Agent {
        RowJudge.Cuts judge(byte[] rows) throws IOException;
    }

    /** Judges the allowed flows of the workloads in these namespaces, or in all if the list is empty. Blocks. */
    public static HistoryCheck of(
            ClusterHistory history, WorkloadCatalog catalog, Cluster cluster, List<String> namespaces, Agent agent)
            throws IOException {
        EndNames names = history.names();
        List<FlowRow> allowed =
                history.rows().stream().filter(row -> !row.isBlocked()).toList();
        MasqueradedPorts masqueraded = new MasqueradedPorts(allowed, catalog, cluster);
        List<FlowRow> rows = new ArrayList<>();
        List<FlowRow> ended = new ArrayList<>();
        for (FlowRow row : allowed) {
            RecordedFlow flow = row.flow();
            // Skip an outside client's row if only the node that forwarded it has counted it.
            // That node has masqueraded the client, so the receiver's node has a row with the source that policies see.
            if ((row.seenBy() == FlowRow.SeenBy.SENDER && !flow.source().isWorkload())
                    || !flow.hasEnd(end ->
                            end.isWorkload() && (namespaces.isEmpty() || namespaces.contains(end.namespace())))) {
                continue;
            }
            FlowRow upcoming = new FlowRow(
                    new RecordedFlow(
                            catalog.successor(flow.source()), catalog.successor(flow.destination()), flow.port()),
                    false,
                    masqueraded.contains(flow) ? FlowRow.SeenBy.SENDER : FlowRow.SeenBy.BOTH,
                    row.tally());
            (flow.hasEnd(end -> catalog.of(end).filter(catalog::isOneOff).isPresent()) ? ended : rows).add(upcoming);
        }
        var header = new NodeHistory.Header(
                history.coverage().from(), history.coverage().until(), history.networks(), Map.of());
        ListMultimap<Map.Entry<PolicyType, String>, FlowRow> byReason = ArrayListMultimap.create();
        long undecided = 0;
        for (List<FlowRow> batch : batches(rows)) {
            for (RowJudge.Cut cut : judge(header, batch, agent)) {
                FlowRow row = batch.get(cut.row());
                if (row.flow().hasEnd(end -> end.kind() == FlowEnd.Kind.UNKNOWN)) {
                    undecided += row.tally().count();
                } else {
                    byReason.put(Map.entry(cut.direction(), cut.reason()), row);
                }
            }
        }
        List<Blocked> blocked = new ArrayList<>();
        byReason.asMap()
                .forEach((why, all) -> FlowListing.lines(all.stream(), names)
                        .forEach(line -> blocked.add(new Blocked(line, why.getKey(), why.getValue()))));
        blocked.sort(Comparator.comparing(Blocked::flow, FlowListing.Line.ORDER));
        return new HistoryCheck(
                history.coverage(),
                FlowListing.lines(rows.stream(), names).size(),
                blocked,
                undecided,
                FlowListing.lines(ended.stream(), names).size());
    }

    /** Splits the rows into few requests, because the agent parses all policies for each. */
    private static List<List<FlowRow>> batches(List<FlowRow> rows) {
        List<List<FlowRow>> batches = new ArrayList<>();
        List<FlowRow> batch = List.of();
        Set<FlowEnd> ends = new HashSet<>();
        int size = MAX_ESTIMATED_BYTES;
        for (FlowRow row : rows) {
            if (size >= MAX_ESTIMATED_BYTES || batch.size() == FlowHistory.MAX_ROWS) {
                batch = new ArrayList<>();
                batches.add(batch);
                ends.clear();
                size = 0;
            }
            batch.add(row);
            size += NodeHistory.ROW_BYTES;
            for (FlowEnd end : List.of(row.flow().source(), row.flow().destination())) {
                size += ends.add(end) ? END_BYTES + end.size() : 0;
            }
        }
        return batches;
    }

    /** Halves a batch that does not compress well. The agent needs no counts and times, which would compress worst. */
    private static List<RowJudge.Cut> judge(NodeHistory.Header header, List<FlowRow> batch, Agent agent)
            throws IOException {
        List<FlowRow> bare = Lists.transform(batch, row -> new FlowRow(row.flow(), false, row.seenBy(), Tally.NONE));
        byte[] encoded = new NodeHistory(header, List.of(), bare).encode();
        if (encoded.length <= MAX_ENCODED_BYTES || batch.size() == 1) {
            return agent.judge(encoded).cuts();
        }
        int half = batch.size() / 2;
        List<RowJudge.Cut> cuts = new ArrayList<>(judge(header, batch.subList(0, half), agent));
        judge(header, batch.subList(half, batch.size()), agent)
                .forEach(cut -> cuts.add(new RowJudge.Cut(half + cut.row(), cut.direction(), cut.reason())));
        return cuts;
    }

    /** The verdict is unknown if nothing would be blocked, but a node has not answered. */
    private Verdict verdict() {
        if (!blocked.isEmpty()) {
            return Verdict.BLOCKED;
        }
        return coverage.missing().isEmpty() ? Verdict.ALLOWED : Verdict.UNKNOWN;
    }

    /**
     * Combines this result with the one for the open connections. The text with the worse verdict comes first, because
     * the first word of the output is the verdict.
     */
    public String joinedWith(String present, Verdict ofPresent, boolean isJson) throws IOException {
        boolean isWorse =
                verdict() == Verdict.BLOCKED || (verdict() == Verdict.UNKNOWN && ofPresent == Verdict.ALLOWED);
        if (!isJson) {
            return isWorse ? text() + present : present + text();
        }
        Map<String, Object> all = new LinkedHashMap<>(JsonField.parse(present).members());
        if (isWorse) {
            all.put("verdict", verdict().toString());
        }
        all.put("history", this);
        return JsonWriter.compact(all) + "\n";
    }

    private String text() {
        TextPage page = new TextPage()
                .line(verdict() + ": " + (blocked.isEmpty() ? "all " : blocked.size() + " of ")
                        + Plural.of(flows, "flow") + " in the history"
                        + (verdict() == Verdict.UNKNOWN ? " would pass, but it lacks some nodes" : ""));
        for (Blocked each : Iterables.limit(blocked, SHOWN)) {
            FlowListing.Line flow = each.flow();
            page.line(
                            1,
                            flow.source().text() + " to " + flow.destination().text() + ", "
                                    + flow.port().shown() + ": " + Plural.of(flow.count(), "connection")
                                    + ", last " + Coverage.shown(flow.last()))
                    .line(2, each.direction() + ": " + each.reason());
        }
        if (blocked.size() > SHOWN) {
            page.line(1, "and " + (blocked.size() - SHOWN) + " more (--json names them)");
        }
        if (undecided > 0) {
            page.line("Not judged: " + Plural.of(undecided, "connection")
                    + " with an unknown end ('fastdp flows' lists them).");
        }
        if (ended > 0) {
            page.line("Not judged: " + Plural.of(ended, "flow")
                    + " of pods without an owner that have ended and did not recur.");
        }
        return coverage.describe(page).toString();
    }
}
