package io.fastdp.controller.attach;

import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.LinkSettings;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkSpec;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Creates the veth pairs for Docker's network plugin. Docker itself moves the inner end into the container and
 * configures it. Confined to one thread; blocks on the kernel.
 */
record DockerVethPairs(
        RouteNetlink route, Link bridge, PortAttacher plug, AddressOwnership ownership, NetworkAdmission admission) {
    /**
     * Creates a pair whose outer end is attached and whose inner end stays on the host. A failure leaves nothing
     * behind.
     */
    Attachment make(String endpoint, String identifier, List<IpPrefix> addresses, MacAddress mac, int maxMtu)
            throws IOException {
        String name = DeviceNames.ofEndpoint(endpoint).get(0);
        LinkSpec inner = LinkSpec.peer(DeviceNames.innerOfEndpoint(endpoint))
                .withMac(mac)
                .withMtu(Math.min(maxMtu, bridge.mtu()));
        route.links().create(plug.prepare(admission.pair(name, inner, Cidr.ipv4(addresses), Optional.of(mac)), bridge));
        try {
            Link hostEnd = LinkSettings.present(route, name);
            route.links().setAlias(hostEnd.index(), PortAlias.of(identifier, addresses, mac));
            LinkSettings.refuseRouterAdvertisements(name);
            admission.admit(hostEnd, Cidr.ipv4(addresses));
            plug.attach(hostEnd, bridge, true);
            ownership.grant(
                    hostEnd,
                    Optional.of(mac),
                    addresses.stream().map(IpPrefix::address).collect(Collectors.toSet()),
                    Set.of());
            plug.pinMac(hostEnd, mac);
            return Attachment.seen(LinkSettings.present(route, name), mac, Set.copyOf(addresses));
        } catch (IOException | RuntimeException e) {
            route.links().delete(name);
            throw e;
        }
    }

    /** The identifiers of all interfaces, attached or not, whose inner end is in another namespace. */
    Set<String> inContainers() throws NetlinkException {
        return route.links().list().stream()
                .filter(link -> DeviceNames.isContainerPort(link)
                        && link.details().peerNamespaceId().isPresent())
                .flatMap(link -> PortAlias.read(link, PortAlias.Word.IDENTIFIER).stream())
                .collect(Collectors.toSet());
    }
}
