package io.fastdp.controller.secondary;

import io.fastdp.firewall.table.AgentMark;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.MarkRule;
import io.fastdp.netlink.route.Route;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a secondary network's bridged packets pass the reverse path checks of host firewalls, such as firewalld's. Those
 * require a route to the sender over the bridge. Here, only packets with {@link AgentMark#SECONDARY} have one. The {@link
 * IsolationTables} clear that mark before routing, so no packet ever takes these routes. Confined to one thread; blocks
 * on the kernel.
 */
public final class ReturnRoutes {
    private static final int MARK = AgentMark.SECONDARY.bits();

    private static final int PRIORITY = 681;
    private static final int TABLE = 6786;

    /** Far above the ids that the kernel and routing daemons allocate. */
    private static final int NEXTHOP = 678_600_000;

    private static final int GENERATE_NO_ADDRESS = 1;
    private static final IpPrefix ALL_IPV4 = IpPrefix.parse("0.0.0.0/0");
    private static final IpPrefix ALL_IPV6 = IpPrefix.parse("::/0");
    private static final Errno[] UNSUPPORTED = {Errno.EOPNOTSUPP, Errno.EAFNOSUPPORT};
    private static final Logger LOG = LoggerFactory.getLogger(ReturnRoutes.class);

    private final RouteNetlink route;
    private final Set<IpPrefix> unsupported = new HashSet<>();

    ReturnRoutes(RouteNetlink route) {
        this.route = route;
    }

    /** Adds the rules and routes that are missing. A kernel without policy routing or nexthops does without them. */
    void ensure(Link bridge) throws IOException {
        for (IpPrefix all : List.of(ALL_IPV4, ALL_IPV6)) {
            try {
                if (bridge.isRunning() && !unsupported.contains(all)) {
                    ensure(bridge, all);
                }
            } catch (NetlinkException e) {
                if (!e.is(UNSUPPORTED)) {
                    throw e;
                }
                unsupported.add(all);
                LOG.info("The secondary network has no return route to {} on this kernel: {}", all, e.getMessage());
            }
        }
    }

    private void ensure(Link bridge, IpPrefix all) throws IOException {
        route.routes().add(rule(all));
        if (!route.routes().inTable(TABLE, all.isIpv6()).isEmpty()) {
            return;
        }
        if (!all.isIpv6()) {
            route.routes().replace(routeTo(all, Optional.of(bridge.index())));
            return;
        }
        // Disabling IPv6 deletes a link's routes, except those that use a nexthop object.
        String settings = "ipv6/conf/" + bridge.name();
        if (Sysctl.write(settings + "/addr_gen_mode", GENERATE_NO_ADDRESS)) {
            Sysctl.write(settings + "/disable_ipv6", 0);
            try {
                route.nexthops().replaceWithRoute(NEXTHOP, bridge.index(), routeTo(all, Optional.empty()));
            } finally {
                Sysctl.write(settings + "/disable_ipv6", 1);
            }
        }
    }

    /** Removes the rules, and returns what was removed, for the operator. The routes go with the bridge. */
    public static List<String> remove(RouteNetlink route) throws NetlinkException {
        boolean existed = false;
        for (IpPrefix all : List.of(ALL_IPV4, ALL_IPV6)) {
            existed |= NetlinkCalls.ifPresent(() -> route.routes().delete(rule(all)), UNSUPPORTED)
                    .orElse(false);
        }
        return existed ? List.of("routing rule " + PRIORITY) : List.of();
    }

    private static MarkRule rule(IpPrefix all) {
        return new MarkRule(PRIORITY, all.isIpv6(), MARK, ~0, "", TABLE, Route.KERNEL);
    }

    private static Route routeTo(IpPrefix all, Optional<LinkIndex> link) {
        return new Route(
                all,
                link,
                Optional.empty(),
                Optional.empty(),
                TABLE,
                Route.KERNEL,
                Route.Scope.UNIVERSE,
                OptionalInt.empty());
    }
}
