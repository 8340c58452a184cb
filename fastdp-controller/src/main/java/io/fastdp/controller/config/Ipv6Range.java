package io.fastdp.controller.config;

import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.packet.InetSocketName;
import io.fastdp.netlink.route.IpPrefix;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The IPv6 addresses of containers: each is a prefix followed by an address that the allocator gave, its <em>twin</em> (ADR 39).
 * Immutable.
 *
 * @param prefix {@code --ipalloc-range6}
 * @param only whether containers go without their IPv4 address, {@code --ipv6-only}
 * @param masquerade whether packets to and from other networks get the host's address, off by {@code --no-masq6}
 */
public record Ipv6Range(IpPrefix prefix, boolean only, boolean masquerade) {

    /** The bits before the IPv4 address. */
    public static final int LONGEST = 96;

    /** The kernel removes the IPv6 addresses of a link with a smaller MTU. */
    public static final int LEAST_MTU = 1280;

    /** Why a prefix cannot be a range, for the operator; empty if it can. */
    public static Optional<String> faultOf(IpPrefix prefix) {
        InetAddress first = prefix.network();
        if (prefix.length() > LONGEST) {
            return Optional.of(prefix + " has no room for an IPv4 address: it must be /96 or shorter");
        }
        if (!first.equals(prefix.address())) {
            return Optional.of(prefix + " has bits after its prefix: the network is " + prefix.subnet());
        }
        boolean special = InetSocketName.high(first) == 0 || first.isMulticastAddress() || first.isLinkLocalAddress();
        return special
                ? Optional.of(prefix + " has no addresses for hosts: choose a part of fd00::/8, or a routed prefix")
                : Optional.empty();
    }

    /** The twin of an address. */
    public InetAddress twin(Inet4Address address) {
        long low = InetSocketName.low(prefix.address()) | Integer.toUnsignedLong(InetSocketName.toInt(address));
        return InetSocketName.toAddress(InetSocketName.high(prefix.address()), low);
    }

    /** The twin of an address or network, whose network has the twins of the same addresses: subnets stay apart. */
    public IpPrefix twin(Cidr address) {
        return new IpPrefix(twin(address.address()), LONGEST + address.prefixLength());
    }

    /** Whether an address is a twin under this prefix. */
    public boolean isTwin(InetAddress address) {
        return twin(ipv4Of(address)).equals(address);
    }

    /** Whether an address is the twin of another, under whichever prefix. */
    public static boolean isTwinOf(IpPrefix twin, Cidr address) {
        return ipv4Of(twin).equals(Optional.of(address));
    }

    /** The IPv4 address at the end of an IPv6 address. */
    public static Inet4Address ipv4Of(InetAddress twin) {
        return InetSocketName.toAddress((int) InetSocketName.low(twin));
    }

    /** What an address is the twin of, under whichever prefix; empty if it cannot be one. */
    public static Optional<Cidr> ipv4Of(IpPrefix twin) {
        return twin.isIpv6() && twin.length() >= LONGEST
                ? Optional.of(new Cidr(ipv4Of(twin.address()), twin.length() - LONGEST))
                : Optional.empty();
    }

    /** The addresses that an interface has from the allocator: its own of IPv4, or without any those of its twins. */
    public static List<Cidr> assigned(Collection<IpPrefix> addresses) {
        List<Cidr> ipv4 = Cidr.ipv4(addresses);
        return ipv4.isEmpty()
                ? addresses.stream().flatMap(each -> ipv4Of(each).stream()).toList()
                : ipv4;
    }

    /** What a container has for one assigned address. */
    public List<IpPrefix> addresses(Cidr assigned) {
        return only ? List.of(twin(assigned)) : List.of(assigned.prefix(), twin(assigned));
    }

    @Override
    public String toString() {
        return prefix + (only ? ", without IPv4" : "") + (masquerade ? "" : ", routed");
    }
}
