package io.fastdp.controller.membership;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The network's members, absent ones included, and the addresses of Kubernetes' Nodes. A removed member keeps its entry for a
 * year, so that no gossip brings it back (ADR 86). Each method that changes the table returns whether the saved form has
 * changed. Not thread-safe.
 */
final class MemberTable {
    /** Twice as many as can be in a mesh at once. Beyond that, the member that has been absent longest is dropped. */
    static final int MAX_MEMBERS = 8192;

    static final int MAX_ADDRESSES = 8;

    /** A present member loses an address that it has not used for this long, because another host may have it by now. */
    static final Duration UNUSED_LIMIT = Duration.ofDays(1);

    static final Duration REMOVAL_LIFETIME = Duration.ofDays(365);

    /** The mesh drops a dead peer sooner. One that stays has returned, although its release cannot say so. */
    static final Duration RETURN_TIME = Duration.ofMinutes(5);

    /** How often the time of the last contact is saved for the present members. */
    private static final Duration CONTACT_INTERVAL = Duration.ofMinutes(10);

    private static final int MAX_EPOCH = 1 << 30;
    private static final int MAX_NICKNAME = 255;

    /** Holds the addresses whose members are not known by name. No peer can have this name. */
    private static final PeerName UNNAMED = PeerName.of(0);

    private static final int VERSION = 1;

    private final PeerName self;
    private final InstantSource clock;
    private final Map<PeerName, Member> members = new LinkedHashMap<>();
    private final Set<PeerName> news = new HashSet<>();

    /** The addresses of removed members that the operator has named again. A peer that connects from one is a member again. */
    private final Set<InetAddress> readmitted = new HashSet<>();

    private Set<InetAddress> nodes = Set.of();
    private Map<PeerName, Set<InetAddress>> present = Map.of();
    private boolean isLeaving;

    private static final class Member {
        /** The oldest comes first. */
        private final Set<InetAddress> addresses = new LinkedHashSet<>();

        /** Its expired addresses, which an operator's list of peers may still have. */
        private final Set<InetAddress> former = new LinkedHashSet<>();

        /** Those of its addresses that are not dialled until it has arrived again. */
        private final Set<InetAddress> forgotten = new LinkedHashSet<>();

        private final Map<InetAddress, Duration> unusedSince = new HashMap<>();
        private Optional<Duration> returnedAt = Optional.empty();
        private String nickName = "";
        private long lastSeen;
        private int epoch;
        private boolean ownsRange;

        boolean hasLeft() {
            return epoch % 2 != 0;
        }
    }

    private record Saved(int version, List<SavedMember> members, List<InetAddress> nodes) implements JsonRecord {}

    private record SavedMember(
            @JsonUnwrapped KnownMember shared,
            boolean ownsRange,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<InetAddress> former,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<InetAddress> forgotten)
            implements JsonRecord {}

    MemberTable(PeerName self, InstantSource clock) {
        this.self = self;
        this.clock = clock;
    }

    static MemberTable decode(byte[] json, PeerName self, InstantSource clock) throws IOException {
        Saved saved = Json.read(json, Saved.class);
        if (saved.version() != VERSION) {
            throw new IOException("this release cannot read version " + saved.version() + " of its format");
        }
        MemberTable table = new MemberTable(self, clock);
        for (SavedMember each : saved.members()) {
            Member member = table.member(each.shared().name());
            member.addresses.addAll(each.shared().addresses());
            member.nickName = each.shared().nickName();
            member.lastSeen = each.shared().lastSeen();
            member.epoch = each.shared().epoch();
            member.ownsRange = each.ownsRange();
            member.former.addAll(each.former());
            member.forgotten.addAll(each.forgotten());
        }
        table.nodes = ImmutableSet.copyOf(saved.nodes());
        table.refuteOwnRemoval();
        return table;
    }

    byte[] encode() {
        List<SavedMember> all = new ArrayList<>();
        members.forEach((name, member) -> all.add(new SavedMember(
                describe(name, member), member.ownsRange, List.copyOf(member.former), List.copyOf(member.forgotten))));
        return JsonWriter.compact(new Saved(VERSION, all, List.copyOf(nodes))).getBytes(StandardCharsets.UTF_8);
    }

    private KnownMember describe(PeerName name, Member member) {
        long lastSeen = present.containsKey(name) ? now() : member.lastSeen;
        return new KnownMember(name, member.nickName, List.copyOf(member.addresses), lastSeen, member.epoch);
    }

    private long now() {
        return clock.instant().getEpochSecond();
    }

    /** All entries, including those of this node and of the removed members. */
    List<KnownMember> all() {
        return members.keySet().stream().flatMap(name -> get(name).stream()).toList();
    }

    Optional<KnownMember> get(PeerName name) {
        return name.equals(UNNAMED)
                ? Optional.empty()
                : Optional.ofNullable(members.get(name)).map(member -> describe(name, member));
    }

    /** The epoch of each entry, as a live view. */
    Map<PeerName, Integer> epochs() {
        return Maps.transformValues(Maps.filterKeys(members, name -> !name.equals(UNNAMED)), member -> member.epoch);
    }

