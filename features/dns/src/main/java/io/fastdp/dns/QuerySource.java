package io.fastdp.dns;

import com.google.common.collect.Iterables;
import io.fastdp.ipam.address.Cidr;
import java.net.Inet4Address;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What the DNS server knows about the client that sent a query, which decides the addresses in its answer and whether
 * it gets recursion. Immutable.
 *
 * @param isLocal whether the client is this host, or a container or virtual machine on it
 * @param subnets the client's addresses on the container network, with their prefix lengths; empty unless it is a
 *     container attached to this node
 * @param exposed the subnets of the container network to which this host has a route
 */
record QuerySource(boolean isLocal, List<Cidr> subnets, List<Cidr> exposed) {
    static final QuerySource LOCAL = new QuerySource(true, List.of(), List.of());
    static final QuerySource REMOTE = new QuerySource(false, List.of(), List.of());

    boolean isAttached() {
        return !subnets.isEmpty();
    }

    /**
     * The addresses of a name that this client can use: those in its own subnets, and those outside the container
     * network. If there are none, it gets those that it reaches through this host, but never a Docker container of
     * another subnet, which belongs to another application.
     *
     * @param isOnNetwork whether an address belongs to the container network
     */
    List<Inet4Address> usable(List<NameEntry> entries, Predicate<Inet4Address> isOnNetwork) {
        List<Inet4Address> direct = addresses(
                entries,
                each -> !isAttached() || contains(subnets, each.address()) || !isOnNetwork.test(each.address()));
        return direct.isEmpty()
                ? addresses(entries, each -> !each.isOfDocker() && contains(exposed, each.address()))
                : direct;
    }

    private static List<Inet4Address> addresses(List<NameEntry> entries, Predicate<NameEntry> which) {
        Set<Inet4Address> addresses = new LinkedHashSet<>();
        for (NameEntry entry : entries) {
            if (which.test(entry)) {
                addresses.add(entry.address());
            }
        }
        return new ArrayList<>(addresses);
    }

    private static boolean contains(List<Cidr> networks, Inet4Address address) {
        return Iterables.any(networks, each -> each.contains(address));
    }
}
