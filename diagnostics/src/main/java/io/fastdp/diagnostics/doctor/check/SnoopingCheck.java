package io.fastdp.diagnostics.doctor.check;

import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.report.FloodReasonText;
import io.fastdp.diagnostics.report.MulticastReport;
import io.fastdp.multicast.group.FloodReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The {@code fastdp doctor} check of a node with {@code --multicast-snooping}: it reports the faults that make the node
 * flood multicast, or ask for all groups. They are warnings, because no datagram is lost.
 */
final class SnoopingCheck implements Check {
    private static final String OR_TURN_OFF = "; or remove --multicast-snooping";

    @Override
    public List<Finding> of(NodeReadings readings) {
        Optional<MulticastReport> report = readings.lastingMulticast();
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
}
