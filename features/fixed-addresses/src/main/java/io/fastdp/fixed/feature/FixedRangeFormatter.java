package io.fastdp.fixed.feature;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.fastdp.base.text.Abridged;
import io.fastdp.base.text.Plural;
import io.fastdp.diagnostics.doctor.finding.DoctorNote;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.report.FixedRangeReport;
import io.fastdp.fixed.FixedStatus;
import io.fastdp.fixed.reserved.ReservedAddress;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Describes the fixed range for the report, the status, the doctor and the list of addresses. Pure. */
final class FixedRangeFormatter {
    private static final int NAMED = 10;

    private FixedRangeFormatter() {}

    static FixedRangeReport report(FixedStatus fixed) {
        return new FixedRangeReport(
                fixed.range().toString(),
                fixed.holders().stream()
                        .map(each -> new FixedRangeReport.Holder(
                                each.use().address().getHostAddress(),
                                each.use().holder(),
                                each.node(),
                                each.use().isFixed(),
                                each.isReachable()))
                        .toList());
    }

    static String summary(FixedStatus fixed) {
        int pods = report(fixed).pods().size();
        long guests =
                fixed.reserved().stream().filter(each -> !each.isGateway()).count();
        return fixed.range() + "; " + Plural.of(pods, "pod has a fixed address", "pods have fixed addresses")
                + (guests == 0 ? "" : "; " + guests + " reserved")
                + fixed.reserved().stream()
                        .filter(ReservedAddress::isGateway)
                        .map(each -> "; gateway " + each.address().getHostAddress())
                        .collect(Collectors.joining());
    }

    /** The members {@code fixed} and {@code reserved} of {@code GET /ip}. Empty ones are left out. */
    static Map<String, Object> listing(FixedStatus fixed) {
        List<?> reserved = fixed.reserved().stream()
                .map(each -> ImmutableMap.of("addr", each.address().getHostAddress(), "name", each.name()))
                .toList();
        return ImmutableMap.copyOf(Maps.filterValues(
                ImmutableMap.of("fixed", pods(fixed), "reserved", reserved), list -> !list.isEmpty()));
    }

    private static List<?> pods(FixedStatus fixed) {
        return report(fixed).pods().stream()
                .map(each -> ImmutableMap.of("addr", each.address(), "pod", each.name(), "node", each.node()))
                .toList();
    }

    /** Lists the containers of a node that keep pods from addresses of the fixed range. */
    static List<DoctorNote> notes(FixedRangeReport fixed, String node) {
        List<String> holders = fixed.holders().stream()
                .filter(each -> !each.fixed() && each.node().equals(node))
                .map(each -> each.name() + " (" + each.address() + ")")
                .toList();
        if (holders.isEmpty()) {
            return List.of();
        }
        return List.of(DoctorNote.of(Finding.note(
                "no pod can ask for these addresses of the fixed range " + fixed.range()
                        + ", which were claimed, or allocated earlier: " + Abridged.join(holders, NAMED),
                "if a pod needs one of them, recreate its container, or release it with `fastdp ip free`")));
    }
}
