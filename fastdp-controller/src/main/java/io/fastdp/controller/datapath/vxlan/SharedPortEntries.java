package io.fastdp.controller.datapath.vxlan;

import com.google.common.collect.Sets;
import io.fastdp.base.collect.PackedKeyMap;
import io.fastdp.controller.kernel.ReachableEndpoints;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.route.VxlanDevice.Remote;
import io.fastdp.netlink.route.VxlanEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Reconciles the forwarding entries by which a {@linkplain PortAssignment shared port} finds the peer of a MAC address.
 * A frame without such an entry goes to all peers of the port. Confined to one thread.
 */
final class SharedPortEntries {
    private final RouteNetlink route;
    private final LinkIndex bridge;

    /** The entries of each port that has been read. */
    private final Map<LinkIndex, Map<MacAddress, Remote>> actual = new HashMap<>();

    /** Entries that stay until the bridge has stopped using them. */
    private final List<VxlanEntry> stale = new ArrayList<>();

    /** The ports that the next audits read again. */
    private final Deque<LinkIndex> unchecked = new ArrayDeque<>();

    /** The ports that the next change compares with the kernel. */
    private final Set<LinkIndex> due = new HashSet<>();

    private ReachableEndpoints endpoints = ReachableEndpoints.NONE;
    private Map<PeerName, Target> targets = Map.of();

    /** How frames are sent to one peer. */
    record Target(LinkIndex port, Remote remote) {}

    SharedPortEntries(RouteNetlink route, LinkIndex bridge) {
        this.route = route;
        this.bridge = bridge;
    }

    /**
     * Adds and changes entries, at the cost of the differences. {@link #removeStale} deletes the others.
     *
     * @param ports all shared ports
     * @param isKept the remotes whose entries stay although they are not wanted
     */
    void put(ReachableEndpoints now, Map<PeerName, Target> wanted, Set<LinkIndex> ports, Predicate<Remote> isKept)
            throws NetlinkException {
        actual.keySet().retainAll(ports);
        due.retainAll(actual.keySet());
        stale.clear();
        if (ports.isEmpty()) {
            endpoints = now;
            return;
        }
        Set<PeerName> moved = new HashSet<>();
        Sets.symmetricDifference(wanted.entrySet(), targets.entrySet()).forEach(each -> moved.add(each.getKey()));
        Set<MacAddress> changed = new HashSet<>();
        for (LinkIndex port : ports) {
            if (actual.containsKey(port) && !due.remove(port)) {
                continue;
            }
            List<VxlanEntry> found = route.vxlan().entries(bridge, port);
            if (!isKnown(port, found)) {
                changed.addAll(adopt(port, found).keySet());
                wanted.forEach((peer, target) -> {
                    if (target.port().equals(port)) {
                        moved.add(peer);
                    }
                });
            }
        }
        changed.addAll(now.changedSince(endpoints, moved));
        List<VxlanEntry> missing = new ArrayList<>();
        for (MacAddress mac : changed) {
            Target target = now.peerOf(mac).map(wanted::get).orElse(null);
            actual.forEach((port, entries) -> {
                if (target != null && target.port().equals(port)) {
                    if (!target.remote().equals(entries.put(mac, target.remote()))) {
                        missing.add(new VxlanEntry(port, mac, target.remote()));
                    }
                } else {
                    Remote old = entries.get(mac);
                    if (old != null && !isKept.test(old)) {
                        entries.remove(mac);
                        stale.add(new VxlanEntry(port, mac, old));
                    }
                }
            });
        }
        endpoints = now;
        targets = wanted;
        try {
            route.vxlan().putAll(missing);
        } catch (NetlinkException e) {
            reread();
            throw e;
        }
    }

    private boolean isKnown(LinkIndex port, List<VxlanEntry> found) {
        Map<MacAddress, Remote> known = actual.get(port);
        return known != null
                && found.size() == known.size()
                && found.stream().allMatch(entry -> entry.remote().equals(known.get(entry.mac())));
    }

    private Map<MacAddress, Remote> adopt(LinkIndex port, List<VxlanEntry> found) {
        Map<MacAddress, Remote> entries = PackedKeyMap.ofNumbers(MacAddress.class, MacAddress::toLong, MacAddress::of);
        Map<Remote, Remote> distinct = new HashMap<>();
        for (VxlanEntry entry : found) {
            entries.put(entry.mac(), distinct.computeIfAbsent(entry.remote(), first -> first));
        }
        actual.put(port, entries);
        return entries;
    }

    void removeStale() throws NetlinkException {
        try {
            route.vxlan().deleteAll(stale);
        } catch (NetlinkException e) {
            reread();
            throw e;
        } finally {
            stale.clear();
        }
    }

    /** Lets the next change read all ports again. */
    void reread() {
        actual.clear();
    }

    /** Lets the next change read one port again, because the kernel walks the bridge's whole table for each. */
    void rereadNext() {
        if (unchecked.isEmpty()) {
            unchecked.addAll(actual.keySet());
        }
        Optional.ofNullable(unchecked.poll()).ifPresent(due::add);
    }
}
