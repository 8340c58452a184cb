package io.fastdp.direct.kernel;

import io.fastdp.controller.device.DirectRoutingResources;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.packet.InetSocketName;
import io.fastdp.netlink.route.FdbEntry;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.MarkRule;
import io.fastdp.netlink.route.Route;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Removes the kernel state with which the releases up to 0.5.0 routed direct packets through the host: nftables tables,
 * routing rules, routes, neighbour and forwarding entries, and a sysctl. Stateless.
 */
public final class FormerRoutes {
    private static final int FIRST_TABLE = 6783;
    private static final int FIRST_RULE = 678;
    private static final int RULES = 3;

    /** {@code RTPROT_KERNEL}. */
    private static final int PROTOCOL = 2;

    private static final int NEIGHBOUR_PROTOCOL = 0xd1;
    private static final long LINK_LOCAL = 0xfe80L << 48;

    /** The interfaces on which an agent has turned on {@code src_valid_mark}. */
    private static final NftSet VALID_MARK = NftSet.of("src-valid-mark", FieldType.INTERFACE_INDEX, FieldType.MARK);

    private FormerRoutes() {}

    /** Returns whether there was such state. The rules go last, so that an interrupted removal is noticed. */
    public static boolean remove(NetlinkKernel kernel) throws IOException {
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            List<MarkRule> rules = new ArrayList<>(rules(route, false));
            rules.addAll(rules(route, true));
            boolean hasTables = !AgentTable.FORMER_DIRECT.present(kernel).isEmpty();
            if (rules.isEmpty() && !hasTables) {
                return false;
            }
            AgentTable.DIRECT_ON_BRIDGE.remove(kernel);
            if (hasTables) {
                restoreValidMark(kernel, route);
            }
            AgentTable.FORMER_DIRECT.remove(kernel);
            removeRoutes(route, false);
            removeRoutes(route, true);
            Optional<Link> port = route.links().get(DirectRoutingResources.PORT);
            if (port.flatMap(Link::master).isPresent()) {
                route.fdb().deleteAll(List.of(FdbEntry.stat(port.get().index(), DirectRoutingResources.PROBE_MAC)));
            }
            for (MarkRule rule : rules) {
                route.routes().delete(rule);
            }
            return true;
        }
    }

    private static List<MarkRule> rules(RouteNetlink route, boolean ipv6) throws NetlinkException {
        InetAddress family = ipv6 ? InetSocketName.toAddress(LINK_LOCAL, 0) : InetSocketName.toAddress(0);
        Errno[] noPolicyRouting = {Errno.EOPNOTSUPP, Errno.EAFNOSUPPORT};
        return NetlinkCalls.ifPresent(() -> route.routes().rules(family), noPolicyRouting).orElse(List.of()).stream()
                .filter(rule -> rule.priority() >= FIRST_RULE
                        && rule.priority() < FIRST_RULE + RULES
                        && rule.table() - FIRST_TABLE == rule.priority() - FIRST_RULE)
                .map(rule -> new MarkRule(
                        rule.priority(), ipv6, rule.mark(), rule.mask(), rule.incoming(), rule.table(), PROTOCOL))
                .toList();
    }

    private static void restoreValidMark(NetlinkKernel kernel, RouteNetlink route) throws IOException {
        try (NftNetlink nft = NftNetlink.open(kernel)) {
            for (NftElement each : nft.elements(AgentTable.FORMER_DIRECT.in(NftFamily.IP), VALID_MARK)) {
                Optional<Link> link = route.links().get(each.first().firstLink());
                if (link.isPresent()) {
                    Sysctl.ensure("ipv4/conf/" + link.get().name() + "/src_valid_mark", 0);
                }
            }
        }
    }

    /** The neighbour entries, of gateways and of the probe address, are on the links of the routes. */
    private static void removeRoutes(RouteNetlink route, boolean ipv6) throws NetlinkException {
        for (int table = FIRST_TABLE; table < FIRST_TABLE + RULES; table++) {
            List<Route> ours = route.routes().inTable(table, ipv6).stream()
                    .filter(each -> each.protocol() == PROTOCOL)
                    .toList();
            for (LinkIndex link : ours.stream()
                    .flatMap(each -> each.link().stream())
                    .distinct()
                    .toList()) {
                route.neighbours()
                        .deleteAll(route.neighbours().of(link).stream()
                                .filter(entry -> entry.protocol() == NEIGHBOUR_PROTOCOL)
                                .toList());
            }
            route.routes().deleteAll(ours);
        }
    }
}
