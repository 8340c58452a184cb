package io.fastdp.agent.http;

import io.fastdp.agent.feature.FeatureSnapshot;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.IpamFormatter;
import io.fastdp.agent.status.ProblemCollector;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.DataPathReport;
import io.fastdp.diagnostics.report.RouterReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Completes the {@link AgentReport} with the sections that other modules' snapshots provide. Pure. */
final class ReportBuilder {
    private ReportBuilder() {}

    static AgentReport of(AgentStatus status) {
        return of(status, status.router(), true);
    }

    /** Omits the large tables of the features and of the router, except for the given MAC addresses. */
    static AgentReport withoutTables(AgentStatus status, List<String> macs) {
        return of(status, status.router().withoutTables(macs), false);
    }

    private static AgentReport of(AgentStatus status, RouterReport router, boolean tables) {
        AgentStatus.Host host = status.host();
        List<Problem> problems = new ArrayList<>(ProblemCollector.withNotReadyReason(status));
        status.health().hang().ifPresent(text -> problems.add(new Problem(ProblemCode.AGENT_HUNG, text)));
        return new AgentReport(
                status.ready(),
                Optional.of(status.version()),
                AgentReport.VersionCheck.DISABLED,
                router,
                Optional.of(host.role()).filter(role -> role != NetworkRole.PRIMARY),
                host.ipam().map(IpamFormatter::report),
                host.ipv6(),
                host.formerIpv6(),
                tables ? FeatureSnapshot.sections(status) : FeatureSnapshot.sectionsWithoutTables(status),
                host.restrictsApi() ? Optional.of(true) : Optional.empty(),
                host.declined(),
                Optional.of(status.parts()),
                Optional.of(problems),
                Optional.of(status.dataPath()).filter(DataPathReport::isChosen),
                host.ipam().map(IpamFormatter::readiness));
    }
}
