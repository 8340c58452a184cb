package io.fastdp.flows.report;

import com.google.common.collect.Collections2;
import com.google.common.collect.Multimaps;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.text.Abridged;
import io.fastdp.base.text.Plural;
import io.fastdp.flows.history.Gap;
import io.fastdp.policy.explain.TextPage;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.List;

/**
 * The nodes and the period that a merged history covers. Every command that uses the history prints this. Immutable.
 *
 * @param from when the first node began to record
 * @param allFrom when the last node began to record
 * @param nodes the number of nodes that have answered
 */
public record Coverage(
        Instant from, Instant allFrom, Instant until, int nodes, List<Missing> missing, List<NotCounted> notCounted)
        implements JsonRecord {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm").withZone(ZoneOffset.UTC);
    private static final int NAMED_NODES = 5;

    /** A node that has not answered. */
    public record Missing(String node, String reason) implements JsonRecord {}

    /** A {@link Gap} of one node. */
    public record NotCounted(String node, String code, long count, Instant first, Instant last) implements JsonRecord {}

    public static String shown(Instant time) {
        return TIME.format(time);
    }

    /** Appends a description of the coverage to a page. */
    public TextPage describe(TextPage page) {
        page.line("History of " + Plural.of(nodes, "node") + ", from " + shown(from) + " to " + shown(until) + " UTC."
                + (shown(allFrom).equals(shown(from)) ? "" : " The last node began at " + shown(allFrom) + "."));
        Multimaps.index(missing, Missing::reason)
                .asMap()
                .forEach((reason, all) -> page.line("No answer from "
                        + Abridged.join(Collections2.transform(all, Missing::node), NAMED_NODES) + ": " + reason));
        Multimaps.index(notCounted, NotCounted::code)
                .asMap()
                .forEach((code, all) -> page.line("Not counted on "
                        + Abridged.join(Collections2.transform(all, NotCounted::node), NAMED_NODES) + ", last at "
                        + shown(Collections.max(Collections2.transform(all, NotCounted::last))) + ": "
                        + Gap.describe(
                                code, all.stream().mapToLong(NotCounted::count).sum())));
        return page.line("Never counted: older connections, blocked multicast, and the kubelet's probes.");
    }
}
