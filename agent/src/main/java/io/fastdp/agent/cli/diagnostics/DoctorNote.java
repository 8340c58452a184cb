package io.fastdp.agent.cli.diagnostics;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.common.collect.ListMultimap;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.diagnostics.flooding.FloodedTraffic;
import io.fastdp.diagnostics.report.FloodReasonText;
import io.fastdp.diagnostics.report.MulticastReport;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.multicast.group.FloodReason;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A note of {@code fastdp doctor} on how this node's configuration could be improved. That is advice, and not a
 * fault. Immutable.
 *
 * @param details the further fields of the note's JSON form
 */
record DoctorNote(String what, String toDo, @JsonUnwrapped JsonRecord details) implements JsonRecord {
    private static final double MEGABIT = 1e6;

    record Versions(Map<String, List<String>> versions) implements JsonRecord {}

    private record Peers(Optional<String> reason, List<String> peers) implements JsonRecord {}

    private record Rate(long bitsPerSecond) implements JsonRecord {}

    DoctorNote(String what, String toDo) {
        this(what, toDo, new RpcKind.Empty());
    }

    /** @param peers the nodes on this node's Ethernet segment to which traffic is not encrypted */
    static List<DoctorNote> ofDirectRouting(List<String> peers) {
        if (peers.isEmpty()) {
            return List.of();
        }
        return List.of(new DoctorNote(
                (peers.size() == 1 ? "1 other node is" : peers.size() + " other nodes are")
                        + " on this node's Ethernet segment, where pod traffic could be routed without a tunnel, which"
                        + " is faster",
                "if pod addresses may appear on that segment, start the agents with --direct-routing"
                        + " (DIRECT_ROUTING=1)",
                new Peers(Optional.empty(), peers)));
    }

    /** Names the nodes without {@code --isolate-subnets}, if others have it. */
    static List<DoctorNote> ofIsolation(ListMultimap<Boolean, String> isolating) {
        if (isolating.keySet().size() < 2) {
            return List.of();
        }
        return List.of(new DoctorNote(
                "the isolated networks are open on " + DoctorCommand.names(isolating.get(false)),
                "start all agents with --isolate-subnets (ISOLATE_SUBNETS=1)",
                new Peers(Optional.empty(), isolating.get(false))));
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
                        .add(
                                peer.nickName().isEmpty()
                                        ? peer.name()
                                        : LogMessageFormatter.singleLine(peer.nickName())));
        List<DoctorNote> notes = new ArrayList<>();
        byReason.forEach((reason, nodes) -> notes.add(new DoctorNote(
                DoctorCommand.names(nodes) + (nodes.size() == 1 ? " is" : " are") + " sent all multicast groups: "
                        + FloodReasonText.of(reason),
                FloodReasonText.toDo(reason),
                new Peers(Optional.of(reason.code()), nodes))));
        return notes;
    }

    /** Returns the lines of the note. */
    String text() {
        return "note: " + what + "\n    fix: " + toDo + "\n";
    }
}
