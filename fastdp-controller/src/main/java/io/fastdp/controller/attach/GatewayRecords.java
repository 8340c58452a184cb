package io.fastdp.controller.attach;

import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteNetlink;
import java.net.Inet4Address;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Records in each {@link PortAlias} which address of the bridge is the container's gateway. The records outlive both
 * the bridge and the agent's files. A container's routes would not suffice, because their gateway may be another
 * container. Confined to one thread; blocks on the kernel.
 */
public final class GatewayRecords {
    private final RouteNetlink route;
    private final Link bridge;

    GatewayRecords(RouteNetlink route, Link bridge) {
        this.route = route;
        this.bridge = bridge;
    }

    /** Returns the address of the bridge to which the requested routes lead, if there is one. */
    static Optional<Cidr> of(InterfaceRequest request, Set<IpPrefix> bridgeAddresses) {
        List<Inet4Address> nextHops = request.options().routes().stream()
                .flatMap(each -> each.gateway().stream())
                .map(Ipv6Range::ipv4Of)
                .toList();
        return Cidr.ipv4(bridgeAddresses).stream()
                .filter(each -> nextHops.contains(each.address()))
                .findFirst();
    }

    /**
     * Returns the recorded gateways of all containers.
     *
     * @throws IllegalArgumentException if a record is malformed
     */
    public List<Cidr> all() throws NetlinkException {
        return new AttachmentSearch(route)
                .ports(bridge).stream()
                        .flatMap(port -> PortAlias.read(port, PortAlias.Word.GATEWAY).stream())
                        .distinct()
                        .map(Cidr::parse)
                        .toList();
    }

    /** Replaces a gateway in all records, or removes it from them if it has no successor. */
    public void replace(Cidr old, Optional<Cidr> next) throws NetlinkException {
        for (Link port : new AttachmentSearch(route).ports(bridge)) {
            if (PortAlias.read(port, PortAlias.Word.GATEWAY).equals(Optional.of(old.toString()))) {
                String alias = PortAlias.with(
                        port, PortAlias.Word.GATEWAY, next.map(Cidr::toString).orElse(""));
                NetlinkCalls.attempt(() -> route.links().setAlias(port.index(), alias), Errno.ENODEV);
            }
        }
    }
}
