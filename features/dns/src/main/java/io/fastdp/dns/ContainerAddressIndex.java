package io.fastdp.dns;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multiset;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.forwarding.EndpointTable;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Collection;
import java.util.Optional;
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
    private final IsolatedSubnets isolation;

    // Several containers may have one address, so these hold an element for each of them.
    private final ListMultimap<Inet4Address, InetAddress> byIpv4 = ArrayListMultimap.create(16, 2);
    private final Multiset<InetAddress> claimed = HashMultiset.create();
    private final ListMultimap<InetAddress, Cidr> networks = ArrayListMultimap.create(16, 1);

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
                        client.subnets(), own -> networkOf(own.address()).equals(networkOf(address)));
    }

    private Optional<Cidr> networkOf(InetAddress address) {
        return Optional.ofNullable(Iterables.getLast(networks.get(address), null));
    }

    @SuppressWarnings("ReferenceEquality") // tables are large, and replaced when they change
    private void refresh() {
        EndpointTable now = endpoints.get();
        if (now != indexed) {
            for (MacAddress mac : now.remote().changedSince(indexed.remote())) {
                Optional.ofNullable(indexed.remote().get(mac)).ifPresent(it -> index(mac, it.addresses(), false));
                Optional.ofNullable(now.remote().get(mac)).ifPresent(it -> index(mac, it.addresses(), true));
            }
            for (MacAddress mac : EndpointTable.localChanges(indexed.local(), now.local())) {
                Optional.ofNullable(indexed.local().get(mac)).ifPresent(it -> index(mac, it.addresses(), false));
                Optional.ofNullable(now.local().get(mac)).ifPresent(it -> index(mac, it.addresses(), true));
            }
            indexed = now;
        }
    }

    /** Adds or removes the elements of one container. */
    private void index(MacAddress mac, Set<InetAddress> addresses, boolean adds) {
        Optional<Cidr> network = isolation.networkOf(mac);
        for (InetAddress each : addresses) {
            change(claimed, each, adds);
            network.ifPresent(it -> change(networks.get(each), it, adds));
            if (each instanceof Inet6Address && !each.isLinkLocalAddress()) {
                Inet4Address ipv4 = Ipv6Range.ipv4Of(each);
                change(byIpv4.get(ipv4), each, adds);
                if (addresses.contains(ipv4)) {
                    change(byIpv4.get(ipv4), ipv4, adds);
                }
            }
        }
    }

    private static <T> void change(Collection<T> elements, T element, boolean adds) {
        if (adds) {
            elements.add(element);
        } else {
            elements.remove(element);
        }
    }
}
