package io.fastdp.direct.kernel;

import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.device.LinkSettings;
import io.fastdp.direct.path.Agreement;
import io.fastdp.direct.path.ContainerRanges;
import io.fastdp.direct.path.DestinationPlanner;
import io.fastdp.direct.path.PathId;
import io.fastdp.direct.path.Probe;
import io.fastdp.direct.path.Segment;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftErrors;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.Neighbour;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet4Address;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Programs the kernel for direct routing, in an order that loses no packet: a container gets its route before packets
 * are diverted to it, and keeps it until they no longer are. After an exception, the caller must close this object and
 * install a new one. Not thread-safe.
 */
public final class DirectKernel implements Closeable {
    private final RouteNetlink route;
    private final ContainerRanges ranges;
    private final NodeSettings node;
    private final ProbePort port;
    private final DirectTables tables;
    private final DirectRoutes routes;
    private final Set<LinkIndex> validMark;
    private final Set<Segment> guarded = new HashSet<>();

    private Map<PathId, Agreement> agreed = Map.of();
    private List<Attachment> containers = List.of();
    private int mtu;

    private DirectKernel(
            RouteNetlink route,
            ContainerRanges ranges,
            NodeSettings node,
            ProbePort port,
            DirectTables tables,
            Set<LinkIndex> validMark) {
        this.route = route;
        this.ranges = ranges;
        this.node = node;
        this.port = port;
        this.tables = tables;
        this.routes = new DirectRoutes(route, node);
        this.validMark = validMark;
    }

    /**
     * Installs the fixed parts, and adopts the routes of an earlier agent. Nothing is sent directly yet.
     *
     * @param validMark the interfaces on which this agent has turned on {@code src_valid_mark}. The caller keeps this
     *     set between installations, because the kernel's copy is lost when another program flushes nftables
     */
    public static DirectKernel install(
            RouteNetlink route,
            NftNetlink nft,
            String bridgeName,
            ContainerRanges ranges,
            Inet4Address probeAddress,
            Set<LinkIndex> validMark)
            throws IOException {
        Link bridge = LinkSettings.present(route, bridgeName);
        List<NodeSettings.Network> networks = new ArrayList<>();
        for (IpPrefix range : ranges.prefixes()) {
            networks.add(NodeSettings.Network.read(range, ranges.address(probeAddress, range.isIpv6())));
        }
        ProbePort port = ProbePort.open(route, bridge.index());
        try {
            NodeSettings node = new NodeSettings(bridge.index(), bridgeName, bridge.mac(), port.index(), networks);
            DirectKernel kernel =
                    new DirectKernel(route, ranges, node, port, DirectTables.install(nft, node), validMark);
            validMark.addAll(DirectTables.validMarkLinks(nft));
            kernel.mtu = bridge.mtu();
            kernel.routes.reconcile(false);
            return kernel;
        } catch (IOException | RuntimeException e) {
            port.close();
            throw e;
        }
    }

    public ProbePort port() {
        return port;
    }

    /** Starts a round of lookups. */
    public SegmentLookup segments() {
        return new SegmentLookup(route, node.bridgeName());
    }

    /** The number of routes to peers. */
    public int routeCount() {
        return routes.size();
    }

    /** Sends a probe or a reply of the size of the containers' MTU. */
    public void send(Probe probe, int sourcePort) throws NetlinkException {
        port.send(node.bridgeMac(), probe.isIpv6(), probe.encode(mtu, sourcePort));
    }

    /** Sets the local containers whose packets may be sent directly. */
    public void setContainers(List<Attachment> now) throws NetlinkException {
        if (!now.equals(containers)) {
            containers = now;
            tables.setSenders(now.stream()
                    .flatMap(each -> each.addresses().stream()
                            .filter(ranges::contains)
                            .map(address -> new DirectTables.Sender(each.hostIndex(), address)))
                    .toList());
        }
    }

    /** Applies the agreed paths, and the latest changes of the containers behind them. */
    public void update(
            Map<PathId, Agreement> nowAgreed,
            DestinationPlanner.Changes changes,
            Set<DestinationPlanner.PeerRoute> planned)
            throws IOException {
        tables.changeReceivers(changes.removed(), false);
        boolean pathsChanged = !nowAgreed.equals(agreed);
        agreed = nowAgreed;
        if (pathsChanged || changes.routesChanged()) {
            routes.update(agreed, planned);
        }
        if (pathsChanged) {
            openReturnPath();
            tables.setAgreed(agreed);
        }
        tables.changeReceivers(changes.added(), true);
    }

