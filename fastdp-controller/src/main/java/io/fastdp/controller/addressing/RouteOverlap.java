package io.fastdp.controller.addressing;

import io.fastdp.controller.attach.ServiceRoutes;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.Route;
import io.fastdp.netlink.route.RouteNetlink;
import java.net.Inet4Address;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks whether the container address range overlaps a route of the host. The check is used when the agent starts, by
 * {@code fastdp doctor} and by the installer.
 *
 * <p>Only unicast routes of the main table count. Default routes are ignored. So are routes into the container network
 * itself, which lead over its bridge or over a bridge that {@code fastdp attach-bridge} joined to it. A route
 * into a Kubernetes Service range is ignored too, because no container gets an address of that range.
 */
public final class RouteOverlap {
    private RouteOverlap() {}

    /**
     * An IPv4 unicast route of the main table.
     *
     * @param device the outgoing interface, or empty if the route has none or several
     */
    public record HostRoute(Cidr destination, Optional<String> device) {}

    /** Returns the first overlapping route of this network namespace. */
    public static Optional<HostRoute> onHost(Cidr range, List<IpPrefix> services, String bridge)
            throws NetlinkException {
        try (RouteNetlink host = RouteNetlink.open(NetlinkKernel.host())) {
            return find(
                    range, services, bridge, host.links().list(), host.routes().list());
        }
    }

    /** Returns the first overlapping route among IPv4 routes that were read from the kernel. */
    public static Optional<HostRoute> find(
            Cidr range, List<IpPrefix> services, String bridge, List<Link> links, List<Route> routes) {
        Map<LinkIndex, String> names = new HashMap<>();
        links.forEach(link -> names.put(link.index(), link.name()));
        Set<String> ownBridges = new HashSet<>(Set.of(bridge));
        for (Link link : links) {
            if (DeviceNames.isJoined(link)) {
                link.master().map(names::get).ifPresent(ownBridges::add);
            }
        }
        List<HostRoute> named = routes.stream()
                .filter(route -> services.stream().noneMatch(each -> ServiceRoutes.leadsInto(route, each)))
                .map(route -> new HostRoute(destination(route), route.link().map(names::get)))
                .toList();
        return find(range, ownBridges, named);
    }

    /**
     * Returns the first overlapping route.
     *
     * @param ownBridges the bridges that are a part of the container network
     */
    public static Optional<HostRoute> find(Cidr range, Set<String> ownBridges, List<HostRoute> routes) {
        return routes.stream()
                .filter(route -> route.device().filter(ownBridges::contains).isEmpty())
                .filter(route -> route.destination().prefixLength() > 0 && range.overlaps(route.destination()))
                .findFirst();
    }

    private static Cidr destination(Route route) {
        return new Cidr(
                (Inet4Address) route.destination().network(),
                route.destination().length());
    }
}
