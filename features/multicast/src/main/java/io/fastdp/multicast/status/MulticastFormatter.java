package io.fastdp.multicast.status;

import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.text.Plural;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.multicast.MulticastStatus;
import io.fastdp.multicast.group.CopyCounts;
import io.fastdp.multicast.status.GroupListing.FloodedNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Summarizes multicast snooping for the overview, the report and the web page. Probes and scrapes ask for these often,
 * so nothing here visits the groups of other nodes. Pure.
 */
public final class MulticastFormatter {
    /** The nodes that the web page names for each reason. */
    private static final int NAMED = 3;

    private MulticastFormatter() {}

    /** The value of the line {@code Multicast} of {@code fastdp status}. */
    public static String summary(MulticastStatus status) {
        int groups = groups(status);
        int peers = status.peers().size();
        long filtered = status.peers().values().stream()
                .filter(peer -> peer.flood().isEmpty())
                .count();
        return "snooping, " + Plural.of(groups, "group") + " joined here, "
                + status.kernelError()
                        .map(error -> "not filtered by the kernel (" + error + ")")
                        .orElse("filtered to " + filtered + " of " + Plural.of(peers, "peer"));
    }

    static int groups(MulticastStatus status) {
        return status.local().members().keySet().size();
    }

    /** The interfaces on this node that have joined at least one group. */
    static int subscribers(MulticastStatus status) {
        return Set.copyOf(status.local().members().values()).size();
    }

    /** The section {@code Multicast} of the report. */
    public static MulticastReport report(MulticastStatus status, RouterReport router) {
        CopyCounts copies = status.copies();
        return new MulticastReport(
                status.kernelError(),
                status.local().flood(),
                new MulticastReport.Counts(
                        groups(status),
                        subscribers(status),
                        copies.sentPackets(),
                        copies.sentBytes(),
                        copies.suppressedPackets(),
                        copies.suppressedBytes(),
                        status.peers().size()),
                new GroupListingBuilder(status, router).floodedPeers());
    }

    /** The data of the web page's section on multicast. */
    public static JsonRecord webPage(MulticastStatus status, RouterReport router) {
        Map<String, List<FloodedNode>> byReason = new GroupListingBuilder(status, router)
                .flooded().stream()
                        .collect(Collectors.groupingBy(FloodedNode::reason, LinkedHashMap::new, Collectors.toList()));
        return new Section(
                groups(status),
                subscribers(status),
                status.copies().sentBytes(),
                status.copies().suppressedBytes(),
                byReason.entrySet().stream()
                        .map(reason -> flooded(reason.getKey(), reason.getValue()))
                        .toList(),
                status.kernelError());
    }

    private record Section(
            int groups, int subscribers, long sent, long suppressed, List<Flooded> flooded, Optional<String> error)
            implements JsonRecord {}

    private record Flooded(String reason, int count, List<String> names) implements JsonRecord {}

    private static Flooded flooded(String reason, List<FloodedNode> nodes) {
        return new Flooded(
                FloodReasonText.ofCode(reason),
                nodes.size(),
                nodes.stream()
                        .limit(NAMED)
                        .map(node -> PeerId.displayName(node.name(), node.nickName()))
                        .toList());
    }
}
