package io.fastdp.direct.kernel;

import com.google.common.collect.Sets;
import io.fastdp.controller.device.DirectRoutingResources;
import io.fastdp.direct.path.Agreement;
import io.fastdp.direct.path.DestinationPlanner.PeerRoute;
import io.fastdp.direct.path.PathId;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.packet.InetSocketName;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.MarkRule;
import io.fastdp.netlink.route.Neighbour;
import io.fastdp.netlink.route.Route;
import io.fastdp.netlink.route.RouteNetlink;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Maintains the routing rules, routes and neighbour entries of direct routing. Only marked packets see its three
 * routing tables, and a marked packet without a route to a peer goes to the bridge. Not thread-safe.
 *
 * <p>The gateway of a route is an address that exists only in a permanent neighbour entry with the peer's MAC address.
 * Routes therefore work whichever IP version the nodes use between each other.
 */
final class DirectRoutes {
    /** The routes to the containers of peers. */
    private static final int PEER_TABLE = DirectRoutingResources.FIRST_TABLE;
    /** The route that a reverse path filter finds for the source of a received packet. No packet takes it. */
    private static final int RETURN_TABLE = PEER_TABLE + 1;
    /** The route to the bridge. */
    private static final int BRIDGE_TABLE = PEER_TABLE + 2;

    private static final int PEER_RULE = 678;
    private static final int RETURN_RULE = 679;
    private static final int BRIDGE_RULE = 680;

    /** {@code RTPROT_KERNEL}. systemd-networkd removes all other rules and routes that it has not made itself. */
    private static final int PROTOCOL = 2;
    /** Tells these neighbour entries from those that the data path maintains. */
    private static final int NEIGHBOUR_PROTOCOL = 0xd1;

    private static final long LINK_LOCAL = 0xfe80L << 48;
    /** The upper half of the interface identifier of IPv6 gateways: ASCII "fdp" in a locally administered form. */
    private static final long GATEWAY_PREFIX = 0x00666470L << 32;

    /** Routes are deleted in this order and added in reverse, so that none briefly captures another peer's address. */
    private static final Comparator<Route> SHORTEST_FIRST =
            Comparator.comparingInt(each -> each.destination().length());

    private final RouteNetlink route;
    private final NodeSettings node;
    /** The kernel's routes in {@link #PEER_TABLE}, including adopted ones. */
    private final Map<IpPrefix, Route> installed = new HashMap<>();

    private Map<IpPrefix, Route> planned = Map.of();
    private Set<Neighbour> gateways = Set.of();

    DirectRoutes(RouteNetlink route, NodeSettings node) {
        this.route = route;
        this.node = node;
    }

    int size() {
        return planned.size();
    }

    /**
     * Compares the kernel with the plan, and adds what is missing.
     *
     * @param prune whether to delete unplanned routes, such as those of an earlier agent
     */
    void reconcile(boolean prune) throws NetlinkException {
        installed.clear();
        for (NodeSettings.Network network : node.networks()) {
            boolean ipv6 = network.range().isIpv6();
            if (route.routes().inTable(BRIDGE_TABLE, ipv6).stream()
                    .noneMatch(each -> each.destination().equals(network.range())
                            && each.link().equals(Optional.of(node.bridge())))) {
                route.routes().replace(withoutGateway(network.range(), Optional.of(node.bridge()), BRIDGE_TABLE));
            }
            route.neighbours()
                    .put(Neighbour.permanent(
                            node.bridge(),
                            network.probeAddress(),
                            DirectRoutingResources.PROBE_MAC,
                            NEIGHBOUR_PROTOCOL));
            for (MarkRule rule : rules(ipv6)) {
                route.routes().add(rule);
            }
            route.routes().inTable(PEER_TABLE, ipv6).forEach(each -> installed.put(each.destination(), each));
        }
        route.neighbours().putAll(gateways);
        addMissing();
        if (prune) {
            delete(Sets.difference(installed.keySet(), planned.keySet()));
        }
    }

    private List<MarkRule> rules(boolean ipv6) {
        List<MarkRule> rules = new ArrayList<>();
        rules.add(new MarkRule(BRIDGE_RULE, ipv6, PacketMarks.SEND, PacketMarks.SEND, "", BRIDGE_TABLE, PROTOCOL));
        rules.add(new MarkRule(
                PEER_RULE, ipv6, PacketMarks.SEND, PacketMarks.MASK, node.bridgeName(), PEER_TABLE, PROTOCOL));
        if (!ipv6) {
            // The reverse path filter looks up the way back as if the packet came from the bridge.
            rules.add(new MarkRule(
                    RETURN_RULE,
                    false,
                    PacketMarks.RECEIVED,
                    PacketMarks.MASK,
                    node.bridgeName(),
                    RETURN_TABLE,
                    PROTOCOL));
        }
        return rules;
    }

    private static Route withoutGateway(IpPrefix range, Optional<LinkIndex> link, int table) {
        return new Route(
                range,
                link,
                Optional.empty(),
                Optional.empty(),
                table,
                PROTOCOL,
                Route.Scope.LINK,
                OptionalInt.empty());
    }

    /** Makes the IPv4 range reachable over these interfaces, as far as the reverse path filter is concerned. */
    void setReturnRoute(IpPrefix range, Set<LinkIndex> links) throws NetlinkException {
        if (!links.isEmpty()) {
            route.routes().replaceMultipath(withoutGateway(range, Optional.empty(), RETURN_TABLE), links);
        }
    }

