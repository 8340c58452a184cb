package io.fastdp.nat.kernel;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.DestinationRule;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.Route;
import io.fastdp.netlink.route.RouteOptions;
import io.fastdp.netlink.route.Routes;
import io.fastdp.netlink.route.RoutingRule;
import io.fastdp.netlink.xfrm.Network;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Routes this host's own packets for the tunnel range to the WireGuard device, or nowhere while that is down. The routes
 * have a table of their own, which forwarded packets never see, so no firewall rule is needed to keep those out of the
 * tunnel. Stateless; blocks on the kernel.
 */
final class TunnelRouting {
    private static final int TABLE = 6790;
    private static final int USUAL_PRIORITY = 100;
    private static final int UNREACHABLE_METRIC = 9999;

    /** TCP cannot discover the MTU of a line that drops WireGuard's fragments. These segments fit one of 1280 bytes over IPv6. */
    private static final RouteOptions SMALL_SEGMENTS = new RouteOptions(0, 0, 0, 0, 1160);

    private TunnelRouting() {}

    /** Installs the rule and the unreachable route, and removes those of another range. */
    static void confine(Routes routes, IpPrefix range) throws NetlinkException {
        routes.replaceUnreachable(range, TABLE, UNREACHABLE_METRIC, Route.KERNEL);
        List<RoutingRule> rules = routes.rules(range.address());
        // The rule must precede those of VPN clients, some of which put theirs before all that exist.
        int first = rules.stream()
                .filter(rule -> rule.priority() > 0 && rule.table() != TABLE)
                .mapToInt(RoutingRule::priority)
                .min()
                .orElse(Integer.MAX_VALUE);
        DestinationRule wanted = new DestinationRule(Math.clamp(first - 1, 1, USUAL_PRIORITY), range, TABLE);
        List<DestinationRule> found = own(rules);
        routes.add(wanted, Route.KERNEL);
        for (DestinationRule old : found) {
            if (!old.to().equals(range)) {
                remove(routes, old);
            } else if (!old.equals(wanted)) {
                routes.delete(old);
            }
        }
    }

    static void connect(Routes routes, IpPrefix range, LinkIndex link, InetAddress source) throws NetlinkException {
        Route wanted = new Route(
                range,
                Optional.of(link),
                Optional.empty(),
                Optional.of(source),
                TABLE,
                Route.KERNEL,
                Route.Scope.LINK,
                OptionalInt.empty());
        if (!routes.inTable(TABLE, false).contains(wanted)) {
            routes.replace(wanted, SMALL_SEGMENTS);
        }
    }

    /** Returns whether there was anything to remove. */
    static boolean remove(Routes routes) throws NetlinkException {
        List<DestinationRule> found = own(
                NetlinkCalls.ifPresent(() -> routes.rules(Network.ANY.first()), Errno.EOPNOTSUPP, Errno.EAFNOSUPPORT)
                        .orElse(List.of()));
        for (DestinationRule rule : found) {
            remove(routes, rule);
        }
        return !found.isEmpty();
    }

    private static void remove(Routes routes, DestinationRule rule) throws NetlinkException {
        routes.deleteUnreachable(rule.to(), TABLE, UNREACHABLE_METRIC);
        routes.delete(rule);
    }

    private static List<DestinationRule> own(List<RoutingRule> rules) {
        return rules.stream()
                .filter(rule -> rule.table() == TABLE && rule.incoming().equals("lo"))
                .flatMap(rule -> rule.to().map(to -> new DestinationRule(rule.priority(), to, TABLE)).stream())
                .toList();
    }
}
