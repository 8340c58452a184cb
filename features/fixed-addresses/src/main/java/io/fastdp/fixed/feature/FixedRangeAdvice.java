package io.fastdp.fixed.feature;

import io.fastdp.base.text.Abridged;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.report.AgentReport;
import java.util.List;
import java.util.Optional;

/** Lists the containers of this node that keep pods from addresses of the fixed range. */
final class FixedRangeAdvice {
    private static final int NAMED = 10;

    private FixedRangeAdvice() {}

    static Optional<Finding> note(AgentReport report) {
        List<String> holders = report.fixedRange().stream()
                .flatMap(fixed -> fixed.holders().stream())
                .filter(each ->
                        !each.fixed() && each.node().equals(report.router().nickName()))
                .map(each -> each.name() + " (" + each.address() + ")")
                .toList();
        return report.fixedRange()
                .filter(any -> !holders.isEmpty())
                .map(fixed -> Finding.note(
                        "no pod can ask for these addresses of the fixed range " + fixed.range()
                                + ", which were claimed, or allocated earlier: " + Abridged.join(holders, NAMED),
                        "if a pod needs one of them, recreate its container, or release it with `fastdp ip free`"));
    }
}
