package io.fastdp.diagnostics.doctor.check;

import io.fastdp.base.log.ProblemCode;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.report.AgentReport;
import java.util.List;

/** Names the hosts that the agent has refused. That is no fault of this node, because they may be strangers. */
final class AdmissionAdvice {
    private AdmissionAdvice() {}

    static List<Finding> notes(AgentReport report) {
        return report.problems().orElse(List.of()).stream()
                .filter(problem -> problem.code() == ProblemCode.ADDRESS_NOT_ADMITTED)
                .map(problem -> Finding.note(
                        problem.text(),
                        "admit only a host that is yours; --admit admits whole networks, such as those behind NAT"))
                .toList();
    }
}
