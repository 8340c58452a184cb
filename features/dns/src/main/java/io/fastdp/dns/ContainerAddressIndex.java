package io.fastdp.dns;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.forwarding.EndpointTable;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.HashSet;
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
    private EndpointTable indexed = EndpointTable.EMPTY;

    ContainerAddressIndex(Supplier<EndpointTable> endpoints) {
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

    @SuppressWarnings("ReferenceEquality") // tables are large, and replaced when they change
    private void refresh() {
        EndpointTable now = endpoints.get();
        if (now != indexed) {
            indexed = now;
            byIpv4.clear();
            claimed.clear();
            now.local().values().forEach(each -> index(each.addresses()));
            now.remote().values().forEach(each -> index(each.addresses()));
        }
    }

    private void index(Set<InetAddress> addresses) {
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
