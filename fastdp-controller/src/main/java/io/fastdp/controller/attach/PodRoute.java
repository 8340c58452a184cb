package io.fastdp.controller.attach;

import com.google.common.net.InetAddresses;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.RouteOptions;
import java.net.InetAddress;
import java.util.Optional;

/**
 * A route to add in a container's network namespace. Immutable.
 *
 * @param gateway if absent, the interface's gateway is used; without one the route is on-link
 */
public record PodRoute(IpPrefix destination, Optional<InetAddress> gateway, RouteOptions options) {
    public static final PodRoute DEFAULT = new PodRoute(IpPrefix.parse("0.0.0.0/0"), Optional.empty());
    public static final PodRoute DEFAULT_IPV6 = new PodRoute(IpPrefix.parse("::/0"), Optional.empty());

    /** The route for all IPv4 multicast groups. */
    public static final PodRoute MULTICAST = new PodRoute(IpPrefix.parse("224.0.0.0/4"), Optional.empty());

    /**
     * The route for all IPv6 multicast groups, whose ninth bit is reserved (RFC 4291, section 2.7). It is more specific
     * than the route to {@code ff00::/8} that the kernel gives each interface.
     */
    public static final PodRoute MULTICAST_IPV6 = new PodRoute(IpPrefix.parse("ff00::/9"), Optional.empty());

    public PodRoute(IpPrefix destination, Optional<InetAddress> gateway) {
        this(destination, gateway, RouteOptions.NONE);
    }

    /**
     * A copy with this gateway, unless the route has one, is confined to the link, or leads to multicast groups. With a gateway, the kernel would
     * send a group's datagrams to the gateway's MAC address.
     */
    public PodRoute via(Optional<? extends InetAddress> other) {
        return destination.address().isMulticastAddress() || options.excludesGateway()
                ? this
                : new PodRoute(destination, gateway.or(() -> other), options);
    }

    /** Whether it is a default route of the main table. */
    public boolean isDefault() {
        return destination.length() == 0 && !options.hasOwnTable();
    }

    public boolean isIpv6() {
        return destination.isIpv6();
    }

    @Override
    public String toString() {
        return InetAddresses.toAddrString(destination.address()) + "/" + destination.length()
                + gateway.map(via -> " via " + InetAddresses.toAddrString(via)).orElse("");
    }
}
