package io.fastdp.diagnostics.doctor.check;

import io.fastdp.base.text.Abridged;
import io.fastdp.controller.attach.PodInterfaceSnapshot;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.IpamReport;
import io.fastdp.diagnostics.report.IsolationReport;
import io.fastdp.ipam.address.Cidr;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Notes the protections that are off or incomplete. They are optional, so none of that is a fault. */
final class SecurityAdvice {
    private static final int NAMED = 10;

    private SecurityAdvice() {}

    static List<Finding> notes(AgentReport report, List<PodInterfaceSnapshot> pods) {
        List<Finding> notes = new ArrayList<>();
        if (report.host().isPresent()) {
            flagsThatAreOff(report, pods).ifPresent(notes::add);
        }
        if (report.isolation().isPresent() && report.lacksPassword()) {
            notes.add(Finding.note(
                    "without a password, a container can get into another network through the nodes' tunnel ports",
                    "give all nodes a password"));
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

    private static Optional<Finding> flagsThatAreOff(AgentReport report, List<PodInterfaceSnapshot> pods) {
        Map<String, String> gaps = new LinkedHashMap<>();
        if (report.restrictedApi().isEmpty()) {
            gaps.put(
                    "--restrict-api (RESTRICT_API=1)",
                    "the control API accepts changes from every user who reaches it");
        }
        if (report.isolation().isEmpty() && report.mode().isEmpty() && mayUseSubnets(report, pods)) {
            gaps.put("--isolate-subnets (ISOLATE_SUBNETS=1)", "containers of different subnets can hear each other");
        }
        return gaps.isEmpty()
                ? Optional.empty()
                : Optional.of(Finding.note(
                        String.join(", and ", gaps.values()),
                        "unless you depend on that, start the agents with " + String.join(" and ", gaps.keySet())));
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
