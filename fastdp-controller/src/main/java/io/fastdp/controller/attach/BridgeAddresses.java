package io.fastdp.controller.attach;

import io.fastdp.controller.device.LinkSettings;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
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

/**
 * Adds, restores and removes the bridge's own IPv4 and IPv6 addresses. Confined to one thread; blocks on the kernel.
 */
record BridgeAddresses(RouteNetlink route, Link bridge) {

    /** Adds an address, and announces it; returns whether it is new. */
    boolean add(IpPrefix address) throws IOException {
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
    boolean restore(IpPrefix address) throws IOException {
        if (add(address)) {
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

    void remove(IpPrefix address) throws NetlinkException {
        route.addresses().delete(new InterfaceAddress(bridge.index(), address));
    }

    /** Moves containers' routes from one gateway to another. */
    void reroute(InetAddress from, InetAddress to) throws IOException {
        AttachmentSearch containers = new AttachmentSearch(route);
        containers.visitNamespaces(
                containers.ports(bridge),
                (namespace, ports) -> namespace.call(() -> {
                    try (RouteNetlink inside = RouteNetlink.open(NetlinkKernel.host())) {
                        for (Route each : routes(inside, from)) {
                            if (each.gateway().equals(Optional.of(from))) {
                                inside.routes()
                                        .replace(Route.via(each.destination(), to)
                                                .withProtocol(each.protocol()));
                            }
                        }
                        MultiHoming.afterAdding(
                                inside,
                                inner -> ports.stream()
                                        .anyMatch(port -> port.details().peer().equals(Optional.of(inner.index()))));
                    }
                    return true;
                }));
    }

    private static List<Route> routes(RouteNetlink of, InetAddress like) throws NetlinkException {
        return like instanceof Inet6Address
                ? of.routes().listIpv6()
                : of.routes().list();
    }
}
