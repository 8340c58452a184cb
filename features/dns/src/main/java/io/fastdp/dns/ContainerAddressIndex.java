package io.fastdp.dns;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.SetMultimap;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.forwarding.EndpointTable;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Maps the IPv4 address that is registered for a DNS name to the IPv4 and IPv6 addresses that the container really has,
 * for A, AAAA and PTR answers. The index is built from the {@link EndpointTable}, which lists the addresses of the
 * containers on all nodes. Confined to one thread.
 *
 * <p>Names are registered with an IPv4 address only, and the IPv6 address cannot simply be derived from it. Containers
 * on Weave Net nodes and older containers may have no IPv6 address, or one under another prefix.
 */
final class ContainerAddressIndex {

    private final Supplier<EndpointTable> endpoints;
    private final SetMultimap<Inet4Address, InetAddress> byIpv4 = HashMultimap.create();
    private final Set<InetAddress> claimed = new HashSet<>();
    private final IsolatedSubnets isolation;
    private final Map<InetAddress, Cidr> networks = new HashMap<>();
    private EndpointTable indexed = EndpointTable.EMPTY;

    ContainerAddressIndex(Supplier<EndpointTable> endpoints, IsolatedSubnets isolation) {
        this.isolation = isolation;
        this.endpoints = endpoints;
    }

    /** The IPv4 and IPv6 addresses to answer with for a registered IPv4 address. */
    Set<InetAddress> of(Inet4Address registered) {
        refresh();
        return byIpv4.containsKey(registered) ? Set.copyOf(byIpv4.get(registered)) : Set.of(registered);
    }

    /** Whether a container of any node has this address. */
    boolean isClaimed(Inet4Address address) {
        refresh();
        return claimed.contains(address);
    }

    boolean hasIsolatedNetworks() {
        return isolation.isOn();
    }

    /** Whether a client may learn the name of an address. An attached one must share a network with that container. */
    boolean isVisibleTo(QuerySource client, Inet4Address address) {
        return !client.isAttached()
                || !isClaimed(address)
                || Iterables.any(
                        client.subnets(), own -> Objects.equals(networks.get(own.address()), networks.get(address)));
    }

    @SuppressWarnings("ReferenceEquality") // tables are large, and replaced when they change
    private void refresh() {
        EndpointTable now = endpoints.get();
        if (now != indexed) {
            indexed = now;
            byIpv4.clear();
            claimed.clear();
            networks.clear();
            now.local().forEach((mac, each) -> index(mac, each.addresses()));
            now.remote().forEach((mac, each) -> index(mac, each.addresses()));
        }
    }

    private void index(MacAddress mac, Set<InetAddress> addresses) {
        isolation.networkOf(mac).ifPresent(network -> addresses.forEach(each -> networks.put(each, network)));
        claimed.addAll(addresses);
        for (InetAddress each : addresses) {
            if (each instanceof Inet6Address && !each.isLinkLocalAddress()) {
                Inet4Address ipv4 = Ipv6Range.ipv4Of(each);
                byIpv4.put(ipv4, each);
                if (addresses.contains(ipv4)) {
                    byIpv4.put(ipv4, ipv4);
                }
            }
        }
    }
}
