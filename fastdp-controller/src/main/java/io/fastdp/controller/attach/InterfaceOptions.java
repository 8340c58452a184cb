package io.fastdp.controller.attach;

import com.google.common.collect.Lists;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import java.net.Inet4Address;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The settings of a container's interface other than its IPv4 addresses. Immutable.
 *
 * @param hairpin whether the bridge may send the container's frames back to it
 * @param mtu if absent, the network's MTU is used
 * @param ipv6 the interface's IPv6 addresses
 * @param routes the container's routes, in an order in which each can be added
 * @param ipv4 whether the interface gets its IPv4 addresses; if not, they are only reserved
 * @param mac if absent, the MAC address is derived from the first IPv4 address
 * @param secondary whether the container's primary interface is on another network, to which this one must not lead
 */
public record InterfaceOptions(
        boolean hairpin,
        OptionalInt mtu,
        List<IpPrefix> ipv6,
        List<PodRoute> routes,
        boolean ipv4,
        Optional<MacAddress> mac,
        boolean secondary) {
    /**
     * The defaults, which include the multicast route. Programs that wait for their interface take that route as the
     * sign of readiness, so it is added last.
     */
    public static final InterfaceOptions DEFAULT =
            new InterfaceOptions(true, OptionalInt.empty(), List.of(), List.of(PodRoute.MULTICAST));

    /** The defaults for a container that already has a multicast route, or wants none. */
    public static final InterfaceOptions WITHOUT_ROUTES =
            new InterfaceOptions(true, OptionalInt.empty(), List.of(), List.of());

    /** Options for an interface that gets its IPv4 addresses and a derived MAC address. */
    public InterfaceOptions(boolean hairpin, OptionalInt mtu, List<IpPrefix> ipv6, List<PodRoute> routes) {
        this(hairpin, mtu, ipv6, routes, true, Optional.empty(), false);
    }

    /** Copies the lists. */
    public InterfaceOptions {
        ipv6 = List.copyOf(ipv6);
        routes = List.copyOf(routes);
    }

    /** A copy in which IPv4 routes without a gateway get this one. */
    InterfaceOptions via(Inet4Address gateway) {
        return new InterfaceOptions(
                hairpin,
                mtu,
                ipv6,
                Lists.transform(routes, route -> route.isIpv6() ? route : route.via(Optional.of(gateway))),
                ipv4,
                mac,
                secondary);
    }

    /**
     * A copy with the derived IPv6 addresses, in which IPv6 routes without a gateway use the gateway's derived address.
     */
    InterfaceOptions with(Ipv6Range range, List<Cidr> addresses, Optional<Inet4Address> gateway) {
        return new InterfaceOptions(
                hairpin,
                mtu,
                addresses.stream().map(range::derive).toList(),
                routes.stream()
                        .filter(route -> route.isIpv6() || !range.only())
                        .map(route -> route.isIpv6() ? route.via(gateway.map(range::derive)) : route)
                        .toList(),
                !range.only(),
                mac,
                secondary);
    }
}
