package io.fastdp.agent.nodes;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.net.InetAddresses;
import io.fastdp.agent.status.AgentControl;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.controller.membership.KnownMember;
import io.fastdp.controller.membership.Members;
import io.fastdp.diagnostics.report.PeerReport;
import io.fastdp.mesh.peer.PeerName;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The peers that count as members: those in the mesh, those in the list of members, and those that own addresses. Immutable.
 *
 * @param entries includes a removed member while it is in the mesh or owns addresses
 * @param present the peer names of those in the mesh
 */
public record Roster(List<KnownMember> entries, Set<String> present) {
    public static Roster of(AgentControl agent, AgentStatus status) {
        Map<PeerName, KnownMember> listed =
                Maps.uniqueIndex(agent.members().map(Members::entries).orElse(List.of()), KnownMember::name);
        Map<PeerName, KnownMember> all = new TreeMap<>(Maps.filterValues(listed, each -> !each.hasLeft()));
        Map<PeerName, String> others = new HashMap<>();
        status.host().ipam().stream()
                .flatMap(ipam -> ipam.entries().stream())
                .filter(entry -> !entry.peer().isUnknown())
                .forEach(entry -> others.put(entry.peer(), entry.nickName()));
        status.router().peers().forEach(peer -> others.put(PeerName.parse(peer.name()), peer.nickName()));
        others.forEach((name, nickName) -> {
            KnownMember known = listed.getOrDefault(name, new KnownMember(name, "", List.of(), 0, 0));
            all.put(
                    name,
                    known.nickName().isEmpty()
                            ? new KnownMember(name, nickName, known.addresses(), known.lastSeen(), known.epoch())
                            : known);
        });
        return new Roster(
                List.copyOf(all.values()),
                status.router().peers().stream().map(PeerReport::name).collect(Collectors.toUnmodifiableSet()));
    }

    public boolean isPresent(KnownMember member) {
        return present.contains(member.name().toString());
    }

    /** Returns the member with this peer name, or else all members with this nickname. */
    public List<KnownMember> named(String text) {
        List<KnownMember> byName = entries.stream()
                .filter(each -> each.name().toString().equalsIgnoreCase(text))
                .toList();
        return byName.isEmpty()
                ? entries.stream().filter(each -> each.nickName().equals(text)).toList()
                : byName;
    }

    /** Tells a member apart from its namesakes. */
    public String describe(KnownMember member) {
        return member.name()
                + address(member).map(at -> " at " + at).orElse("")
                + (isPresent(member) ? " (connected)" : " (absent)");
    }

    /** The address that a member has got last. */
    static Optional<String> address(KnownMember member) {
        return Lists.reverse(member.addresses()).stream().findFirst().map(InetAddresses::toAddrString);
    }

    Set<InetAddress> absentAddresses() {
        return entries.stream()
                .filter(each -> !isPresent(each))
                .flatMap(each -> each.addresses().stream())
                .collect(Collectors.toSet());
    }
}