    /** Returns the members whose epochs this node has changed since the last call. */
    Set<PeerName> takeNews() {
        Set<PeerName> taken = Set.copyOf(news);
        news.clear();
        return taken;
    }

    /** The addresses of all members and Nodes. A removed member counts while it is connected. */
    Set<InetAddress> addresses() {
        ImmutableSet.Builder<InetAddress> all = ImmutableSet.builder();
        members.forEach((name, member) ->
                all.addAll(member.hasLeft() ? present.getOrDefault(name, Set.of()) : member.addresses));
        return all.addAll(nodes).build();
    }

    /** The addresses and the lower-case nicknames that only removed members have had. */
    Set<String> leftHosts() {
        Set<String> hosts = new HashSet<>();
        members.values().stream().filter(Member::hasLeft).forEach(member -> {
            Iterables.concat(member.addresses, member.former).forEach(each -> hosts.add(each.getHostAddress()));
            hosts.add(Ascii.toLowerCase(member.nickName));
        });
        if (!hosts.isEmpty()) {
            addresses().forEach(each -> hosts.remove(each.getHostAddress()));
            members.values().stream()
                    .filter(member -> !member.hasLeft())
                    .forEach(member -> hosts.remove(Ascii.toLowerCase(member.nickName)));
        }
        return hosts;
    }

    /** The addresses at which absent members may be found. */
    Map<InetAddress, PeerName> absent() {
        Map<InetAddress, PeerName> found = new LinkedHashMap<>();
        members.forEach((name, member) -> {
            if (!member.hasLeft() && !present.containsKey(name) && !name.equals(UNNAMED)) {
                Sets.difference(member.addresses, member.forgotten).forEach(address -> found.put(address, name));
            }
        });
        if (!found.isEmpty()) {
            present.values().forEach(used -> used.forEach(found::remove));
        }
        return found;
    }

    /** The addresses that present members have had, and that no member uses or may return to. */
    Set<InetAddress> vacated() {
        Set<InetAddress> vacated = new HashSet<>();
        Set<InetAddress> taken = new HashSet<>();
        members.forEach((name, member) -> {
            Set<InetAddress> used = present.getOrDefault(name, Set.of());
            if (!used.isEmpty()) {
                Iterables.addAll(vacated, Iterables.concat(member.addresses, member.former));
                taken.addAll(used);
            } else if (!member.hasLeft() && !name.equals(UNNAMED)) {
                taken.addAll(member.addresses);
            }
        });
        vacated.removeAll(taken);
        return vacated;
    }

    Set<InetAddress> nodes() {
        return nodes;
    }

    boolean setNodes(Set<InetAddress> addresses) {
        boolean hasChanged = !nodes.equals(addresses);
        nodes = ImmutableSet.copyOf(addresses);
        return hasChanged;
    }

    boolean isPresent(PeerName name) {
        return name.equals(self) || present.containsKey(name);
    }

    /** Records which members are in the mesh now, and at which addresses. Returns whether that differs from before. */
    boolean observe(Map<PeerName, Set<InetAddress>> seen) {
        if (seen.equals(present)) {
            return false;
        }
        Map<PeerName, Set<InetAddress>> before = present;
        present = seen;
        for (PeerName name : Sets.symmetricDifference(before.keySet(), seen.keySet())) {
            Member member = member(name);
            member.lastSeen = now();
            member.returnedAt = Optional.empty();
            if (seen.containsKey(name)) {
                member.forgotten.clear();
            }
        }
        seen.forEach((name, addresses) -> {
            if (!addresses.equals(before.get(name))) {
                member(name).addresses.removeAll(addresses); // A member that returns to an address makes it the newest.
            }
            add(name, addresses);
            if (readmitted.removeAll(addresses) && member(name).hasLeft()) {
                advance(name, member(name));
            }
        });
        return true;
    }

    boolean rename(PeerName name, String nickName) {
        if (nickName.isEmpty() || nickName.length() > MAX_NICKNAME) {
            return false;
        }
        Member member = member(name);
        boolean hasChanged = !member.nickName.equals(nickName);
        member.nickName = nickName;
        return hasChanged;
    }

    boolean add(PeerName name, Collection<InetAddress> addresses) {
        Member member = member(name);
        boolean hasChanged = false;
        for (InetAddress address : Iterables.limit(addresses, name.equals(self) ? 0 : MAX_ADDRESSES)) {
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
            members.entrySet().stream()
                    .min(Comparator.comparing((Map.Entry<PeerName, Member> each) -> isPresent(each.getKey()))
                            .thenComparingLong(each -> each.getValue().lastSeen))
                    .map(Map.Entry::getKey)
                    .ifPresent(members::remove);
        }
        return members.computeIfAbsent(name, any -> new Member());
    }

