package io.fastdp.multicast.snoop;

import io.fastdp.controller.attach.AttachmentSearch;
import io.fastdp.multicast.membership.MembershipTable;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Finds the memberships that queries miss, by reading the tables of each container's network namespace. */
final class KernelMemberships {
    private KernelMemberships() {}

    /**
     * Tells the table the groups of the containers on some ports, if their network namespaces can be found. A container
     * whose firewall drops queries never repeats its reports, a firewall may drop the reports themselves, and an IGMPv1
     * host answers only after the learning has ended.
     */
    static void listContainers(
            RouteNetlink route, Link bridge, Set<LinkIndex> wanted, MembershipTable table, Duration now)
            throws IOException {
        AttachmentSearch search = new AttachmentSearch(route);
        List<Link> hostEnds = search.ports(bridge).stream()
                .filter(port -> wanted.contains(port.index()))
                .toList();
        if (hostEnds.isEmpty()) {
            return;
        }
        NetworkNamespace.batch(() -> search.visitNamespaces(
                hostEnds,
                (namespace, ports) -> AttachmentSearch.inside(namespace, ports, (port, inside, inner) -> {
                    List<InetAddress> groups = namespace.call(() -> read(inner.index()));
                    table.onListed(port.index(), inner.mac(), groups, now);
                })));
    }

    private static List<InetAddress> read(LinkIndex link) throws IOException {
        List<InetAddress> groups = new ArrayList<>(ProcNet.CURRENT.groups(link, true));
        groups.addAll(ProcNet.CURRENT.groups(link, false));
        return groups;
    }
}
