package io.fastdp.agent.cli.invitation;

import com.google.common.collect.Streams;
import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.overlay.MeshConfigFactory;
import io.fastdp.diagnostics.report.PeerReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.connection.TemporaryAddresses;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.InterfaceAddress;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Chooses the addresses for an invitation. The joining host finds out which of them it reaches. */
public final class MemberAddresses {
    private static final int MAX_OWN = Invitation.MAX_ADDRESSES / 2;

    private MemberAddresses() {}

    /**
     * Returns this node's addresses and then its neighbours', each with its port.
     *
     * @param login the local address of the operator's SSH connection, which the new host probably reaches
     */
    public static List<String> of(
            NetlinkKernel kernel, LaunchConfig config, RouterReport router, Optional<InetAddress> login)
            throws IOException {
        Optional<InetAddress> bound = MeshConfigFactory.host(config.mesh()).filter(host -> !host.isAnyLocalAddress());
        Stream<String> own = (bound.isPresent()
                        ? List.of(bound.get())
                        : ofHost(kernel, config.datapath().bridge()))
                .stream()
                        .sorted(Comparator.comparing(config.mesh()::encryptsTo)
                                .thenComparing(each -> !login.equals(Optional.of(each))))
                        .limit(MAX_OWN)
                        .map(InetAddresses::toAddrString);
        return withPorts(Streams.concat(own, dialledAt(router), neighbours(router)), router.portOrDefault()).stream()
                .filter(address -> isOnUnderlay(Mesh.hostOf(address), config))
                .limit(Invitation.MAX_ADDRESSES)
                .toList();
    }

    private static boolean isOnUnderlay(String host, LaunchConfig config) {
        if (host.contains("%") || !InetAddresses.isInetAddress(host)) {
            return false;
        }
        return config.mesh().tunnelRange().stream().noneMatch(range -> range.contains(InetAddresses.forString(host)));
    }

    /** Adds the port where it is missing. Throws an {@link IllegalArgumentException} for a malformed address. */
    public static List<String> withPorts(Stream<String> addresses, int defaultPort) {
        return addresses
                .map(each -> HostAndPort.fromString(each)
                        .withDefaultPort(defaultPort)
                        .toString())
                .distinct()
                .toList();
    }

    /** Only other nodes know a public address that a cloud translates to this host's. */
    private static Stream<String> dialledAt(RouterReport router) {
        return router.peers().stream()
                .flatMap(peer -> peer.links().stream())
                .filter(link -> link.outbound() && link.name().equals(router.name()))
                .map(PeerReport.Link::address);
    }

    /** Those that this node has dialled come first, because they are known to accept connections. */
    private static Stream<String> neighbours(RouterReport router) {
        Stream<String> direct = router.connections().stream()
                .filter(each -> each.peer().isPresent() && each.wireGuard().isEmpty())
                .sorted(Comparator.comparing(each -> !each.outbound()))
                .map(each -> each.outbound() ? each.address() : each.host());
        return Stream.concat(
                direct,
                router.connections().stream()
                        .flatMap(each -> each.wireGuard().stream())
                        .map(Mesh::hostOf));
    }

    /** IPv4 comes first, and within each version the interfaces with a default route. */
    private static List<InetAddress> ofHost(NetlinkKernel kernel, String bridge) throws IOException {
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            Set<LinkIndex> uplinks = route.routes().list().stream()
                    .filter(each -> each.destination().length() == 0)
                    .flatMap(each -> each.link().stream())
                    .collect(Collectors.toSet());
            List<Link> links = route.links().list();
            Set<LinkIndex> external = links.stream()
                    .filter(link -> link.isUp() && !link.name().equals(bridge))
                    .filter(link -> uplinks.contains(link.index()) || !leadsOnlyToGuests(link, links))
                    .map(Link::index)
                    .collect(Collectors.toSet());
            return route.addresses().list().stream()
                    .filter(each -> external.contains(each.link()))
                    .sorted(Comparator.comparing(
                                    (InterfaceAddress each) -> each.prefix().isIpv6())
                            .thenComparing(each -> !uplinks.contains(each.link())))
                    .map(each -> each.prefix().address())
                    .filter(each -> !each.isLoopbackAddress() && !each.isLinkLocalAddress())
                    .map(TemporaryAddresses::lasting)
                    .distinct()
                    .toList();
        }
    }

    /** Whether it is a bridge like {@code docker0}, whose address many hosts have. */
    private static boolean leadsOnlyToGuests(Link link, List<Link> all) {
        return link.isOfKind("bridge")
                && all.stream()
                        .filter(port -> port.master().equals(Optional.of(link.index())))
                        .allMatch(port -> port.isOfKind("veth") || port.isOfKind("tun"));
    }
}
