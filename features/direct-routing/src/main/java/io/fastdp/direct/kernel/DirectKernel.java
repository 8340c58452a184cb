package io.fastdp.direct.kernel;

import com.google.common.collect.ImmutableMap;
import io.fastdp.controller.device.DirectRoutingResources;
import io.fastdp.controller.device.LinkSettings;
import io.fastdp.direct.path.AddressPlan;
import io.fastdp.direct.path.Agreement;
import io.fastdp.direct.path.ContainerRanges;
import io.fastdp.direct.path.DirectPaths;
import io.fastdp.direct.path.PathId;
import io.fastdp.direct.path.Probe;
import io.fastdp.direct.path.Segment;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftErrors;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.RefusedChangeException;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Programs the kernel for direct routing. Each change is one nftables transaction. After an exception, the caller must
 * close this object and install a new one. Not thread-safe.
 */
public final class DirectKernel implements Closeable {
    private final RouteNetlink route;
    private final NodeSettings node;
    private final ProbePort port;
    private final DirectTables tables;
    private final ExitFilters filters;

    /** A card keeps its chain when its peers disconnect, because their kernels may still be sending. */
    private final Set<LinkIndex> cards;

    private Devices devices = Devices.NONE;
    private Map<PathId, Agreement> agreed = Map.of();
    private AddressPlan plan = AddressPlan.EMPTY;
    private int mtu;

    private DirectKernel(RouteNetlink route, NftNetlink nft, NodeSettings node, ProbePort port)
            throws NetlinkException {
        this.route = route;
        this.node = node;
        this.port = port;
        this.tables = new DirectTables(nft, node);
        this.filters = new ExitFilters(route);
        this.cards = new HashSet<>(tables.acceptingCards());
        this.mtu = node.bridge().mtu();
    }

    /** Creates or adopts the port. The tables stay as an earlier agent has left them until the first {@link #update}. */
    public static DirectKernel install(
            RouteNetlink route, NftNetlink nft, String bridgeName, ContainerRanges ranges, Inet4Address probeAddress)
            throws IOException {
        return install(route, nft, bridgeName, ranges, probeAddress, () -> ExitHook.choose(route, nft));
    }

    static DirectKernel install(
            RouteNetlink route,
            NftNetlink nft,
            String bridgeName,
            ContainerRanges ranges,
            Inet4Address probeAddress,
            NetlinkCalls.Call<ExitHook> hook)
            throws IOException {
        Link bridge = LinkSettings.present(route, bridgeName);
        List<NodeSettings.Network> networks = ranges.prefixes().stream()
                .map(range -> new NodeSettings.Network(range, ranges.address(probeAddress, range.isIpv6())))
                .toList();
        ProbePort port = ProbePort.open(route, bridge.index());
        return NetlinkCalls.closingOnFailure(port::close, () -> {
            NodeSettings node = new NodeSettings(bridge, port.outer(), port.inner(), hook.run(), networks);
            return new DirectKernel(route, nft, node, port);
        });
    }

    /** Reads the sources that an earlier agent has left accepted, by the MAC address of their node. */
    public Map<MacAddress, ImmutableMap<InetAddress, MacAddress>> adoptedSources() throws NetlinkException {
        return tables.sources();
    }

    public ProbePort port() {
        return port;
    }

    /** Starts a round of lookups. */
    public SegmentLookup segments() {
        return new SegmentLookup(route, node.bridge().name());
    }

    /** Sends a probe or a reply of the size of the containers' MTU. */
    public void send(Probe probe, Agreement to, int sourcePort) throws NetlinkException {
        port.send(to.mac(), to.segment().link(), IpVersion.of(probe.isIpv6()), probe.encode(mtu, sourcePort));
    }

    /** Lets the kernel send directly for another {@link DirectPaths#SEND_LEASE}. That needs no nftables transaction. */
    public void renewLease() throws NetlinkException {
        for (IpVersion version : node.versions()) {
            port.send(node.bridge().mac(), LinkIndex.NONE, version, new byte[version.headerLength()]);
        }
    }

    /**
     * Applies the agreed paths and the containers behind them.
     *
     * @param segments the cards on which only agreed peers may send packets between container addresses
     */
    public void update(Set<Segment> segments, Map<PathId, Agreement> nowAgreed, AddressPlan nowPlan)
            throws NetlinkException {
        segments.forEach(segment -> cards.add(segment.link()));
        boolean mayHaveOtherDevices = devices.equals(Devices.NONE)
                || !devices.cards().containsAll(segments)
                || !nowPlan.receivers().keySet().equals(plan.receivers().keySet());
        agreed = nowAgreed;
        plan = nowPlan;
        if (mayHaveOtherDevices) {
            readDevices();
        }
        write();
    }

    private void readDevices() throws NetlinkException {
        devices = Devices.read(route, node, cards);
        if (node.exitHook() == ExitHook.POSTROUTING) {
            filters.reconcile(devices);
        }
    }

    /** The kernel refuses a chain on a device that is gone, and tunnels come and go with their peers. */
    private void write() throws NetlinkException {
        try {
            tables.write(devices, agreed, plan);
        } catch (RefusedChangeException e) {
            readDevices();
            tables.write(devices, agreed, plan);
        }
    }

    public TrafficCounts traffic() throws NetlinkException {
        return tables.traffic();
    }

    /** Whether the port still leads to the bridge. Otherwise everything must be installed anew. */
    public boolean hasItsPort() throws NetlinkException {
        return port.isIntact(route, node.bridge().index());
    }

    /** Undoes what other programs have changed in the tables, and returns whether they had. This check is cheap. */
    public boolean repair() throws NetlinkException {
        if (tables.isIntact()) {
            return false;
        }
        audit(); // Some kernels delete a chain with its device.
        return tables.repair();
    }

    /** Follows changes of the MTU and of the devices, and restores missing tc filters. */
    public void audit() throws NetlinkException {
        mtu = route.links().get(node.bridge().index()).map(Link::mtu).orElse(mtu);
        readDevices();
        write();
    }

    /** Closes the probe socket. The kernel's state stays. */
    @Override
    public void close() {
        port.close();
    }

    /** Whether an agent with direct routing has left its state in the kernel. */
    public static boolean isInstalled(NetlinkKernel kernel) throws NetlinkException {
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            return route.links().get(DirectRoutingResources.PORT).isPresent()
                    || !AgentTable.DIRECT.present(kernel).isEmpty();
        }
    }

    /** Stops sending directly. Direct packets of peers are still received. */
    public static void stopSending(NetlinkKernel kernel) throws NetlinkException {
        try (NftNetlink nft = NftNetlink.open(kernel)) {
            DirectTables.stopSending(nft);
        } catch (NetlinkException e) {
            if (!NftErrors.isAbsent(e)) {
                throw e;
            }
        }
    }

    /** Removes all state. No agent with direct routing may be running. */
    public static void remove(NetlinkKernel kernel) throws IOException {
        AgentTable.DIRECT_ON_BRIDGE.remove(kernel);
        AgentTable.DIRECT.remove(kernel);
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            Optional<LinkIndex> bridge =
                    route.links().get(DirectRoutingResources.PORT).flatMap(Link::master);
            for (Link exit : bridge.isPresent() ? ExitHook.POSTROUTING.exits(route, bridge.get()) : List.<Link>of()) {
                NetlinkCalls.attempt(() -> ExitFilters.remove(route, exit.index()), Errno.ENODEV);
            }
            ProbePort.remove(route);
        }
    }
}
