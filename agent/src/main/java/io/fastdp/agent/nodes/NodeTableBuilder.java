package io.fastdp.agent.nodes;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.net.InetAddresses;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.base.text.Abridged;
import io.fastdp.controller.membership.KnownMember;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.peer.PeerName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** Combines the roster with the members' summaries. Pure. */
final class NodeTableBuilder {
    private static final int MAX_NAMES = 4;

    private final Roster roster;
    private final AgentStatus status;
    private final Map<PeerName, Answer> answers;
    private final Map<String, ConnectionReport> connections = new HashMap<>();
    private final Map<String, String> nextHops;
    private final ListMultimap<PeerName, String> disagreements = ArrayListMultimap.create();
    private final List<String> differences = new ArrayList<>();

    /** A member's summary, or else the reason why it has sent none. */
    record Answer(Optional<NodeSummary> summary, String whyNot) {}

    private NodeTableBuilder(Roster roster, AgentStatus status, Map<PeerName, Answer> answers) {
        this.roster = roster;
        this.status = status;
        this.answers = answers;
        this.nextHops = status.router().nextHops();
        status.router()
                .connections()
                .forEach(each -> each.peer().ifPresent(peer -> connections.put(peer.name(), each)));
    }

    static NodeTable build(Roster roster, AgentStatus status, Map<PeerName, Answer> answers) {
        return new NodeTableBuilder(roster, status, answers).build();
    }

    private NodeTable build() {
        List<KnownMember> shown = roster.entries().stream()
                .filter(each -> !each.hasLeft() || roster.isPresent(each))
                .sorted(Comparator.comparing(KnownMember::label).thenComparing(KnownMember::name))
                .toList();
        Map<KnownMember, NodeSummary> summaries = new LinkedHashMap<>();
        shown.stream()
                .filter(roster::isPresent)
                .forEach(each -> answer(each).summary().ifPresent(it -> summaries.put(each, it)));
        for (String flag : keys(summaries, NodeSummary::settings)) {
            compare(
                    "--" + flag,
                    Maps.transformValues(summaries, each -> each.settings().getOrDefault(flag, "the default")));
        }
        for (String network : keys(summaries, NodeSummary::networks)) {
            Map<KnownMember, NodeSummary> having =
                    Maps.filterValues(summaries, each -> each.networks().containsKey(network));
            compare(
                    "the subnet of the Docker network " + network,
                    Maps.transformValues(having, each -> each.networks().getOrDefault(network, "")));
        }
        return new NodeTable(shown.stream().map(this::row).toList(), differences);
    }

    private static Set<String> keys(
            Map<KnownMember, NodeSummary> summaries, Function<NodeSummary, Map<String, String>> part) {
        Set<String> all = new TreeSet<>();
        summaries.values().forEach(each -> all.addAll(part.apply(each).keySet()));
        return all;
    }

    /** Reports the members that differ from the majority, or all of them if there is a tie. */
    private void compare(String subject, Map<KnownMember, String> values) {
        Map<String, List<KnownMember>> groups = new TreeMap<>();
        values.forEach((member, value) ->
                groups.computeIfAbsent(value, any -> new ArrayList<>()).add(member));
        if (groups.size() < 2) {
            return;
        }
        List<Map.Entry<String, List<KnownMember>>> smallestFirst = groups.entrySet().stream()
                .sorted(Comparator.comparingInt(each -> each.getValue().size()))
                .toList();
        List<String> parts = Lists.transform(
                smallestFirst,
                each -> each.getKey() + " on "
                        + Abridged.join(Lists.transform(each.getValue(), KnownMember::label), MAX_NAMES));
        String text = subject + " is " + Abridged.join(parts, MAX_NAMES, ", but ");
        differences.add(text);
        int largest = smallestFirst.getLast().getValue().size();
        boolean isTie = smallestFirst.get(groups.size() - 2).getValue().size() == largest;
        groups.values().stream()
                .filter(group -> isTie || group.size() < largest)
                .flatMap(List::stream)
                .forEach(member -> disagreements.put(member.name(), text));
    }

    private Answer answer(KnownMember member) {
        return answers.getOrDefault(member.name(), new Answer(Optional.empty(), "it has only just connected"));
    }

    private NodeTable.Row row(KnownMember member) {
        String peer = member.name().toString();
        boolean isPresent = roster.isPresent(member);
        Optional<NodeSummary> summary = isPresent ? answer(member).summary() : Optional.empty();
        Optional<ConnectionReport> connection = Optional.ofNullable(connections.get(peer));
        NodeTable.Path path = isPresent ? path(peer, connection) : NodeTable.Path.NONE;
        List<String> problems = new ArrayList<>();
        if (!isPresent) {
            problems.add(whyAbsent(member));
        } else if (summary.isEmpty()) {
            problems.add("its health is unknown: " + answer(member).whyNot());
        } else if (path == NodeTable.Path.NONE) {
            problems.add("no frames arrive from here");
        }
        summary.ifPresent(it -> problems.addAll(it.problems()));
        problems.addAll(disagreements.get(member.name()));
        NodeTable.State known = summary.isPresent() ? NodeTable.State.UP : NodeTable.State.UNKNOWN;
        return new NodeTable.Row(
                member.label(),
                peer,
                path == NodeTable.Path.SELF
                        ? ownAddress()
                        : connection
                                .flatMap(ConnectionReport::ipAddress)
                                .map(InetAddresses::toAddrString)
                                .or(() -> Roster.address(member)),
                isPresent ? known : NodeTable.State.ABSENT,
                isPresent || member.lastSeen() == 0
                        ? Optional.empty()
                        : Optional.of(Instant.ofEpochSecond(member.lastSeen())),
                path,
                connection.filter(each -> each.overlay().isPresent()).map(ConnectionReport::encrypted),
                summary.map(NodeSummary::version),
                summary.map(NodeSummary::containers),
                problems);
    }

    private String whyAbsent(KnownMember member) {
        boolean hasOtherPassword = status.health().problems().stream()
                .anyMatch(each -> each.code() == ProblemCode.MEMBER_PASSWORD
                        && each.peer().equals(Optional.of(member.name().toString())));
        return hasOtherPassword ? "it has another password" : "it is down or cut off";
    }

    private NodeTable.Path path(String peer, Optional<ConnectionReport> connection) {
        if (peer.equals(status.router().name())) {
            return NodeTable.Path.SELF;
        }
        if (!nextHops.getOrDefault(peer, peer).equals(peer)) {
            return NodeTable.Path.RELAYED;
        }
        return switch (connection
                .filter(ConnectionReport::isEstablished)
                .flatMap(ConnectionReport::overlay)
                .orElse("")) {
            case "fastdp" -> NodeTable.Path.FASTDP;
            case "sleeve" -> NodeTable.Path.SLEEVE;
            default -> NodeTable.Path.NONE;
        };
    }

    /** The address at which another member sees this node. */
    private Optional<String> ownAddress() {
        return status.router().peers().stream()
                .flatMap(each -> each.links().stream())
                .filter(link -> link.name().equals(status.router().name()))
                .map(link -> Mesh.hostOf(link.address()))
                .filter(InetAddresses::isInetAddress)
                .findFirst();
    }
}
