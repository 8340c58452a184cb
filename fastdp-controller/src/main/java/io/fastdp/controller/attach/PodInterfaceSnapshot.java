package io.fastdp.controller.attach;

import io.fastdp.controller.host.ProtocolCounters;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.Route;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A snapshot of a container's interface as seen from inside the container, for diagnostics. Immutable.
 *
 * @param port the name of the veth's host end, which is a port of the bridge
 * @param owner the pod or container as messages name it, such as {@code pod default/web}
 * @param device the interface's name inside the container
 * @param mtu the interface's MTU in octets
 * @param addresses the interface's IP addresses, except link-local ones
 * @param routes the destinations of the container's routes through this interface, except link-local ones
 * @param segments the number of TCP segments that the container received
 * @param broken the number of received TCP segments with a wrong checksum
 */
public record PodInterfaceSnapshot(
        String port,
        String owner,
        String device,
        boolean isUp,
        int mtu,
        Set<IpPrefix> addresses,
        List<IpPrefix> routes,
        long segments,
        long broken) {

    /**
     * Finds the containers' ends on a bridge. Blocks on the kernel; changes nothing.
     *
     * @param found receives them
     * @return the ports whose other ends cannot be found
     */
    public static List<String> search(RouteNetlink route, String bridge, List<PodInterfaceSnapshot> found)
            throws IOException {
        return AttachmentSearch.visitAll(route, bridge, (namespace, ports) -> found.addAll(inside(namespace, ports)));
    }

    private static List<PodInterfaceSnapshot> inside(NetworkNamespace namespace, List<Link> ports) throws IOException {
        return namespace.call(() -> {
            List<PodInterfaceSnapshot> ends = new ArrayList<>();
            Map<String, Long> counters = ProtocolCounters.read();
            try (RouteNetlink inside = RouteNetlink.open(NetlinkKernel.host())) {
                List<Route> routes = Stream.concat(
                                inside.routes().list().stream(),
                                inside.routes().listIpv6().stream()
                                        .filter(each ->
                                                !each.destination().address().isLinkLocalAddress()))
                        .toList();
                for (Link port : ports) {
                    Optional<Link> inner = ContainerEndConfigurer.peerOf(port, inside);
                    if (inner.isPresent()) {
                        Set<IpPrefix> addresses = ContainerEndConfigurer.addresses(inside, inner.get());
                        ends.add(of(port, inner.get(), addresses, routes, counters));
                    }
                }
            }
            return ends;
        });
    }

    private static PodInterfaceSnapshot of(
            Link port, Link inner, Set<IpPrefix> addresses, List<Route> routes, Map<String, Long> counters) {
        Attachment noted = Attachment.seen(port, inner.mac(), addresses);
        return new PodInterfaceSnapshot(
                port.name(),
                noted.pod()
                        .map(pod -> "pod " + pod)
                        .orElse("container " + noted.identifier().orElse("behind " + port.name())),
                inner.name(),
                inner.isUp(),
                inner.mtu(),
                addresses,
                routes.stream()
                        .filter(route -> route.link().equals(Optional.of(inner.index())))
                        .map(Route::destination)
                        .toList(),
                counters.getOrDefault("TcpInSegs", 0L),
                counters.getOrDefault("TcpInCsumErrors", 0L));
    }
}
