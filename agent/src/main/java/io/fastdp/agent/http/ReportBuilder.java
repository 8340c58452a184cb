package io.fastdp.agent.http;

import io.fastdp.agent.feature.DirectRoutingFormatter;
import io.fastdp.agent.feature.FixedRangeFormatter;
import io.fastdp.agent.feature.MulticastFormatter;
import io.fastdp.agent.feature.NatFormatter;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.IpamFormatter;
import io.fastdp.agent.status.ProblemCollector;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.CacheReport;
import io.fastdp.diagnostics.report.DataPathReport;
import io.fastdp.diagnostics.report.EspOffloadReport;
import io.fastdp.diagnostics.report.FlowHistoryReport;
import io.fastdp.diagnostics.report.GuestReport;
import io.fastdp.diagnostics.report.IsolationReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.direct.DirectRoutingStatus;
import io.fastdp.ebpf.CacheStatus;
import io.fastdp.fixed.FixedStatus;
import io.fastdp.guard.GuardStatus;
import io.fastdp.multicast.MulticastStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Completes the {@link AgentReport} with the sections that other modules' snapshots provide. Pure. */
final class ReportBuilder {
    private ReportBuilder() {}

    static AgentReport of(AgentStatus status) {
        return of(status, status.router(), true);
    }

    /** Omits the DNS entries and the router's large tables, except for the given MAC addresses. */
    static AgentReport withoutTables(AgentStatus status, List<String> macs) {
        return of(status, status.router().withoutTables(macs), false);
    }

    private static CacheReport report(CacheStatus cache) {
        return new CacheReport(
                cache.state().name().toLowerCase(Locale.ROOT), cache.summary(), cache.containers(), cache.cards());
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
                status.feature(DirectRoutingStatus.class).map(DirectRoutingFormatter::report),
                status.feature(CacheStatus.class).map(ReportBuilder::report),
                status.feature(EspOffloadReport.class),
                NatFormatter.report(status),
                status.feature(FixedStatus.class).map(FixedRangeFormatter::report),
                status.feature(GuestReport.class),
                status.feature(FlowHistoryReport.class),
                status.feature(MulticastStatus.class)
                        .map(multicast -> MulticastFormatter.report(multicast, status.router())),
                status.feature(GuardStatus.class).map(guard -> guard.state().code()),
                status.feature(IsolationReport.class),
                host.restrictsApi() ? Optional.of(true) : Optional.empty(),
                status.names().map(names -> DnsHandler.report(names, tables)),
                Optional.of(status.parts()),
                Optional.of(problems),
                Optional.of(status.dataPath()).filter(DataPathReport::isChosen),
                host.ipam().map(IpamFormatter::readiness));
    }
}
