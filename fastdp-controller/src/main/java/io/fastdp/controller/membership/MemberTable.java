package io.fastdp.controller.membership;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import com.google.common.net.InetAddresses;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The addresses of the network's members, absent ones included, and those of Kubernetes' Nodes. Each method that changes the
 * table returns whether the saved form has changed. Not thread-safe.
 */
final class MemberTable {
    /** Twice as many as can be in a mesh at once. Beyond that, the oldest entry of an absent member is dropped. */
    static final int MAX_MEMBERS = 8192;

    static final int MAX_ADDRESSES = 8;

    /** A present member loses an address that it has not used for this long, because another host may have it by now. */
    static final Duration UNUSED_LIMIT = Duration.ofDays(1);

    /** Holds the addresses whose members are not known by name. No peer can have this name. */
    private static final PeerName UNNAMED = PeerName.of(0);

    private static final int VERSION = 1;

    private final Map<PeerName, Member> members = new LinkedHashMap<>();
    private Set<InetAddress> nodes = Set.of();
    private Map<PeerName, Set<InetAddress>> present = Map.of();

    private static final class Member {
        /** The oldest comes first. */
        private final Set<InetAddress> addresses = new LinkedHashSet<>();

        private final Map<InetAddress, Duration> unusedSince = new HashMap<>();
        private boolean ownsRange;
    }

    private record Saved(int version, List<SavedMember> members, List<String> nodes) implements JsonRecord {}

    private record SavedMember(String name, List<String> addresses, boolean ownsRange) implements JsonRecord {}

    static MemberTable decode(byte[] json) throws IOException {
        Saved saved = JsonField.parse(json).as(Saved.class);
        if (saved.version() != VERSION) {
            throw new IOException("this release cannot read version " + saved.version() + " of its format");
        }
        MemberTable table = new MemberTable();
        try {
            for (SavedMember each : saved.members()) {
                Member member = table.member(PeerName.parse(each.name()));
                member.addresses.addAll(parse(each.addresses()));
                member.ownsRange = each.ownsRange();
            }
            table.nodes = parse(saved.nodes());
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
        return table;
    }

    byte[] encode() {
        List<SavedMember> all = members.entrySet().stream()
                .map(each -> new SavedMember(
                        each.getKey().toString(), format(each.getValue().addresses), each.getValue().ownsRange))
                .toList();
        return JsonWriter.compact(new Saved(VERSION, all, format(nodes))).getBytes(StandardCharsets.UTF_8);
    }

    private static Set<InetAddress> parse(List<String> addresses) {
        return addresses.stream().map(InetAddresses::forString).collect(ImmutableSet.toImmutableSet());
    }

    private static List<String> format(Set<InetAddress> addresses) {
        return addresses.stream().map(InetAddresses::toAddrString).toList();
    }

    /** The addresses of all members and Nodes. */
    Set<InetAddress> addresses() {
        ImmutableSet.Builder<InetAddress> all = ImmutableSet.builder();
        members.values().forEach(member -> all.addAll(member.addresses));
        return all.addAll(nodes).build();
    }

    Set<InetAddress> nodes() {
        return nodes;
    }

    boolean setNodes(Set<InetAddress> addresses) {
        boolean hasChanged = !nodes.equals(addresses);
        nodes = ImmutableSet.copyOf(addresses);
        return hasChanged;
    }

    /** Records which members are in the mesh now, and at which addresses. */
    boolean observe(Map<PeerName, Set<InetAddress>> seen) {
        present = seen;
        boolean hasChanged = false;
        for (Map.Entry<PeerName, Set<InetAddress>> each : seen.entrySet()) {
            hasChanged |= add(each.getKey(), each.getValue());
        }
        return hasChanged;
    }

    boolean add(PeerName name, Set<InetAddress> addresses) {
        Member member = member(name);
        boolean hasChanged = false;
        for (InetAddress address : Iterables.limit(addresses, MAX_ADDRESSES)) {
            member.unusedSince.remove(address);
            hasChanged |= member.addresses.add(address);
        }
        while (member.addresses.size() > MAX_ADDRESSES) {
            InetAddress oldest = member.addresses.stream()
                    .filter(address -> !addresses.contains(address))
                    .findFirst()
                    .orElseGet(member.addresses.iterator()::next);
            member.addresses.remove(oldest);
            member.unusedSince.remove(oldest);
        }
        return hasChanged;
    }

    /** Adds the addresses of members whose names are not known. They expire unless a member appears there. */
    boolean addUnnamed(Collection<InetAddress> addresses) {
        return !addresses.isEmpty() && member(UNNAMED).addresses.addAll(addresses);
    }

    private Member member(PeerName name) {
        if (members.size() >= MAX_MEMBERS && !members.containsKey(name)) {
            members.remove(members.keySet().stream()
                    .filter(each -> !present.containsKey(each))
                    .findFirst()
                    .orElseGet(members.keySet().iterator()::next));
        }
        return members.computeIfAbsent(name, any -> new Member());
    }

    /**
     * Removes the absent members whose address ranges were taken over, as {@code rmpeer} and the deletion of a Node do.
     *
     * @param owners the peers that own a range; empty while there is no ring, so that a new ring removes no member
     */
    boolean onRing(Set<PeerName> owners) {
        boolean hasChanged = !owners.isEmpty()
                && members.entrySet()
                        .removeIf(each -> each.getValue().ownsRange
                                && !owners.contains(each.getKey())
                                && !present.containsKey(each.getKey()));
        for (Map.Entry<PeerName, Member> each : members.entrySet()) {
            boolean ownsRange = owners.contains(each.getKey());
            hasChanged |= each.getValue().ownsRange != ownsRange;
            each.getValue().ownsRange = ownsRange;
        }
        return hasChanged;
    }

    /** Removes the addresses that have been unused for {@link #UNUSED_LIMIT}. An absent member keeps all of its own. */
    boolean expire(Duration now) {
        boolean hasChanged = false;
        for (Map.Entry<PeerName, Member> each : members.entrySet()) {
            Member member = each.getValue();
            Set<InetAddress> used = present.getOrDefault(each.getKey(), Set.of());
            if (used.isEmpty() && !each.getKey().equals(UNNAMED)) {
                member.unusedSince.clear();
                continue;
            }
            hasChanged |= member.addresses.removeIf(address -> !used.contains(address)
                    && now.minus(member.unusedSince.computeIfAbsent(address, any -> now))
                                    .compareTo(UNUSED_LIMIT)
                            >= 0);
            member.unusedSince.keySet().retainAll(member.addresses);
        }
        members.values().removeIf(member -> member.addresses.isEmpty());
        return hasChanged;
    }
}
