package io.fastdp.controller.neighbour;

import io.fastdp.base.collect.PackedKeyMap;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.BridgePortOption;
import io.fastdp.netlink.route.FdbEntry;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.Neighbour;
import io.fastdp.netlink.route.RouteNetlink;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Programs the Linux bridge's neighbour and forwarding (FDB) entries for containers on other nodes. With them the
 * bridge answers ARP and neighbour discovery itself, and sends frames directly to the right port.
 *
 * <p>Each remote container gets a permanent neighbour entry on the bridge, and a static forwarding entry on the port
 * towards its peer: either {@code vethwe-bridge} or that peer's VXLAN device. Neighbour suppression on that port keeps
 * ARP for known addresses on this node.
 *
 * <p>The floating addresses of local containers get neighbour entries too. The bridge does not answer ARP for them,
 * because their ports have no neighbour suppression.
 *
 * <p>Entries of an earlier run are taken over. Neighbour entries are recognised by their protocol number, and
 * forwarding entries by being static, since no other program adds static ones on those ports. Confined to one thread;
 * each call blocks on the kernel.
 */
public final class BridgeNeighbours {
    /** {@code NDA_PROTOCOL} of the agent's entries: an unassigned number, the first byte of {@code fd}. */
    public static final int PROTOCOL = 0xfd;

    private final RouteNetlink route;
    private final LinkIndex bridge;
    private final PeerPorts ports;
    private final BridgeNotifications notifications;

    /** Whether the kernel has refused IPv6 entries since it was last read. No notification says when it takes them. */
    private boolean lacksIpv6;
    /** The kernel's entries; null until read, and after a partial failure. */
    private @Nullable NeighbourTable actual;

    /**
     * Neighbours of one bridge; the caller owns {@code route}.
     *
     * @param ports without a router port only this host's neighbour table is maintained
     */
    public BridgeNeighbours(RouteNetlink route, LinkIndex bridge, PeerPorts ports) {
        this.route = route;
        this.bridge = bridge;
        this.ports = ports;
        this.notifications = new BridgeNotifications(bridge);
    }

    /** Where {@link LocalEndpointWatch} reports changes of the bridge's tables. */
    public BridgeNotifications notifications() {
        return notifications;
    }

    /**
     * Whether the kernel still has exactly the entries that this class gave it. The kernel's notifications show that,
     * and the tables are read only if some may have been missed.
     */
    public boolean isIntact() throws NetlinkException {
        BridgeNotifications.Changes changes = notifications.take();
        NeighbourTable table = actual;
        if (table == null || lacksIpv6) {
            return false;
        }
        // Stays unknown if the kernel cannot be read.
        actual = null;
        boolean intact = changes.complete ? agrees(changes, table) : isInKernel(table);
        actual = intact ? table : null;
        return intact;
    }

    private boolean agrees(BridgeNotifications.Changes changes, NeighbourTable table) {
        return agree(changes.neighbours, mac -> mac.isZero() ? Optional.empty() : Optional.of(mac), table.neighbours())
                && agree(changes.forwarding, this::ownPort, forwarding(table));
    }

    private static <K, V> boolean agree(Map<K, V> changed, Function<V, Optional<V>> own, Map<K, V> expected) {
        return changed.entrySet().stream()
                .allMatch(each -> own.apply(each.getValue()).equals(Optional.ofNullable(expected.get(each.getKey()))));
    }

    /** Compares entry by entry, because a copy of large tables would enlarge the heap. */
    private boolean isInKernel(NeighbourTable table) throws NetlinkException {
        Map<MacAddress, LinkIndex> forwarding = forwarding(table);
        int[] missing = {table.neighbours().size() + forwarding.size()};
        int[] wrong = {0};
        BiConsumer<Object, @Nullable Object> compare = (found, expected) -> {
            missing[0]--;
            wrong[0] += found.equals(expected) ? 0 : 1;
        };
        route.neighbours()
                .forEach(
                        bridge,
                        entry -> ownMac(entry)
                                .ifPresent(mac ->
                                        compare.accept(mac, table.neighbours().get(entry.address()))));
        route.fdb()
                .forEach(
                        bridge,
                        entry -> ownPort(entry).ifPresent(port -> compare.accept(port, forwarding.get(entry.mac()))));
        return missing[0] == 0 && wrong[0] == 0;
    }

    private Map<MacAddress, LinkIndex> forwarding(NeighbourTable table) {
        return ports.routerPort().isPresent() ? table.remote() : Map.of();
    }

    /**
     * Replaces the agent's entries in the kernel by these endpoints.
     *
     * @return how many entries were added or deleted
     * @throws NetlinkException if the kernel refused some; the others were changed, and the next call reads the tables
     * again
     */
    public int converge(Iterable<BridgeEndpoint> desired) throws NetlinkException {
        NeighbourTable wanted = NeighbourTable.of(desired);
        int changed = send(wanted.from(known()));
        actual = wanted;
        notifications.setTableSize(wanted.remote().size());
        return changed;
    }

