package io.fastdp.controller.attach;

import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.Route;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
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

    private static final Path COUNTERS = Path.of("/proc/thread-self/net/snmp");

    /**
     * Finds the containers' ends on a bridge. Blocks on the kernel; changes nothing.
     *
     * @param found receives them
     * @return the ports whose other ends cannot be found
     */
    public static List<String> search(RouteNetlink route, String bridge, List<PodInterfaceSnapshot> found)
            throws IOException {
        Optional<Link> master = route.links().get(bridge);
        if (master.isEmpty()) {
            return List.of();
        }
        AttachmentSearch search = new AttachmentSearch(route);
        Collection<List<Link>> hidden = search.visitNamespaces(
                search.ports(master.get()), (namespace, ports) -> found.addAll(inside(namespace, ports)));
        return hidden.stream().flatMap(List::stream).map(Link::name).toList();
    }

    private static List<PodInterfaceSnapshot> inside(NetworkNamespace namespace, List<Link> ports) throws IOException {
        return namespace.call(() -> {
            List<PodInterfaceSnapshot> ends = new ArrayList<>();
            List<String> counters = Files.readAllLines(COUNTERS);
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
                        ends.add(of(
                                port,
                                inner.get(),
                                ContainerEndConfigurer.addresses(inside, inner.get()),
                                routes,
                                counters));
                    }
                }
            }
            return ends;
        });
    }

    private static PodInterfaceSnapshot of(
            Link port, Link inner, Set<IpPrefix> addresses, List<Route> routes, List<String> counters) {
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
                        .filter(route ->
                                route.link().filter(inner.index()::equals).isPresent())
                        .map(Route::destination)
                        .toList(),
                counter(counters, "InSegs"),
                counter(counters, "InCsumErrors"));
    }

    /** A counter of TCP: the first line contains the names, the second one the values. */
    private static long counter(List<String> lines, String name) {
        List<String[]> tcp = lines.stream()
                .filter(line -> line.startsWith("Tcp:"))
                .map(line -> line.split(" ", -1))
                .toList();
        int column = tcp.size() == 2 ? List.of(tcp.get(0)).indexOf(name) : -1;
        return column < 0 || column >= tcp.get(1).length ? 0 : Long.parseLong(tcp.get(1)[column]);
    }
}
