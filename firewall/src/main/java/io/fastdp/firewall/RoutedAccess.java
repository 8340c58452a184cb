package io.fastdp.firewall;

import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.route.IpPrefix;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;

/**
 * The new connections of one IP version that the host may route from another device into the container network. It also
 * routes those whose destination it has translated, and refuses all others. Immutable.
 *
 * @param nodes the addresses of Kubernetes' Nodes
 * @param sources the other networks that may reach all containers
 * @param destinations the parts of the container network that every source may reach
 */
public record RoutedAccess(
        IpVersion version, Set<InetAddress> nodes, List<IpPrefix> sources, List<IpPrefix> destinations) {

    /** Leaves out the addresses and networks of the other IP version. */
    public RoutedAccess {
        nodes = Set.copyOf(
                nodes.stream().filter(each -> IpVersion.of(each) == version).toList());
        sources = networks(sources, version);
        destinations = networks(destinations, version);
    }

    private static List<IpPrefix> networks(List<IpPrefix> all, IpVersion version) {
        return all.stream()
                .filter(each -> IpVersion.of(each.address()) == version)
                .map(IpPrefix::subnet)
                .distinct()
                .toList();
    }
}
