package io.fastdp.nat.kernel;

import static io.fastdp.controller.device.DeviceNames.WIREGUARD;

import io.fastdp.base.concurrent.Closer;
import io.fastdp.controller.config.MeshOptions;
import io.fastdp.controller.device.LinkSettings;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.packet.UdpSocket;
import io.fastdp.netlink.route.InterfaceAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.LinkSpec;
import io.fastdp.netlink.route.Route;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.wireguard.WireGuardDevice;
import io.fastdp.netlink.wireguard.WireGuardKey;
import io.fastdp.netlink.wireguard.WireGuardNetlink;
import io.fastdp.netlink.wireguard.WireGuardPeer;
import io.fastdp.netlink.xfrm.Network;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates or adopts the WireGuard device, and keeps its settings, routes and rules. All of it outlives the agent. Not
 * thread-safe; blocks on the kernel.
 */
public final class TunnelLink {
    private static final Logger LOG = LoggerFactory.getLogger(TunnelLink.class);

    /** WireGuard lets routers fragment its packets, so no probe finds a smaller path. PPPoE has this MTU. */
    private static final int ASSUMED_PATH_MTU = 1492;

    private static final int OVERHEAD = 60;
    private static final int OVERHEAD_OVER_IPV6 = 80;

    /** IPsec policies refuse the tunnels' VXLAN packets on every device that lacks these settings. */
    private static final List<String> IPSEC_EXEMPTIONS = List.of("disable_policy", "disable_xfrm");

    private final IpPrefix range;
    private final MeshOptions options;
    private final RouteNetlink route;
    private final WireGuardNetlink wireGuard;
    private final ManagedTable table;
    private final UdpSocket pathMtus;
    private LinkIndex link = LinkIndex.NONE;

    /** Changes nothing yet. The closer gets the sockets. */
    public TunnelLink(NetlinkKernel kernel, MeshOptions options, Closer parts) throws NetlinkException {
        this.range = options.tunnelRange().orElseThrow();
        this.options = options;
        this.route = parts.add(RouteNetlink.open(kernel));
        this.wireGuard = parts.add(WireGuardNetlink.open(kernel));
        this.table = parts.add(new ManagedTable(kernel, AgentTable.WIREGUARD, NftFamily.IP));
        this.pathMtus = parts.add(UdpSocket.open(Network.ANY_IPV6.first(), 0, 0));
    }

    /**
     * Makes the kernel's state complete, and undoes what other programs have changed. The device is set up last.
     *
     * @param address this node's address inside the tunnels
     */
    public void reconcile(InetAddress address) throws IOException {
        Link device = device();
        if (!device.index().equals(link)) {
            requireFreeRange();
            table.reconcile(TunnelRules.of(range, options.port()));
            link = device.index();
        } else if (table.repair()) {
            LOG.info("Restored the nftables rules of NAT traversal, which another program had changed");
        }
        TunnelRouting.confine(route.routes(), range);
        LinkSettings.disableIpv6(WIREGUARD);
        for (String setting : IPSEC_EXEMPTIONS) {
            Sysctl.ensure("ipv4/conf/" + WIREGUARD + "/" + setting, 1);
        }
        WireGuardDevice found = read();
        if (found.publicKey().isEmpty()) {
            wireGuard.generateKey(link, new SecureRandom());
        }
        setAddress(new InterfaceAddress(link, IpPrefix.host(address)));
        listen(device, found);
        TunnelRouting.connect(route.routes(), range, link, address);
        fitMtu(device, found);
    }

    private Link device() throws IOException {
        Optional<Link> found = route.links().get(WIREGUARD);
        if (found.isPresent() && found.get().isOfKind("wireguard")) {
            return found.get();
        }
        try {
            route.links().create(LinkSpec.wireGuard(WIREGUARD).withMtu(ASSUMED_PATH_MTU - OVERHEAD));
        } catch (NetlinkException e) {
            throw e.is(Errno.EOPNOTSUPP) ? new IOException("the kernel lacks WireGuard, which needs Linux 5.6", e) : e;
        }
        return LinkSettings.present(route, WIREGUARD);
    }

    private void requireFreeRange() throws IOException {
        for (Route each : route.routes().list()) {
            IpPrefix to = each.destination();
            // VPN clients divide the default route into a few large ones.
            if (to.length() >= Byte.SIZE && (to.contains(range.address()) || range.contains(to.address()))) {
                throw new IOException("the tunnel range " + range + " overlaps with the route to " + to
                        + ": choose another --tunnel-range, the same on all nodes");
            }
        }
    }

    private void setAddress(InterfaceAddress wanted) throws NetlinkException {
        List<InterfaceAddress> found = route.addresses().of(link);
        if (!found.contains(wanted)) {
            route.addresses().add(wanted);
        }
        for (InterfaceAddress each : found) {
            if (!each.equals(wanted)) {
                route.addresses().delete(each);
            }
        }
    }

    private void listen(Link device, WireGuardDevice found) throws IOException {
        int port = options.wireGuardPort();
        try {
            if (found.port() != port) {
                wireGuard.setPort(link, port);
            }
            if (!device.isUp()) {
                route.links().setUp(link);
            }
        } catch (NetlinkException e) {
            throw e.is(Errno.EADDRINUSE) ? new IOException("another program uses the UDP port " + port, e) : e;
        }
    }

    private void fitMtu(Link device, WireGuardDevice found) throws NetlinkException {
        int mtu = found.peers().values().stream()
                .flatMap(peer -> peer.settings().endpoint().stream())
                .mapToInt(endpoint -> mtuTowards(endpoint.getAddress()))
                .min()
                .orElse(device.mtu());
        if (mtu != device.mtu()) {
            route.links().setMtu(link, mtu);
        }
    }

    private int mtuTowards(InetAddress host) {
        int overhead = host instanceof Inet6Address ? OVERHEAD_OVER_IPV6 : OVERHEAD;
        try {
            return Math.min(ASSUMED_PATH_MTU, pathMtus.pathMtu(host)) - overhead;
        } catch (NetlinkException noRoute) {
            return ASSUMED_PATH_MTU - overhead;
        }
    }

    /** Call this only after {@link #reconcile}. */
    public WireGuardDevice read() throws NetlinkException {
        return wireGuard.get(link);
    }

    public void changePeers(Collection<WireGuardKey> removed, Collection<WireGuardPeer> put) throws NetlinkException {
        for (WireGuardKey key : removed) {
            wireGuard.remove(link, key);
        }
        for (WireGuardPeer peer : put) {
            wireGuard.put(link, peer);
        }
    }

    /** Removes the device, and then what confines it. Returns what was removed, for the operator. No agent may use it. */
    public static List<String> remove(NetlinkKernel kernel) throws NetlinkException {
        List<String> removed = new ArrayList<>();
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            if (route.links().delete(WIREGUARD)) {
                removed.add(WIREGUARD);
            }
            if (TunnelRouting.remove(route.routes())) {
                removed.add("routing rule of NAT traversal");
            }
        }
        removed.addAll(AgentTable.WIREGUARD.remove(kernel));
        return removed;
    }
}