    /**
     * Refuses packets between container addresses on these interfaces, unless they come from an agreed peer. An
     * interface stays guarded when its peers disconnect.
     */
    public void guard(Set<Segment> segments) throws NetlinkException {
        if (guarded.addAll(segments)) {
            tables.addLinks(segments);
        }
    }

    /**
     * Restores the neighbour entries of the probe addresses if they are missing. The kernel flushes the bridge's
     * neighbours when an address is exposed, and probes cannot wait for the next audit.
     */
    public void restoreProbeNeighbours() throws NetlinkException {
        for (NodeSettings.Network network : node.networks()) {
            if (route.neighbours()
                    .get(node.bridge(), network.probeAddress())
                    .filter(Neighbour::isPermanent)
                    .isEmpty()) {
                routes.reconcile(false);
            }
        }
    }

    /** Makes the reverse path filter pass direct packets, in both directions. */
    private void openReturnPath() throws IOException {
        IpPrefix range = node.networks().get(0).range();
        if (range.isIpv6()) {
            return; // the kernel has such a filter only for IPv4
        }
        Set<LinkIndex> indexes = tables.acceptingLinks();
        agreed.values().forEach(each -> indexes.add(each.segment().link()));
        indexes.add(node.bridge());
        Set<LinkIndex> underlay = new HashSet<>();
        for (LinkIndex index : indexes) {
            Optional<Link> link = route.links().get(index).filter(Link::isUp);
            if (link.isPresent() && !index.equals(node.bridge())) {
                underlay.add(index);
            }
            if (link.isPresent() && ReversePathFilter.blocks(route, link.get(), range)) {
                validMark.add(index);
                tables.recordValidMark(validMark);
                ReversePathFilter.useMark(route, index, true);
            }
        }
        tables.recordValidMark(validMark);
        routes.setReturnRoute(range, underlay);
    }

    public TrafficCounts traffic() throws NetlinkException {
        return tables.traffic();
    }

    /** Whether the nftables rules are complete, and still suit the host's settings. This check is cheap. */
    public boolean hasValidRules() throws IOException {
        for (NodeSettings.Network network : node.networks()) {
            if (!network.equals(NodeSettings.Network.read(network.range(), network.probeAddress()))) {
                return false;
            }
        }
        return tables.isIntact();
    }

    /**
     * Restores missing routes, and follows changes of the MTU and of the reverse path filter.
     *
     * @param prune whether to delete the routes that are not planned
     * @return false if the bridge or the probe port has changed, so that everything must be installed anew
     */
    public boolean audit(boolean prune) throws IOException {
        Link bridge = LinkSettings.present(route, node.bridgeName());
        if (!bridge.index().equals(node.bridge())
                || !bridge.mac().equals(node.bridgeMac())
                || !port.isIntact(route, node.bridge())) {
            return false;
        }
        mtu = bridge.mtu();
        routes.reconcile(prune);
        openReturnPath();
        return true;
    }

    /** Closes the probe socket. The kernel's state stays. */
    @Override
    public void close() {
        port.close();
    }

    /** Whether an agent with direct routing has left its state in the kernel. */
    public static boolean isInstalled(RouteNetlink route) throws NetlinkException {
        return DirectRoutes.exist(route);
    }

    /** Stops sending directly and removes the probe port. Direct packets of peers are still received. */
    public static void stopSending(NetlinkKernel kernel) throws IOException {
        withNftables(kernel, DirectTables::stopSending);
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            ProbePort.remove(route);
        }
    }

    /** Removes all state, and restores the settings that the agent has changed. */
    public static void remove(NetlinkKernel kernel) throws IOException {
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            withNftables(kernel, nft -> {
                for (LinkIndex link : DirectTables.validMarkLinks(nft)) {
                    ReversePathFilter.useMark(route, link, false);
                }
            });
            AgentTable.DIRECT.remove(kernel);
            ProbePort.remove(route);
            DirectRoutes.remove(route);
        }
    }

    private interface NftTask {
        void run(NftNetlink nft) throws IOException;
    }

    /** Runs a task, unless the kernel has no nftables. */
    private static void withNftables(NetlinkKernel kernel, NftTask task) throws IOException {
        try (NftNetlink nft = NftNetlink.open(kernel)) {
            task.run(nft);
        } catch (NetlinkException e) {
            if (!NftErrors.isAbsent(e)) {
                throw e;
            }
        }
    }
}
