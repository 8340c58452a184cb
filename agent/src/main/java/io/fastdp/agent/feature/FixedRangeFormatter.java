package io.fastdp.agent.feature;

import io.fastdp.agent.status.AgentStatus;
import io.fastdp.base.json.JsonObject;
import io.fastdp.diagnostics.report.FixedRangeReport;
import io.fastdp.fixed.FixedStatus;
import java.util.List;

/** Describes the fixed range for the report, the status and the list of addresses. Pure. */
public final class FixedRangeFormatter {
    private FixedRangeFormatter() {}

    public static FixedRangeReport report(FixedStatus fixed) {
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
        return fixed.range() + "; " + pods + (pods == 1 ? " pod has a fixed address" : " pods have fixed addresses");
    }

    /** The member {@code fixed} of {@code GET /ip}. */
    public static List<JsonObject> pods(AgentStatus status) {
        return status.feature(FixedStatus.class).stream()
                .flatMap(fixed -> report(fixed).pods().stream())
                .map(each -> new JsonObject()
                        .with("addr", each.address())
                        .with("pod", each.name())
                        .with("node", each.node()))
                .toList();
    }
}
