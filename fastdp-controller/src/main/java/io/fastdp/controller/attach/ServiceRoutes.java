package io.fastdp.controller.attach;

import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.Route;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.route.RouteQuestion;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Maintains the routes to Kubernetes Service ranges that lie inside the container network. Without such a route, a
 * container takes a Service's address for a neighbour and asks for it by ARP, so kube-proxy never sees a packet. A
 * route of another program to the same range is left alone. Confined to one thread; blocks on the kernel.
 */
public final class ServiceRoutes {
    /** Marks these routes ({@code proto 119}). The number is not assigned in {@code linux/rtnetlink.h}. */
    private static final int PROTOCOL = 119;

    /** With this metric on the host, an operator can add a route to the same range, and that route wins at once. */
    private static final int HOST_METRIC = Integer.MAX_VALUE;

    private final RouteNetlink host;
    private final Link bridge;

    ServiceRoutes(RouteNetlink host, Link bridge) {
        this.host = host;
        this.bridge = bridge;
    }

    /**
     * Routes exactly these ranges through the gateway in all containers.
     *
     * @return the host ends of the containers whose network namespace cannot be found
     * @throws IOException if a container could not be changed; the others are
     */
    public List<String> inContainers(List<IpPrefix> ranges) throws IOException {
        Set<IpPrefix> gateways = ContainerEndConfigurer.addresses(host, bridge);
        List<String> failures = new ArrayList<>();
        List<String> hidden = AttachmentSearch.visitAll(
                host,
                bridge,
                (namespace, ports) -> namespace.call(() -> {
                    try (RouteNetlink inside = RouteNetlink.open(NetlinkKernel.host())) {
                        inNamespace(inside, ports, ranges, gateways);
                    } catch (NetlinkException e) {
                        failures.add(ports.get(0).name() + ": " + e.getMessage());
                    }
                    return true;
                }));
        if (!failures.isEmpty()) {
            throw new IOException("unable to route the Service ranges in the containers on " + failures);
        }
        return hidden;
    }

    private static void inNamespace(
            RouteNetlink inside, List<Link> ports, List<IpPrefix> ranges, Set<IpPrefix> gateways)
            throws NetlinkException {
        for (Link port : ports) {
            Optional<Link> inner = ContainerEndConfigurer.peerOf(port, inside).filter(Link::isUp);
            if (inner.isPresent()) {
                inContainer(inside, inner.get(), ranges, gateways);
            }
        }
        MultiHoming.afterAdding(inside, ports);
    }

    /** Routes those ranges through a bridge address that would otherwise be on the link of a container's interface. */
    static void inContainer(RouteNetlink inside, Link inner, List<IpPrefix> ranges, Set<IpPrefix> gateways)
            throws NetlinkException {
        Map<IpPrefix, Route> wanted = new HashMap<>();
        for (IpPrefix own : ContainerEndConfigurer.addresses(inside, inner)) {
            for (IpPrefix range : ranges) {
                gateways.stream()
                        .filter(gateway -> isInside(range, own))
                        .filter(gateway -> own.contains(gateway.address()) && gateway.contains(own.address()))
                        // An address inside a Service range is about to be replaced.
                        .min(Comparator.comparing((IpPrefix gateway) -> range.contains(gateway.address()))
                                .thenComparing(IpPrefix::toString))
                        .ifPresent(gateway -> wanted.put(
                                range, route(range, inner, Optional.of(gateway.address()), Optional.empty())));
            }
        }
        reconcile(inside, inner, wanted);
    }