    /**
     * Adds and removes some endpoints since the last {@link #converge}, at the cost of these alone.
     *
     * @param put new endpoints, or known ones with other addresses
     * @param removed as they were added
     * @return false if nothing was done, because the change needs the full list of endpoints
     */
    public boolean change(Collection<BridgeEndpoint> put, Collection<BridgeEndpoint> removed) throws NetlinkException {
        NeighbourTable table = actual;
        NeighbourTable before = NeighbourTable.of(removed);
        NeighbourTable after = NeighbourTable.of(put);
        if (table == null || !table.mayReplace(before, after)) {
            return false;
        }
        send(after.from(before));
        table.replace(before, after);
        actual = table;
        notifications.setTableSize(table.remote().size());
        return true;
    }

    /**
     * Deletes all entries of the agent, and lets ARP and neighbour discovery pass the router port again. Otherwise the
     * bridge would go on answering for addresses that later belong to other containers. No agent may run.
     *
     * @return whether there were any entries
     */
    public static boolean removeAll(RouteNetlink route, LinkIndex bridge) throws NetlinkException {
        Optional<Link> router = route.links()
                .get(DeviceNames.ROUTER_PORT)
                .filter(port -> port.master().equals(Optional.of(bridge)));
        if (router.flatMap(port -> port.details().port())
                .filter(port -> port.has(BridgePortOption.NEIGH_SUPPRESS))
                .isPresent()) {
            route.links().setPortOptions(router.get().index(), Map.of(BridgePortOption.NEIGH_SUPPRESS, false));
        }
        return new BridgeNeighbours(route, bridge, new PeerPorts(router.map(Link::index))).converge(List.of()) > 0;
    }

    /** Lets the next change read the kernel's tables again, as other programs may have changed them. */
    public void reread() {
        actual = null;
        lacksIpv6 = false;
    }

    private int send(NeighbourTable.Steps steps) throws NetlinkException {
        if (steps.size() == 0) {
            return 0;
        }
        actual = null;
        notifications.onWriting(steps.size());
        // Forwarding entries come first: without one, the bridge would answer ARP and then flood the frames.
        route.fdb().putAll(entries(steps.putMacs()));
        int refused = putNeighbours(steps.putNeighbours());
        route.neighbours().deleteAll(neighbours(steps.deleteNeighbours()));
        route.fdb().deleteAll(entries(steps.deleteMacs()));
        return steps.size() - refused;
    }

    /** Returns how many the kernel does not take because IPv6 is disabled on the bridge. */
    private int putNeighbours(List<Map.Entry<InetAddress, MacAddress>> wanted) throws NetlinkException {
        try {
            route.neighbours().putAll(neighbours(wanted));
            return 0;
        } catch (NetlinkException e) {
            List<Map.Entry<InetAddress, MacAddress>> ofIpv4 = wanted.stream()
                    .filter(pair -> pair.getKey() instanceof Inet4Address)
                    .toList();
            if (!e.is(Errno.EINVAL) || ofIpv4.size() == wanted.size()) {
                throw e;
            }
            route.neighbours().putAll(neighbours(ofIpv4));
            lacksIpv6 = true;
            return wanted.size() - ofIpv4.size();
        }
    }

    private List<FdbEntry> entries(List<Map.Entry<MacAddress, LinkIndex>> macs) {
        return ports.routerPort().stream()
                .flatMap(router -> macs.stream()
                        .map(each -> FdbEntry.stat(
                                each.getValue().equals(LinkIndex.NONE) ? router : each.getValue(), each.getKey())))
                .toList();
    }

    private List<Neighbour> neighbours(List<Map.Entry<InetAddress, MacAddress>> pairs) {
        return pairs.stream()
                .map(pair -> Neighbour.permanent(bridge, pair.getKey(), pair.getValue(), PROTOCOL))
                .toList();
    }

    private NeighbourTable known() throws NetlinkException {
        return actual == null ? read() : actual;
    }

    private NeighbourTable read() throws NetlinkException {
        Map<InetAddress, MacAddress> neighbours = PackedKeyMap.ofAddresses();
        route.neighbours()
                .forEach(bridge, entry -> ownMac(entry).ifPresent(mac -> neighbours.put(entry.address(), mac)));
        Map<MacAddress, LinkIndex> remote = NeighbourTable.newPorts();
        route.fdb().forEach(bridge, entry -> ownPort(entry).ifPresent(port -> remote.put(entry.mac(), port)));
        return new NeighbourTable(neighbours, remote, Set.of());
    }

    /** The MAC address of a neighbour entry that is the agent's. */
    static Optional<MacAddress> ownMac(Neighbour entry) {
        return entry.isPermanent() && entry.protocol() == PROTOCOL ? entry.mac() : Optional.empty();
    }

    /** The {@linkplain BridgeEndpoint#port port} of a forwarding entry that is the agent's. */
    private Optional<LinkIndex> ownPort(FdbEntry entry) {
        return ownPort(staticPort(entry));
    }

    private Optional<LinkIndex> ownPort(LinkIndex staticPort) {
        if (!ports.contains(staticPort)) {
            return Optional.empty();
        }
        return Optional.of(ports.routerPort().equals(Optional.of(staticPort)) ? LinkIndex.NONE : staticPort);
    }

    /** The port of a forwarding entry of the kind that the agent adds, and otherwise {@link LinkIndex#NONE}. */
    static LinkIndex staticPort(FdbEntry entry) {
        return entry.isStatic() && !entry.isLocal() && entry.vlan().isEmpty() ? entry.port() : LinkIndex.NONE;
    }
}
