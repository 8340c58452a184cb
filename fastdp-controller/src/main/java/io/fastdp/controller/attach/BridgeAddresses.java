package io.fastdp.controller.attach;

import static io.fastdp.controller.attach.NamespaceWork.withErrorContext;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.device.BridgeException;
import io.fastdp.controller.device.LinkSettings;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.route.InterfaceAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.Route;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Adds, restores and removes the bridge's own IPv4 and IPv6 addresses. Confined to one thread; blocks on the kernel.
 */
public final class BridgeAddresses {
    private final RouteNetlink route;
    private final String name;

    BridgeAddresses(RouteNetlink route, String bridge) {
        this.route = route;
        this.name = bridge;
    }

    public Set<IpPrefix> all() throws BridgeException {
        return withErrorContext(
                "list the addresses of " + name, () -> ContainerEndConfigurer.addresses(route, bridge()));
    }

    /** The IPv6 addresses of the bridge that are derived from this address, under any prefix. */
    public List<IpPrefix> derivedIpv6(Cidr address) throws IOException {
        return ContainerEndConfigurer.derivedIpv6(route, bridge(), address);
    }

    /** The records of which addresses of the bridge the containers use as their gateways. */
    public GatewayRecords gatewayRecords() throws IOException {
        return new GatewayRecords(route, bridge());
    }

    /** Adds an address, and announces it; returns whether it is new. */
    public boolean expose(IpPrefix address) throws BridgeException {
        return withErrorContext("expose " + name + " as " + address, () -> add(bridge(), address));
    }

    private boolean add(Link bridge, IpPrefix address) throws IOException {
        InterfaceAddress own = new InterfaceAddress(bridge.index(), address);
        if (address.isIpv6()) {
            ContainerEndConfigurer.prepareIpv6(bridge.name(), bridge.mtu());
        } else {
            LinkSettings.announceAddresses(bridge.name());
        }
        // Each request for an IPv6 address makes the kernel send multicast listener reports, even if the address
        // exists.
        boolean added = address.isIpv6()
                ? !route.addresses().of(bridge.index()).contains(own)
                        && route.addresses().addUnique(own)
                : route.addresses().add(own);
        if (added) {
            route.links().setMac(bridge.index(), bridge.mac()); // makes the kernel announce it
        }
        return added;
    }

    /** Restores an address, and the route to its network; returns whether either was missing. */
    public boolean restore(IpPrefix address) throws BridgeException {
        return withErrorContext("restore " + address + " of " + name, () -> restore(bridge(), address));
    }

    private boolean restore(Link bridge, IpPrefix address) throws IOException {
        if (add(bridge, address)) {
            return true;
        }
        IpPrefix network = address.subnet();
        boolean isThere = routes(route, address.address()).stream()
                .anyMatch(each ->
                        each.destination().equals(network) && each.link().equals(Optional.of(bridge.index())));
        if (isThere || address.equals(IpPrefix.host(address.address())) || !bridge.isUp()) {
            return false;
        }
        route.routes().add(Route.onLink(network, bridge.index()).withProtocol(Route.KERNEL));
        return true;
    }

    /** Removes an address and its derived IPv6 addresses; returns whether the bridge had it. */
    public boolean hide(Cidr address) throws BridgeException {
        return withErrorContext("hide " + address + " of " + name, () -> {
            gatewayRecords().replace(address, Optional.empty());
            return ContainerEndConfigurer.removeAddress(route, bridge(), address);
        });
    }

    /** Removes exactly this address. */
    public void remove(IpPrefix address) throws IOException {
        route.addresses().delete(new InterfaceAddress(bridge().index(), address));
    }

    /** Moves containers' routes from one gateway to another, and then those via the derived IPv6 addresses. */
    public void reroute(Cidr from, Cidr to, Optional<Ipv6Range> ipv6) throws BridgeException {
        reroute(from.address(), to.address());
        if (ipv6.isPresent()) {
            reroute(ipv6.get().derive(from.address()), ipv6.get().derive(to.address()));
        }
    }

    void reroute(InetAddress from, InetAddress to) throws BridgeException {
        withErrorContext(
                "move routes via " + InetAddresses.toAddrString(from) + " to " + InetAddresses.toAddrString(to),
                () -> AttachmentSearch.visitAll(
                        route, bridge(), (namespace, ports) -> reroute(namespace, ports, from, to)));
    }

    private static void reroute(NetworkNamespace namespace, List<Link> ports, InetAddress from, InetAddress to)
            throws IOException {
        namespace.call(() -> {
            try (RouteNetlink inside = RouteNetlink.open(NetlinkKernel.host())) {
                for (Route each : routes(inside, from)) {
                    if (each.gateway().equals(Optional.of(from))) {
                        inside.routes()
                                .replace(Route.via(each.destination(), to).withProtocol(each.protocol()));
                    }
                }
                MultiHoming.afterAdding(inside, ports);
            }
            return true;
        });
    }

    private Link bridge() throws IOException {
        return AttachmentSearch.bridge(route, name);
    }

    /** The main table's routes of the same IP version as an address. */
    static List<Route> routes(RouteNetlink of, InetAddress like) throws NetlinkException {
        return like instanceof Inet6Address
                ? of.routes().listIpv6()
                : of.routes().list();
    }
}
