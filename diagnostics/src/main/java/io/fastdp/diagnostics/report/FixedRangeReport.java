package io.fastdp.diagnostics.report;

import io.fastdp.base.json.JsonRecord;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The section of an agent's report on the fixed range. Immutable.
 *
 * @param holders who uses its addresses on all nodes
 */
public record FixedRangeReport(String range, List<Holder> holders) implements JsonRecord.Capitalized {
    public static final Section<FixedRangeReport> SECTION = new Section<>("FixedRange", FixedRangeReport.class);

    /**
     * One use of an address.
     *
     * @param name the pod as {@code namespace/name}, or else the owner in the node's allocator
     * @param node the nickname of the node
     * @param fixed whether the pod has asked for the address; false for an explicit claim or an earlier allocation
     * @param reachable whether the reporting node reaches that node
     */
    public record Holder(String address, String name, String node, boolean fixed, boolean reachable)
            implements JsonRecord.Capitalized {}

    /** The pods that have fixed addresses. A pod on an unreachable node is left out if another has replaced it. */
    public List<Holder> pods() {
        Set<String> current =
                holders.stream().filter(Holder::reachable).map(Holder::address).collect(Collectors.toSet());
        return holders.stream()
                .filter(each -> each.fixed() && (each.reachable() || !current.contains(each.address())))
                .toList();
    }
}
