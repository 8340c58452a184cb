package io.fastdp.controller.names;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.forwarding.EndpointTable;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The addresses that containers really have for a registered one of IPv4, by their claims: those of Weave Net's nodes, and older ones,
 * have no IPv6 address, or one under another prefix. Confined to one thread.
 */
final class KnownTwins implements Function<Inet4Address, Set<InetAddress>> {

    private final Supplier<EndpointTable> endpoints;
    private final SetMultimap<Inet4Address, InetAddress> ofTwins = HashMultimap.create();
    private EndpointTable indexed = EndpointTable.EMPTY;

    KnownTwins(Supplier<EndpointTable> endpoints) {
        this.endpoints = endpoints;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // tables are large, and replaced when they change
    public Set<InetAddress> apply(Inet4Address registered) {
        EndpointTable now = endpoints.get();
        if (now != indexed) {
            indexed = now;
            ofTwins.clear();
            now.local().values().forEach(each -> index(each.addresses()));
            now.remote().values().forEach(each -> index(each.addresses()));
        }
        return ofTwins.containsKey(registered) ? Set.copyOf(ofTwins.get(registered)) : Set.of(registered);
    }

    private void index(Set<InetAddress> addresses) {
        for (InetAddress each : addresses) {
            if (each instanceof Inet6Address && !each.isLinkLocalAddress()) {
                Inet4Address ipv4 = Ipv6Range.ipv4Of(each);
                ofTwins.put(ipv4, each);
                if (addresses.contains(ipv4)) {
                    ofTwins.put(ipv4, ipv4);
                }
            }
        }
    }
}
