package io.fastdp.dns;

import com.google.common.collect.Iterables;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.InterfaceAddress;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A snapshot of this host's addresses and of the IPv4 subnets that are internal to it, such as that of Docker's bridge.
 * The host's LAN is not internal. The DNS server uses the snapshot to tell local clients from remote ones. Immutable.
 *
 * @param addresses the host's own addresses
 * @param local the source addresses of local clients: the host's addresses, and the subnets of the bridges for its
 *     containers and virtual machines
 * @param exposed the subnets of the container network in which the host has an address
 */
record HostNetworks(List<InterfaceAddress> addresses, List<Cidr> local, List<Cidr> exposed) {
    private static final Cidr LOOPBACK = Cidr.parse("127.0.0.0/8");

    static final HostNetworks UNKNOWN = new HostNetworks(List.of(), List.of(LOOPBACK), List.of());

    /**
     * Reads the host's addresses, routes and links over netlink.
     *
     * @param bridge the bridge of the container network
     * @param dockerBridge Docker's default bridge
     */
    static HostNetworks read(RouteNetlink route, String bridge, String dockerBridge) throws NetlinkException {
        List<InterfaceAddress> addresses = route.addresses().list();
        Set<LinkIndex> uplinks = route.routes().list().stream()
                .filter(each -> each.destination().length() == 0)
                .flatMap(each -> each.link().stream())
                .collect(Collectors.toSet());
        List<Cidr> local = new ArrayList<>(List.of(LOOPBACK));
        List<Cidr> exposed = new ArrayList<>();
        for (InterfaceAddress each : addresses) {
            if (!(each.prefix().address() instanceof Inet4Address address)) {
                continue;
            }
            Optional<Link> link = route.links().get(each.link());
            if (link.isEmpty()) {
                continue;
            }
            Cidr subnet = new Cidr(address, each.prefix().length()).network();
            String name = link.get().name();
            if (name.equals(bridge)) {
                exposed.add(subnet);
            }
            boolean isInternal = name.equals(bridge)
                    || name.equals(dockerBridge)
                    || (!uplinks.contains(each.link()) && isBridgeOfGuests(route, link.get()));
            local.add(isInternal ? subnet : new Cidr(address, Integer.SIZE));
        }
        return new HostNetworks(addresses, List.copyOf(local), List.copyOf(exposed));
    }

    /** Whether a bridge has only veth and tun ports. Any other port, such as a NIC or a VLAN, leads to other hosts. */
    private static boolean isBridgeOfGuests(RouteNetlink route, Link link) throws NetlinkException {
        return link.isOfKind("bridge")
                && route.links().portsOf(link.index()).stream()
                        .allMatch(port -> port.isOfKind("veth") || port.isOfKind("tun"));
    }

    boolean isLocal(InetAddress source) {
        return source instanceof Inet4Address ipv4 && Iterables.any(local, each -> each.contains(ipv4));
    }

    boolean isOwn(InetAddress source) {
        return source.isLoopbackAddress()
                || Iterables.any(addresses, each -> each.prefix().address().equals(source));
    }
}
