package io.fastdp.direct.path;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.fastdp.controller.endpoints.EndpointClaim;
import io.fastdp.controller.forwarding.EndpointTable;
import io.fastdp.direct.path.Probe.Digests;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides between which containers packets travel directly. A node drops a direct packet unless its kernel knows both
 * addresses, and announcements take time to get there. So a container keeps the tunnel until the {@link Digests} of the
 * peers show that they expect it. Not thread-safe.
 */
public final class DirectEndpointSelector {
    /** The sources of a node without an agreement, whose kernel may still be sending. */
    private record Former(ImmutableMap<InetAddress, MacAddress> sources, Duration until) {}

    /**
     * A path in use.
     *
     * @param confirmed the announcement that the peer has last shown to have in its kernel
     */
    private record Use(
            Announcement announced, Announcement confirmed, ImmutableMap<InetAddress, MacAddress> receivers) {}

    private final PeerName self;
    private final ContainerRanges ranges;
    private final Map<MacAddress, Former> former = new HashMap<>();

    private EndpointTable endpoints = EndpointTable.EMPTY;
    private Announcement own = Announcement.NONE;
    private Map<PeerName, Announcement> announcements = Map.of();
    private Map<MacAddress, ImmutableMap<InetAddress, MacAddress>> agreedSources = Map.of();
    private ImmutableMap<InetAddress, MacAddress> senders = ImmutableMap.of();
    private Map<PathId, Use> uses = Map.of();
    private Set<PathId> outdated = Set.of();

    /** @param adopted the sources that an earlier agent has left in the kernel, by the MAC address of their node */
    public DirectEndpointSelector(
            PeerName self,
            ContainerRanges ranges,
            Map<MacAddress, ImmutableMap<InetAddress, MacAddress>> adopted,
            Duration now) {
        this.self = self;
        this.ranges = ranges;
        adopted.forEach((node, sources) -> former.put(node, new Former(sources, now.plus(DirectPaths.ACCEPT_LEASE))));
    }

    /** Whether the last plan still holds, provided that the paths have not changed. */
    @SuppressWarnings("ReferenceEquality") // An unchanged table is the same object, and comparing two is expensive.
    public boolean isCurrent(EndpointTable table, Duration now) {
        return table == endpoints && former.values().stream().allMatch(each -> now.compareTo(each.until) < 0);
    }

    /**
     * Returns the next plan. The caller must program the kernel with it before it sends the new {@link #digests}.
     *
     * @param proven the paths that work, with the digests that their peers have last sent
     */
    public AddressPlan update(
            EndpointTable table, Map<PathId, Agreement> agreed, Map<PathId, Digests> proven, Duration now) {
        Set<MacAddress> moved = table.remote().changedSince(endpoints.remote());
        endpoints = table;
        own = announcement(self, own);
        Map<PeerName, Announcement> known = announcements;
        announcements = new HashMap<>();
        agreed.keySet()
                .forEach(path -> announcements.computeIfAbsent(
                        path.peer(), peer -> announcement(peer, known.getOrDefault(peer, Announcement.NONE))));
        updateUses(proven, moved);
        boolean isExpected = uses.keySet().stream().allMatch(path -> expectsOurs(proven.get(path)));
        Map<InetAddress, MacAddress> before = senders;
        senders = ImmutableMap.copyOf(Maps.filterEntries(
                own.addresses(),
                each -> !isBridge(self, each.getValue())
                        && (isExpected || before.entrySet().contains(each))));
        return new AddressPlan(
                own.addresses(), sources(agreed, now), senders, Maps.transformValues(uses, Use::receivers));
    }

    @SuppressWarnings("ReferenceEquality") // Unchanged claims are the same object.
    private Announcement announcement(PeerName peer, Announcement known) {
        Map<MacAddress, EndpointClaim> claims = endpoints.claims().of(peer);
        return claims == known.claims() ? known : Announcement.of(claims, ranges);
    }

    private boolean expectsOurs(@Nullable Digests theirs) {
        return theirs != null && theirs.ofReceiver() == own.digest();
    }

    /** A path comes into use only when its peer expects all senders, and then stays in use while it works. */
    @SuppressWarnings("ReferenceEquality") // Unchanged announcements are the same object.
    private void updateUses(Map<PathId, Digests> proven, Set<MacAddress> moved) {
        Map<PathId, Use> before = uses;
        uses = new HashMap<>();
        outdated = new HashSet<>();
        proven.forEach((path, theirs) -> {
            Announcement announced = announcements.getOrDefault(path.peer(), Announcement.NONE);
            boolean isConfirmed = theirs.ofSender() == announced.digest();
            if (!isConfirmed || !expectsOurs(theirs)) {
                outdated.add(path);
            }
            Use old = before.get(path);
            if (old == null && !expectsOurs(theirs)) {
                return;
            }
            Announcement confirmed = isConfirmed ? announced : old == null ? Announcement.NONE : old.confirmed;
            boolean isUnchanged = old != null
                    && old.announced == announced
                    && old.confirmed == confirmed
                    && Collections.disjoint(announced.claims().keySet(), moved);
            uses.put(path, isUnchanged ? old : new Use(announced, confirmed, receivers(path, announced, confirmed)));
        });
    }

    /** A MAC address that two nodes claim is a receiver only on the node to which the tunnel leads. */
    private ImmutableMap<InetAddress, MacAddress> receivers(
            PathId path, Announcement announced, Announcement confirmed) {
        return ImmutableMap.copyOf(Maps.filterEntries(announced.addresses(), each -> {
            return IpVersion.of(each.getKey()) == IpVersion.of(path.ipv6())
                    && confirmed.addresses().entrySet().contains(each)
                    && !isBridge(path.peer(), each.getValue())
                    && endpoints.remote().peerOf(each.getValue()).equals(Optional.of(path.peer()));
        }));
    }

    /** The hosts' own packets keep the tunnel. */
    private static boolean isBridge(PeerName node, MacAddress mac) {
        return mac.toLong() == node.value();
    }

    private Map<MacAddress, ImmutableMap<InetAddress, MacAddress>> sources(
            Map<PathId, Agreement> agreed, Duration now) {
        Map<PeerName, MacAddress> nodes = new TreeMap<>();
        agreed.forEach((path, agreement) -> nodes.put(path.peer(), agreement.mac()));
        Map<MacAddress, ImmutableMap<InetAddress, MacAddress>> current = new HashMap<>();
        nodes.forEach((peer, mac) -> current.putIfAbsent(
                mac, announcements.getOrDefault(peer, Announcement.NONE).addresses()));
        agreedSources.forEach(
                (mac, sources) -> former.put(mac, new Former(sources, now.plus(DirectPaths.ACCEPT_LEASE))));
        former.keySet().removeAll(current.keySet());
        former.values().removeIf(each -> now.compareTo(each.until) >= 0);
        agreedSources = current;
        Map<MacAddress, ImmutableMap<InetAddress, MacAddress>> all = new HashMap<>(current);
        all.putAll(Maps.transformValues(former, Former::sources));
        return all;
    }

    /** What a probe to this peer says about the last plan. */
    public Digests digests(PeerName peer) {
        return new Digests(
                own.digest(),
                announcements.getOrDefault(peer, Announcement.NONE).digest());
    }

    /** The paths whose peers have last sent other digests than this node has. */
    public Set<PathId> outdated() {
        return outdated;
    }
}
