package io.fastdp.controller.config;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.packet.InetSocketName;
import io.fastdp.netlink.route.IpPrefix;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The IPv6 range of the container network. IPv6 addresses are not allocated but derived: each is this prefix followed
 * by the IPv4 address that IPAM allocated (ADR 39). Immutable.
 *
 * @param prefix {@code --ipalloc-range6}
 * @param only whether containers get only the derived IPv6 address and not the IPv4 address, {@code --ipv6-only}
 * @param masquerade whether packets to and from other networks get the host's address, off by {@code --no-masq6}
 */
public record Ipv6Range(@JsonProperty("Range") IpPrefix prefix, boolean only, boolean masquerade)
        implements JsonRecord.Capitalized {

    /** The longest prefix that leaves room for an IPv4 address. */
    public static final int MAX_PREFIX_LENGTH = 96;

    /** The kernel removes the IPv6 addresses of a link with a smaller MTU. */
    public static final int MIN_MTU = 1280;

    /** An error message if the prefix is not usable as a range; empty if it is. */
    public static Optional<String> validationError(IpPrefix prefix) {
        InetAddress first = prefix.network();
        if (prefix.length() > MAX_PREFIX_LENGTH) {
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

    /** The IPv6 address derived from an IPv4 address. */
    public InetAddress derive(Inet4Address address) {
        long low = InetSocketName.low(prefix.address()) | Integer.toUnsignedLong(InetSocketName.toInt(address));
        return InetSocketName.toAddress(InetSocketName.high(prefix.address()), low);
    }

    /**
     * The IPv6 prefix derived from an IPv4 address or network. It covers the derived addresses of the same subnet, so
     * subnets stay isolated.
     */
    public IpPrefix derive(Cidr address) {
        return new IpPrefix(derive(address.address()), MAX_PREFIX_LENGTH + address.prefixLength());
    }

    /** Returns each network, followed by its derived prefix if there is a range. */
    public static Stream<IpPrefix> withDerived(Stream<Cidr> networks, Optional<Ipv6Range> range) {
        return networks.flatMap(
                each -> Stream.concat(Stream.of(each.prefix()), range.map(it -> it.derive(each)).stream()));
    }

    /** Whether an address is a derived IPv6 address under this prefix. */
    public boolean isDerived(InetAddress address) {
        return derive(ipv4Of(address)).equals(address);
    }

    /** Returns an IPv4 address itself, the origin of an address that is derived under this range, and otherwise empty. */
    public static Optional<Inet4Address> originOf(InetAddress address, Optional<Ipv6Range> range) {
        return address instanceof Inet4Address ipv4
                ? Optional.of(ipv4)
                : range.filter(it -> it.isDerived(address)).map(any -> ipv4Of(address));
    }

    /** Whether an IPv6 address is derived from this IPv4 address, under any prefix. */
    public static boolean isDerivedFrom(IpPrefix derived, Cidr address) {
        return ipv4Of(derived).equals(Optional.of(address));
    }

    /** The IPv4 address at the end of an IPv6 address. */
    public static Inet4Address ipv4Of(InetAddress derived) {
        return InetSocketName.toAddress((int) InetSocketName.low(derived));
    }

    /**
     * The IPv4 address from which an IPv6 address is derived, under any prefix; empty if it cannot be a derived
     * address.
     */
    public static Optional<Cidr> ipv4Of(IpPrefix derived) {
        return derived.isIpv6() && derived.length() >= MAX_PREFIX_LENGTH
                ? Optional.of(new Cidr(ipv4Of(derived.address()), derived.length() - MAX_PREFIX_LENGTH))
                : Optional.empty();
    }

    /**
     * The addresses that IPAM allocated to an interface: its IPv4 addresses or, if it has none, those from which its
     * IPv6 addresses are derived.
     */
    public static List<Cidr> assigned(Collection<IpPrefix> addresses) {
        List<Cidr> ipv4 = Cidr.ipv4(addresses);
        return ipv4.isEmpty()
                ? addresses.stream().flatMap(each -> ipv4Of(each).stream()).toList()
                : ipv4;
    }

    /** The addresses that a container is configured with for one allocated address. */
    public List<IpPrefix> addresses(Cidr assigned) {
        return only ? List.of(derive(assigned)) : List.of(assigned.prefix(), derive(assigned));
    }

    @Override
    public String toString() {
        return prefix + (only ? ", without IPv4" : "") + (masquerade ? "" : ", routed");
    }
}