    /** Takes another member's entry over if it is unknown here, or has a higher epoch. */
    boolean merge(KnownMember other) {
        Member known = members.get(other.name());
        boolean isNew = known == null ? !hasExpired(other.hasLeft(), other.lastSeen()) : other.epoch() > known.epoch;
        if (!isNew || other.name().equals(UNNAMED) || other.epoch() < 0 || other.epoch() > MAX_EPOCH) {
            return false;
        }
        Member member = member(other.name());
        member.epoch = other.epoch();
        member.lastSeen = Math.max(member.lastSeen, Math.min(other.lastSeen(), now()));
        member.returnedAt = Optional.empty();
        if (member.nickName.isEmpty()) {
            rename(other.name(), other.nickName());
        }
        add(other.name(), other.addresses());
        refuteOwnRemoval();
        return true;
    }

    private void refuteOwnRemoval() {
        Member own = members.get(self);
        if (own != null && own.hasLeft() && !isLeaving) {
            advance(self, own);
        }
    }

    private void advance(PeerName name, Member member) {
        member.epoch++;
        news.add(name);
    }

    private boolean hasExpired(boolean hasLeft, long lastSeen) {
        return hasLeft && lastSeen < now() - REMOVAL_LIFETIME.toSeconds();
    }

    /** Removes a member, which may be this node. One that still runs contradicts that, unless it is leaving. */
    boolean remove(PeerName name) {
        isLeaving |= name.equals(self);
        Member member = member(name);
        if (member.hasLeft() || name.equals(UNNAMED)) {
            return false;
        }
        member.lastSeen = now(); // The entry's lifetime counts from the removal.
        advance(name, member);
        return true;
    }

    /** Lets an address be named and dialled again, although its member was removed or forgotten. */
    boolean readmit(InetAddress address) {
        boolean hasChanged = false;
        for (Member member : members.values()) {
            hasChanged |= member.forgotten.remove(address);
            if (member.hasLeft() && (member.addresses.contains(address) || member.former.contains(address))) {
                member.addresses.remove(address);
                member.former.remove(address);
                readmitted.add(address);
                hasChanged = true;
            }
        }
        return hasChanged;
    }

    /** Stops dialling the address, or the member with this nickname. Returns whether a member has it. */
    boolean forget(String host) {
        boolean isKnown = false;
        for (Member member : members.values()) {
            List<InetAddress> matching = member.addresses.stream()
                    .filter(each -> each.getHostAddress().equals(host) || member.nickName.equalsIgnoreCase(host))
                    .toList();
            member.forgotten.retainAll(member.addresses);
            member.forgotten.addAll(matching);
            isKnown |= !matching.isEmpty();
        }
        return isKnown;
    }

    /**
     * Removes the absent members whose address ranges were taken over, as {@code rmpeer} on any release does.
     *
     * @param owners the peers that own a range; empty while there is no ring, so that a new ring removes no member
     */
    boolean onRing(Set<PeerName> owners) {
        boolean hasChanged = false;
        for (Map.Entry<PeerName, Member> each : members.entrySet()) {
            boolean ownsRange = owners.contains(each.getKey());
            if (each.getValue().ownsRange != ownsRange) {
                hasChanged = true;
                each.getValue().ownsRange = ownsRange;
                if (!ownsRange && !owners.isEmpty() && !isPresent(each.getKey())) {
                    remove(each.getKey());
                }
            }
        }
        return hasChanged;
    }

    /** Does all that depends on time. An absent member keeps all of its addresses. */
    boolean expire(Duration now) {
        boolean hasChanged = false;
        for (Map.Entry<PeerName, Member> each : members.entrySet()) {
            Member member = each.getValue();
            if (present.containsKey(each.getKey())) {
                hasChanged |= refresh(each.getKey(), member, now);
            }
            Set<InetAddress> used = present.getOrDefault(each.getKey(), Set.of());
            if (used.isEmpty() && !each.getKey().equals(UNNAMED)) {
                member.unusedSince.clear();
            } else {
                hasChanged |= expireAddresses(member, used, now);
            }
        }
        hasChanged |= members.values().removeIf(member -> hasExpired(member.hasLeft(), member.lastSeen));
        return hasChanged;
    }

    private boolean refresh(PeerName name, Member member, Duration now) {
        boolean hasChanged = Math.abs(now() - member.lastSeen) >= CONTACT_INTERVAL.toSeconds();
        if (hasChanged) {
            member.lastSeen = now();
        }
        member.returnedAt = member.hasLeft() ? member.returnedAt.or(() -> Optional.of(now)) : Optional.empty();
        if (member.returnedAt.isPresent() && now.minus(member.returnedAt.get()).compareTo(RETURN_TIME) >= 0) {
            advance(name, member);
            return true;
        }
        return hasChanged;
    }

    private static boolean expireAddresses(Member member, Set<InetAddress> used, Duration now) {
        List<InetAddress> expired = new ArrayList<>();
        for (InetAddress address : Sets.difference(member.addresses, used)) {
            if (now.minus(member.unusedSince.computeIfAbsent(address, any -> now))
                            .compareTo(UNUSED_LIMIT)
                    >= 0) {
                expired.add(address);
            }
        }
        expired.forEach(member.addresses::remove);
        member.unusedSince.keySet().retainAll(member.addresses);
        // The first addresses are those that invitations have named.
        expired.stream()
                .limit(Math.max(0, MAX_ADDRESSES - member.former.size()))
                .forEach(member.former::add);
        return !expired.isEmpty();
    }
}
