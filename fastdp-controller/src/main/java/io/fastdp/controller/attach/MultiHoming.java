package io.fastdp.controller.attach;

import com.google.common.collect.Sets;
import io.fastdp.controller.device.LinkSettings;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.Route;
import io.fastdp.netlink.route.RouteEntry;
import io.fastdp.netlink.route.RouteNetlink;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets up source-based routing in a container that has several interfaces on the bridge, so that each IP address is
 * used on its own interface only. By default, Linux answers ARP for any address on any interface, and routes by
 * destination alone. A reply could then leave by another interface, where network policy drops it as spoofed.
 *
 * <p>Each interface therefore gets a routing table of its own. That table holds a copy of the routes of all these
 * interfaces, and every copy leaves through the table's interface. A rule for each source address selects the table of
 * the interface that has the address. The main table still chooses the interface of a new connection.
 *
 * <p>Confined to one thread, which runs inside the container's network namespace.
 */
final class MultiHoming {
    /** Just before the main table, so that rules of other programs come first. */
    private static final int PRIORITY = 32_765;

    /** An interface's table is this plus its index. */
    private static final int FIRST_TABLE = 1_000_000;

    private static final Logger LOG = LoggerFactory.getLogger(MultiHoming.class);

    private final RouteNetlink inside;

    /** Recognises the container's interfaces on the bridge. */
    interface Attached {
        boolean is(Link inner) throws NetlinkException;
    }

    private record Rule(IpPrefix from, int table) {}

    private MultiHoming(RouteNetlink inside) {
        this.inside = inside;
    }

    /** Reconciles after an interface or address was added. */
    static void afterAdding(RouteNetlink inside, Attached attached) throws NetlinkException {
        if (veths(inside).size() > 1) {
            reconcile(inside, attached);
        }
    }

    /** The same for a container whose interfaces on the bridge are the other ends of these ports. */
    static void afterAdding(RouteNetlink inside, List<Link> ports) throws NetlinkException {
        afterAdding(
                inside,
                inner -> ports.stream().anyMatch(port -> port.details().peer().equals(Optional.of(inner.index()))));
    }

    /** Reconciles after an interface or address was removed. */
    static void afterRemoving(RouteNetlink inside, Attached attached) throws NetlinkException {
        if (!veths(inside).isEmpty()) {
            reconcile(inside, attached);
        }
    }

    private static List<Link> veths(RouteNetlink inside) throws NetlinkException {
        return inside.links().list().stream()
                .filter(link -> link.isOfKind("veth") && link.isUp())
                .toList();
    }

    /** Makes rules and tables match the interfaces. Synchronized, since a container's interfaces may be attached concurrently. */
    static synchronized void reconcile(RouteNetlink inside, Attached attached) throws NetlinkException {
        List<Link> links = new ArrayList<>();
        for (Link link : veths(inside)) {
            if (attached.is(link)) {
                links.add(link);
            }
        }
        List<Link> several = links.size() > 1 ? links : List.of();
        several.forEach(link -> LinkSettings.useOwnAddressesOnly(link.name()));
        for (PodRoute all :
                Sysctl.hasIpv6() ? List.of(PodRoute.DEFAULT, PodRoute.DEFAULT_IPV6) : List.of(PodRoute.DEFAULT)) {
            try {
                new MultiHoming(inside).reconcile(several, all.destination());
            } catch (NetlinkException e) {
                // The kernel may lack policy routing. The interfaces still work for destinations in their own subnets.
                LOG.warn(
                        "Unable to route by source address in a container with several interfaces: {}", e.getMessage());
            }
        }
    }

    /** @param family the prefix of all IPv4 or all IPv6 addresses */
    private void reconcile(List<Link> links, IpPrefix family) throws NetlinkException {
        List<RouteEntry> entries = inside.routes().entries(family.address());
        Set<Rule> rules = new HashSet<>();
        Set<Route> routes = new LinkedHashSet<>();
        for (Link link : links) {
            for (IpPrefix own : ContainerEndConfigurer.addresses(inside, link)) {
                if (family.contains(own.address())) {
                    rules.add(new Rule(IpPrefix.host(own.address()), table(link.index())));
                    routes.addAll(routesOf(link, links, entries));
                }
            }
        }
        for (RouteEntry entry : entries) {
            Optional<Route> present =
                    entry.link().filter(link -> entry.table() == table(link)).map(link -> through(link, entry));
            if (present.isPresent() && !routes.remove(present.get())) {
                inside.routes().delete(present.get());
            }
        }
        for (Route route : routes) {
            inside.routes().add(route);
        }
        setRules(rules, family);
    }

    private void setRules(Set<Rule> wanted, IpPrefix family) throws NetlinkException {
        Set<Rule> present = inside.routes().rules(family.address()).stream()
                .filter(rule -> rule.priority() == PRIORITY && rule.table() > FIRST_TABLE)
                .flatMap(rule -> rule.from().map(from -> new Rule(from, rule.table())).stream())
                .collect(Collectors.toSet());
        for (Rule rule : Sets.difference(wanted, present)) {
            inside.routes().addSourceRule(PRIORITY, rule.from(), rule.table());
        }
        for (Rule rule : Sets.difference(present, wanted)) {
            inside.routes().deleteSourceRule(PRIORITY, rule.from(), rule.table());
        }
    }

    /**
     * The routes of an interface's table, those without a gateway first. Its own default route is left out, so that it
     * does not hide routes that the container adds later.
     */
    private static List<Route> routesOf(Link link, List<Link> links, List<RouteEntry> entries) {
        return entries.stream()
                .filter(entry -> entry.table() == Route.MAIN_TABLE && entry.kind() == RouteEntry.Kind.UNICAST)
                .filter(entry -> links.stream().anyMatch(each -> entry.link().equals(Optional.of(each.index()))))
                .filter(entry -> !entry.destination().address().isLinkLocalAddress())
                .filter(entry ->
                        entry.destination().length() > 0 || !entry.link().equals(Optional.of(link.index())))
                .sorted(Comparator.comparing(entry -> entry.gateway().isPresent()))
                .map(entry -> through(link.index(), entry))
                .toList();
    }

    private static Route through(LinkIndex link, RouteEntry entry) {
        return new Route(
                entry.destination(),
                Optional.of(link),
                entry.gateway(),
                Optional.empty(),
                table(link),
                Route.STATIC,
                entry.gateway().isPresent() ? Route.Scope.UNIVERSE : Route.Scope.LINK,
                OptionalInt.empty());
    }

    private static int table(LinkIndex link) {
        return FIRST_TABLE + link.value();
    }
}
