package io.fastdp.direct.path;

import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.route.IpPrefix;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * The addresses that may be routed directly: the allocator's IPv4 range, and the IPv6 range that is derived from it.
 * Probes prove only that the network carries these. Immutable.
 */
public record ContainerRanges(Cidr ipv4, Optional<Ipv6Range> ipv6) {
    /** The ranges of the IP versions that containers have, IPv4 first. */
    public List<IpPrefix> prefixes() {
        return ipv6.map(range -> range.addresses(ipv4)).orElseGet(() -> List.of(ipv4.prefix()));
    }

    /** Whether an address lies in one of the {@link #prefixes}. */
    public boolean contains(InetAddress address) {
        if (address instanceof Inet4Address v4) {
            return ipv4.contains(v4) && ipv6.filter(Ipv6Range::only).isEmpty();
        }
        return ipv6.filter(range -> range.isDerived(address)).isPresent() && ipv4.contains(Ipv6Range.ipv4Of(address));
    }

    /** The address of one IP version that stands for an allocated address. */
    public InetAddress address(Inet4Address allocated, boolean asIpv6) {
        return asIpv6 ? ipv6.orElseThrow().derive(allocated) : allocated;
    }
}
