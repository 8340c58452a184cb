package io.fastdp.diagnostics.doctor.check;

import io.fastdp.base.log.ProblemCode;
import io.fastdp.base.text.Abridged;
import io.fastdp.controller.attach.PodInterfaceSnapshot;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.IpamReport;
import io.fastdp.diagnostics.report.IsolationReport;
import io.fastdp.ipam.address.Cidr;
import java.util.ArrayList;
import java.util.List;

/** Notes the refused hosts, and the optional protections that are off or incomplete. None of that is a fault. */
final class SecurityAdvice {
    private static final int NAMED = 10;

    private SecurityAdvice() {}

    static List<Finding> notes(AgentReport report, List<PodInterfaceSnapshot> pods) {
        List<Finding> notes = new ArrayList<>(refusedHosts(report));
        if (report.host().isPresent()
                && report.isolation().isEmpty()
                && report.mode().isEmpty()
                && !report.declined().contains("isolate-subnets")
                && mayUseSubnets(report, pods)) {
            notes.add(Finding.note(
                    "containers of different subnets can hear each other",
                    "unless you depend on that, start the agents with --isolate-subnets (ISOLATE_SUBNETS=1)"));
        }
        report.isolation()
                .map(IsolationReport::containersToRecreate)
                .filter(all -> !all.isEmpty())
                .ifPresent(all -> notes.add(Finding.note(
                        "these containers were attached without --isolate-subnets, so they are not isolated, and do not reach newer ones of their subnet: "
                                + Abridged.join(all, NAMED),
                        "recreate them")));
        return notes;
    }

    /** Names the hosts that the agent has refused. That is no fault of this node, because they may be strangers. */
    private static List<Finding> refusedHosts(AgentReport report) {
        return report.problems().orElse(List.of()).stream()
                .filter(problem -> problem.code() == ProblemCode.ADDRESS_NOT_ADMITTED)
                .map(problem -> Finding.note(
                        problem.text(),
                        "admit only a host that is yours; --admit admits whole networks, such as those behind NAT"))
                .toList();
    }

    /** A node with a name server is a Docker host. */
    private static boolean mayUseSubnets(AgentReport report, List<PodInterfaceSnapshot> pods) {
        IsolatedSubnets ifOn = report.ipam().map(IpamReport::subnetsIfIsolated).orElse(IsolatedSubnets.NONE);
        return ifOn.isOn()
                && (report.dns().isPresent()
                        || pods.stream()
                                .flatMap(pod -> Cidr.ipv4(pod.addresses()).stream())
                                .anyMatch(each -> ifOn.networkOf(each).isPresent()));
    }
}