    /**
     * Makes this host use its own address as the source towards these ranges, as it does for Services outside the
     * container network. Its connections, such as the agent's to the API server, then depend neither on the bridge's
     * address nor on masquerading.
     *
     * <p>The routes lead to the bridge, so containers that have an address in a Service range stay reachable. A route
     * over another device would also keep Weave Net from starting.
     *
     * <p>Beside an operator's route into a range, the route is added even if no source is known, for {@link #rangesOf}.
     */
    public void onHost(List<IpPrefix> ranges) throws NetlinkException {
        Set<IpPrefix> subnets = ContainerEndConfigurer.addresses(host, bridge);
        List<Route> routes = routes(host);
        Map<IpPrefix, Route> wanted = new HashMap<>();
        for (IpPrefix range : ranges) {
            if (bridge.isUp() && subnets.stream().anyMatch(subnet -> isInside(range, subnet))) {
                Optional<InetAddress> source = sourceWithoutBridge(range, routes);
                if (source.isPresent()
                        || routes.stream().anyMatch(other -> other.protocol() != PROTOCOL && leadsInto(other, range))) {
                    wanted.put(range, route(range, bridge, Optional.empty(), source));
                }
            }
        }
        reconcileHost(routes, wanted);
    }

    /** The Service ranges that an agent has routed, according to the routes of its host. */
    public static List<IpPrefix> rangesOf(List<Route> routes) {
        return routes.stream()
                .filter(route -> route.protocol() == PROTOCOL)
                .map(Route::destination)
                .toList();
    }

    /** Whether all destinations of a route lie in the range. */
    public static boolean leadsInto(Route route, IpPrefix range) {
        return route.destination().length() >= range.length()
                && range.contains(route.destination().address());
    }

    private void reconcileHost(List<Route> routes, Map<IpPrefix, Route> wanted) throws NetlinkException {
        for (Route next : wanted.values()) {
            if (!routes.contains(next)) {
                host.routes().replace(next, HOST_METRIC);
            }
        }
        for (Route present : routes) {
            if (isOwn(present, bridge) && !wanted.containsKey(present.destination())) {
                host.routes()
                        .delete(route(present.destination(), bridge, Optional.empty(), Optional.empty()), HOST_METRIC);
            }
        }
    }

    private static boolean isOwn(Route route, Link link) {
        return route.protocol() == PROTOCOL && route.link().equals(Optional.of(link.index()));
    }

    /** The source address of the route that the host would take without the bridge; usually the default route. */
    private Optional<InetAddress> sourceWithoutBridge(IpPrefix range, List<Route> routes) throws NetlinkException {
        Optional<Route> best = routes.stream()
                .filter(route -> isInside(range, route.destination()))
                .filter(route -> !route.link().equals(Optional.of(bridge.index())))
                // Of equal routes this takes the first, which has the lowest metric.
                .max(Comparator.comparingInt(route -> route.destination().length()));
        Optional<InetAddress> preferred = best.flatMap(Route::preferredSource);
        Optional<InetAddress> gateway = best.flatMap(Route::gateway).filter(hop -> !hop.isLinkLocalAddress());
        return preferred.isPresent() || gateway.isEmpty()
                ? preferred
                : host.routes().ask(RouteQuestion.to(gateway.get())).source();
    }

    private static boolean isInside(IpPrefix range, IpPrefix subnet) {
        return range.length() > subnet.length() && subnet.contains(range.address());
    }

    private static Route route(IpPrefix range, Link link, Optional<InetAddress> gateway, Optional<InetAddress> source) {
        Route.Scope scope = gateway.isPresent() || range.isIpv6() ? Route.Scope.UNIVERSE : Route.Scope.LINK;
        return new Route(
                range,
                Optional.of(link.index()),
                gateway,
                source,
                Route.MAIN_TABLE,
                PROTOCOL,
                scope,
                OptionalInt.empty());
    }

    private static void reconcile(RouteNetlink kernel, Link link, Map<IpPrefix, Route> wanted) throws NetlinkException {
        for (Route present : routes(kernel)) {
            if (isOwn(present, link)) {
                Route next = wanted.remove(present.destination());
                if (next == null) {
                    kernel.routes().delete(present);
                } else if (!next.equals(present)) {
                    kernel.routes().replace(next);
                }
            }
        }
        for (Route missing : wanted.values()) {
            kernel.routes().add(missing);
        }
    }

    private static List<Route> routes(RouteNetlink kernel) throws NetlinkException {
        List<Route> all = new ArrayList<>(kernel.routes().list());
        all.addAll(kernel.routes().listIpv6());
        return all;
    }
}
