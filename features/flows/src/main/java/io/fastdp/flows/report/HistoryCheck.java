package io.fastdp.flows.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.base.text.Plural;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.history.NodeHistory;
import io.fastdp.policy.explain.TextPage;
import io.fastdp.policy.explain.Verdict;
import io.fastdp.policy.model.PolicyType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The recorded flows that changed policies would block, as {@code fastdp policy check} reports them. Immutable.
 *
 * @param flows the number of flows that were judged
 * @param undecided the number of connections with an unknown end, which would be blocked unless a rule selects that end
 */
public record HistoryCheck(Coverage coverage, int flows, List<Blocked> blocked, long undecided) implements JsonRecord {
    private static final int SHOWN = 40;

    public record Blocked(FlowListing.Line flow, PolicyType direction, String reason) implements JsonRecord {}

    /** Sends rows to the agent, which evaluates them with {@link RowJudge}. */
    public interface Agent {
        RowJudge.Cuts judge(NodeHistory rows) throws IOException;
    }

    /** Judges the allowed flows of the workloads in these namespaces, or in all if the list is empty. Blocks. */
    public static HistoryCheck of(ClusterHistory history, List<String> namespaces, Agent agent) throws IOException {
        // Skip an outside client's row if only the node that forwarded it has counted it. That node has masqueraded the
        // client, so the receiver's node has a row with the source that the policies see.
        List<FlowRow> rows = history.rows().stream()
                .filter(row -> !row.isBlocked()
                        && (row.seenBy() != FlowRow.SeenBy.SENDER
                                || row.flow().source().isWorkload()))
                .filter(row -> row.flow()
                        .hasEnd(end ->
                                end.isWorkload() && (namespaces.isEmpty() || namespaces.contains(end.namespace()))))
                .toList();
        var header = new NodeHistory.Header(
                history.coverage().from(), history.coverage().until(), history.networks(), Map.of());
        ListMultimap<Map.Entry<PolicyType, String>, FlowRow> byReason = ArrayListMultimap.create();
        long undecided = 0;
        for (List<FlowRow> batch : Lists.partition(rows, RowJudge.BATCH)) {
            for (RowJudge.Cut cut :
                    agent.judge(new NodeHistory(header, List.of(), batch)).cuts()) {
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
                .forEach((why, all) -> FlowListing.lines(all.stream())
                        .forEach(line -> blocked.add(new Blocked(line, why.getKey(), why.getValue()))));
        blocked.sort(Comparator.comparing(Blocked::flow, FlowListing.Line.ORDER));
        return new HistoryCheck(
                history.coverage(), FlowListing.lines(rows.stream()).size(), blocked, undecided);
    }

    /**
     * Combines this result with the one for the open connections. If the history has blocked flows, its text comes
     * first, because the first word of the output is the verdict.
     */
    public String joinedWith(String present, boolean isJson) throws IOException {
        if (!isJson) {
            return blocked.isEmpty() ? present + text() : text() + present;
        }
        Map<String, Object> all =
                new LinkedHashMap<>(JsonField.parse(present.getBytes(UTF_8)).members());
        if (!blocked.isEmpty()) {
            all.put("verdict", Verdict.BLOCKED.toString());
        }
        all.put("history", this);
        return JsonWriter.compact(all) + "\n";
    }

    private String text() {
        TextPage page = new TextPage()
                .line((blocked.isEmpty()
                                ? Verdict.ALLOWED + ": all "
                                : Verdict.BLOCKED + ": " + blocked.size() + " of ")
                        + Plural.of(flows, "flow") + " in the history");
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
        return coverage.describe(page).toString();
    }
}