    /** Replaces the plan, and applies the difference. New routes are added before old ones are deleted. */
    void update(Map<PathId, Agreement> agreed, Set<PeerRoute> routes) throws NetlinkException {
        Map<IpPrefix, Route> before = planned;
        planned = new HashMap<>();
        for (PeerRoute each : routes) {
            Agreement agreement = agreed.get(each.path());
            if (agreement != null) {
                planned.put(each.prefix(), via(each.prefix(), agreement));
            }
        }
        agreed.values()
                .forEach(each ->
                        planned.put(IpPrefix.host(each.probeAddress()), via(IpPrefix.host(each.probeAddress()), each)));
        Set<Neighbour> known = gateways;
        gateways = agreed.values().stream()
                .map(each -> Neighbour.permanent(each.segment().link(), gateway(each), each.mac(), NEIGHBOUR_PROTOCOL))
                .collect(Collectors.toSet());
        route.neighbours().putAll(Sets.difference(gateways, known));
        addMissing();
        // An adopted route may be outdated, so it must not take precedence over a planned one.
        delete(Sets.filter(
                Sets.difference(installed.keySet(), planned.keySet()),
                prefix -> before.containsKey(prefix) || isInsidePlannedRoute(prefix)));
    }

    private boolean isInsidePlannedRoute(IpPrefix prefix) {
        return IntStream.range(Math.max(0, prefix.length() - Integer.SIZE), prefix.length())
                .anyMatch(length -> planned.containsKey(new IpPrefix(prefix.address(), length).subnet()));
    }

    private static Route via(IpPrefix prefix, Agreement peer) {
        return new Route(
                prefix,
                Optional.of(peer.segment().link()),
                Optional.of(gateway(peer)),
                Optional.empty(),
                PEER_TABLE,
                PROTOCOL,
                Route.Scope.UNIVERSE,
                OptionalInt.empty());
    }

    /** IPv6 refuses a gateway to which the main table has a route over another link, unless it is link-local. */
    private static InetAddress gateway(Agreement peer) {
        InetAddress probe = peer.probeAddress();
        return probe instanceof Inet4Address
                ? probe
                : InetSocketName.toAddress(LINK_LOCAL, GATEWAY_PREFIX | (InetSocketName.low(probe) & 0xffffffffL));
    }

    private void addMissing() throws NetlinkException {
        List<Route> missing = planned.values().stream()
                .filter(each -> !each.equals(installed.get(each.destination())))
                .sorted(SHORTEST_FIRST.reversed())
                .toList();
        route.routes().replaceAllOnLink(missing);
        missing.forEach(each -> installed.put(each.destination(), each));
    }

    private void delete(Set<IpPrefix> prefixes) throws NetlinkException {
        List<Route> stale = new ArrayList<>();
        List.copyOf(prefixes)
                .forEach(prefix -> Optional.ofNullable(installed.remove(prefix)).ifPresent(stale::add));
        stale.sort(SHORTEST_FIRST);
        route.routes().deleteAll(stale);
        route.neighbours().deleteAll(Sets.difference(gatewaysOf(stale), gatewaysOf(installed.values())));
    }

    /** The neighbour entries of these routes, as keys for deletion. */
    private static Set<Neighbour> gatewaysOf(Collection<Route> routes) {
        Set<Neighbour> entries = new HashSet<>();
        routes.forEach(each -> each.link()
                .ifPresent(link -> each.gateway()
                        .ifPresent(gateway ->
                                entries.add(new Neighbour(link, gateway, Optional.empty(), Neighbour.PERMANENT, 0)))));
        return entries;
    }

    /** Whether an agent has installed the rules, which are the first part to be added and the last to be removed. */
    static boolean exist(RouteNetlink route) throws NetlinkException {
        return !installedRules(route, false).isEmpty()
                || !installedRules(route, true).isEmpty();
    }

    private static List<MarkRule> installedRules(RouteNetlink route, boolean ipv6) throws NetlinkException {
        InetAddress family = ipv6 ? InetSocketName.toAddress(LINK_LOCAL, 0) : InetSocketName.toAddress(0);
        Errno[] noPolicyRouting = {Errno.EOPNOTSUPP, Errno.EAFNOSUPPORT};
        return NetlinkCalls.ifPresent(() -> route.routes().rules(family), noPolicyRouting).orElse(List.of()).stream()
                .filter(rule -> rule.priority() >= PEER_RULE
                        && rule.priority() <= BRIDGE_RULE
                        && rule.table() - PEER_TABLE == rule.priority() - PEER_RULE)
                .map(rule -> new MarkRule(
                        rule.priority(), ipv6, rule.mark(), rule.mask(), rule.incoming(), rule.table(), PROTOCOL))
                .toList();
    }

    /** Removes the rules, the routes and their neighbour entries, for both IP versions. */
    static void remove(RouteNetlink route) throws NetlinkException {
        for (boolean ipv6 : List.of(false, true)) {
            List<MarkRule> rules = installedRules(route, ipv6);
            for (int table : List.of(PEER_TABLE, RETURN_TABLE, BRIDGE_TABLE)) {
                List<Route> ours = route.routes().inTable(table, ipv6).stream()
                        .filter(each -> each.protocol() == PROTOCOL)
                        .toList();
                route.routes().deleteAll(ours);
                route.neighbours().deleteAll(gatewaysOf(ours));
                for (Route each : table == BRIDGE_TABLE ? ours : List.<Route>of()) {
                    route.neighbours()
                            .deleteAll(route.neighbours().of(each.link().orElseThrow()).stream()
                                    .filter(entry -> entry.mac().equals(Optional.of(DirectRoutingResources.PROBE_MAC)))
                                    .toList());
                }
            }
            for (MarkRule rule : rules) {
                route.routes().delete(rule);
            }
        }
    }
}
