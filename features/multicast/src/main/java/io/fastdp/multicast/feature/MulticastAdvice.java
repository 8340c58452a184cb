package io.fastdp.multicast.feature;

import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.controller.device.NetAdminCapability;
import io.fastdp.diagnostics.doctor.finding.DoctorNote;
import io.fastdp.diagnostics.doctor.reading.DoctorScan;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.multicast.flooding.FloodSampler;
import io.fastdp.multicast.flooding.FloodedTraffic;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.status.FloodReasonText;
import io.fastdp.multicast.status.MulticastReport;
import io.fastdp.netlink.NetlinkKernel;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Decides what {@code fastdp doctor} notes about multicast. */
final class MulticastAdvice {
    /** The multicast frames that the bridge must count during the scan for its traffic to be sampled. */
    private static final int MIN_MULTICAST_FRAMES = 15;

    private static final double MEGABIT = 1e6;

    /** Weave Net neither filters nor announces its groups. */
    private record Rate(long bitsPerSecond) implements DoctorNote.NeedsOtherAgents {}

    private MulticastAdvice() {}

    static List<DoctorNote> notes(AgentReport report, NodeReadings readings, DoctorScan scan, NetlinkKernel kernel) {
        return SnoopingCheck.lasting(readings.agent())
                .map(MulticastAdvice::ofFloodedNodes)
                .orElseGet(() -> ofFloodedTraffic(flooded(report, readings, scan, kernel)));
    }

    /** Suggests multicast snooping if it could save much. */
    static List<DoctorNote> ofFloodedTraffic(FloodedTraffic traffic) {
        if (!traffic.isLarge()) {
            return List.of();
        }
        return List.of(new DoctorNote(
                String.format(
                        Locale.ROOT,
                        "multicast that is flooded to all nodes is %d%% of this node's traffic (%.1f Mbit/s); %s",
                        traffic.percent(),
                        traffic.flooded() / MEGABIT,
                        traffic.sent() >= traffic.unwanted()
                                ? "each node gets a copy, whether or not it has a subscriber"
                                : "this node receives groups that none of its containers has joined"),
                "if all receivers join their groups, start the agents with --multicast-snooping"
                        + " (MULTICAST_SNOOPING=1)",
                new Rate(traffic.flooded())));
    }

    /** One note for each reason why nodes are sent all groups. A fault of this node is a finding instead. */
    static List<DoctorNote> ofFloodedNodes(MulticastReport report) {
        Map<FloodReason, List<String>> byReason = new EnumMap<>(FloodReason.class);
        report.flood()
                .filter(reason -> !FloodReasonText.isFault(reason))
                .ifPresent(reason -> byReason.put(reason, new ArrayList<>(List.of("this node"))));
        report.floodedPeers()
                .forEach(peer -> byReason.computeIfAbsent(peer.reason(), reason -> new ArrayList<>())
                        .add(LogMessageFormatter.singleLine(PeerId.displayName(peer.name(), peer.nickName()))));
        List<DoctorNote> notes = new ArrayList<>();
        byReason.forEach((reason, nodes) -> notes.add(new DoctorNote(
                DoctorNote.names(nodes) + (nodes.size() == 1 ? " is" : " are") + " sent all multicast groups: "
                        + FloodReasonText.of(reason),
                FloodReasonText.toDo(reason),
                new DoctorNote.Peers(Optional.of(reason.code()), nodes))));
        return notes;
    }

    /** Samples the multicast of a node without snooping, unless that was declined, or there is little of it or only one other node. */
    private static FloodedTraffic flooded(
            AgentReport report, NodeReadings readings, DoctorScan scan, NetlinkKernel kernel) {
        String bridge = readings.devices().bridge();
        boolean couldSave = report.section(MulticastReport.SECTION).isEmpty()
                && !report.declined().contains("multicast-snooping")
                && report.router().nextHops().size() > 2;
        if (!couldSave || readings.host().increaseOf("multicast " + bridge) < MIN_MULTICAST_FRAMES) {
            return FloodedTraffic.NONE;
        }
        if (!NetAdminCapability.isGiven()) {
            scan.markUnknown("multicast traffic", "run as root");
            return FloodedTraffic.NONE;
        }
        int neighbours = (int) readings.agent().connections().stream()
                .filter(ConnectionReport::isEstablished)
                .count();
        return scan.read(
                "multicast traffic", FloodedTraffic.NONE, () -> FloodSampler.sample(kernel, bridge, neighbours));
    }
}
