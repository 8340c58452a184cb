package io.fastdp.multicast.feature;

import io.fastdp.diagnostics.doctor.check.Check;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import io.fastdp.diagnostics.doctor.reading.AgentSnapshot;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.status.FloodReasonText;
import io.fastdp.multicast.status.MulticastReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The {@code fastdp doctor} check of a node with {@code --multicast-snooping}: it reports the faults that make the node
 * flood multicast, or ask for all groups. They are warnings, because no datagram is lost.
 */
final class SnoopingCheck implements Check {
    private static final String OR_TURN_OFF = "; or remove --multicast-snooping";

    @Override
    public List<Finding> of(NodeReadings readings) {
        Optional<MulticastReport> report = lasting(readings.agent());
        List<Finding> findings = new ArrayList<>();
        report.flatMap(MulticastReport::error)
                .ifPresent(error -> findings.add(Finding.of(
                        Severity.WARNING,
                        "the kernel refuses the multicast filter, so this node sends all groups to all nodes over VXLAN",
                        "run `modprobe nf_tables`, or use a kernel that has nftables for IPv4 and IPv6; the agent"
                                + " retries by itself" + OR_TURN_OFF,
                        error)));
        report.flatMap(MulticastReport::flood)
                .filter(FloodReasonText::isFault)
                .ifPresent(reason -> findings.add(flooded(reason)));
        return findings;
    }

    private static Finding flooded(FloodReason reason) {
        return Finding.of(
                Severity.WARNING,
                "this node is sent all multicast groups: " + FloodReasonText.of(reason),
                FloodReasonText.toDo(reason) + OR_TURN_OFF);
    }

    /** What the agent reported about multicast snooping both at the start of the scan and at its end. */
    static Optional<MulticastReport> lasting(AgentSnapshot agent) {
        MulticastReport before = agent.earlier()
                .flatMap(it -> it.section(MulticastReport.SECTION))
                .orElse(null);
        if (before == null) {
            return Optional.empty();
        }
        return agent.report()
                .flatMap(it -> it.section(MulticastReport.SECTION))
                .map(now -> new MulticastReport(
                        before.error().isPresent() ? now.error() : Optional.empty(),
                        before.flood().equals(now.flood()) ? now.flood() : Optional.empty(),
                        now.counts(),
                        now.floodedPeers().stream()
                                .filter(Set.copyOf(before.floodedPeers())::contains)
                                .toList()));
    }
}
