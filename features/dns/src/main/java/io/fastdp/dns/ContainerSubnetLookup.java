package io.fastdp.dns;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.InterfaceAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Maps the source address of a DNS query to the subnets of the attached container that sent it. The source is usually
 * the container's address on one of Docker's bridges. The data comes from the kernel rather than from Docker, whose
 * events arrive after a container's first query. Confined to one thread; blocks on netlink.
 */
final class ContainerSubnetLookup {
    private Map<InetAddress, Container> bySource = Map.of();
    private long scanned = System.nanoTime();

    /**
     * An attached container.
     *
     * @param namespace the id of its network namespace
     * @param addresses all its addresses at the time of the scan
     * @param subnets its subnets on the container network
     */
    private record Container(int namespace, List<InterfaceAddress> addresses, List<Cidr> subnets) {}

    /**
     * The subnets of the container with this address; none if there is no such container.
     *
     * @param arrival {@link System#nanoTime} when the query arrived; queued queries share one scan
     */
    List<Cidr> subnets(RouteNetlink route, InetAddress source, long arrival) throws NetlinkException {
        Container known = bySource.get(source);
        // Docker reuses addresses at once, and connects running containers to further networks.
        if (arrival - scanned >= 0
                && (known == null || !known.addresses.equals(route.addresses().inNamespace(known.namespace)))) {
            scan(route);
            known = bySource.get(source);
        }
        return known == null ? List.of() : known.subnets;
    }

    private void scan(RouteNetlink route) throws NetlinkException {
        long start = System.nanoTime();
        SetMultimap<Integer, LinkIndex> towardsHost = HashMultimap.create();
        SetMultimap<Integer, LinkIndex> attached = HashMultimap.create();
        for (Link link : route.links().list()) {
            int namespace = link.details().peerNamespaceId().orElse(-1);
            if (namespace >= 0 && link.details().peer().isPresent()) {
                towardsHost.put(namespace, link.details().peer().get());
                if (DeviceNames.isContainerPort(link)) {
                    attached.put(namespace, link.details().peer().get());
                }
            }
        }
        Map<InetAddress, Container> found = new HashMap<>();
        for (int namespace : attached.keySet()) {
            List<InterfaceAddress> addresses = route.addresses().inNamespace(namespace);
            Container container = new Container(namespace, addresses, subnets(addresses, attached.get(namespace)));
            // The addresses of a container's inner devices, such as its own Docker's bridge, may be in use on this
            // host, too.
            addresses.stream()
                    .filter(each -> towardsHost.containsEntry(namespace, each.link()))
                    .forEach(each -> found.put(each.prefix().address(), container));
        }
        bySource = found;
        scanned = start;
    }

    private static List<Cidr> subnets(List<InterfaceAddress> addresses, Set<LinkIndex> attached) {
        List<IpPrefix> onNetwork = addresses.stream()
                .filter(each -> attached.contains(each.link()))
                .map(InterfaceAddress::prefix)
                .toList();
        return Ipv6Range.assigned(onNetwork).stream().distinct().toList();
    }
}
