package io.fastdp.ipam.address;

import io.fastdp.netlink.route.IpPrefix;
import java.net.Inet4Address;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;

/**
 * An IPv4 address with a prefix length, {@code 10.32.0.1/12}: both the address of an interface and, when no host bit is
 * set, a network. Immutable.
 *
 * @param address as written, host bits kept
 * @param prefixLength 0 to 32
 */
public record Cidr(Inet4Address address, int prefixLength) {
    private static final int BITS = 32;

    /** Checks the prefix length. */
    public Cidr {
        if (prefixLength < 0 || prefixLength > BITS) {
            throw new IllegalArgumentException("prefix length must be 0 to 32, not " + prefixLength);
        }
    }

    /** Returns the IPv4 prefixes among these, in order. */
    public static List<Cidr> ipv4(Collection<IpPrefix> prefixes) {
        return prefixes.stream()
                .filter(prefix -> prefix.address() instanceof Inet4Address)
                .map(prefix -> new Cidr((Inet4Address) prefix.address(), prefix.length()))
                .toList();
    }

    /** Converts this to the netlink module's prefix type, which also covers IPv6. */
    public IpPrefix prefix() {
        return new IpPrefix(address, prefixLength);
    }

    /**
     * Reads {@code a.b.c.d/n}; performs no DNS lookup.
     *
     * @throws IllegalArgumentException whose text begins with {@code invalid CIDR address: <text>} for anything else
     */
    public static Cidr parse(String text) {
        int slash = text.indexOf('/');
        if (slash < 0) {
            throw invalid(text);
        }
        OptionalLong address = Ipv4.parse(text.substring(0, slash));
        int prefix = Ipv4.decimal(text.substring(slash + 1), BITS);
        if (address.isEmpty() || prefix < 0) {
            throw invalid(text);
        }
        return new Cidr(Ipv4.ofLong(address.getAsLong()), prefix);
    }

    /**
     * Reads a plain dotted quad, without prefix; performs no DNS lookup.
     *
     * @throws IllegalArgumentException with the text {@code invalid IP address: <text>} for anything else
     */
    public static Inet4Address parseAddress(String text) {
        return Ipv4.ofLong(
                Ipv4.parse(text).orElseThrow(() -> new IllegalArgumentException("invalid IP address: " + text)));
    }

    /** The same network with its host bits cleared. */
    public Cidr network() {
        return new Cidr(Ipv4.ofLong(Ipv4.toLong(address) & mask()), prefixLength);
    }

    /** Whether no host bit is set. */
    public boolean isNetwork() {
        return (Ipv4.toLong(address) & ~mask()) == 0;
    }

    /** How many addresses the network has, 1 to 2^32. */
    public long size() {
        return 1L << (BITS - prefixLength);
    }

    /** Whether the address lies in this network. */
    public boolean contains(Inet4Address other) {
        return (Ipv4.toLong(other) & mask()) == (Ipv4.toLong(address) & mask());
    }

    /** Whether the two networks share an address. */
    public boolean overlaps(Cidr other) {
        return Span.of(this).overlaps(Span.of(other));
    }

    /** {@code a.b.c.d/n}. */
    @Override
    public String toString() {
        return address.getHostAddress() + "/" + prefixLength;
    }

    private long mask() {
        return Ipv4.SPACE - size();
    }

    private static IllegalArgumentException invalid(String text) {
        return new IllegalArgumentException("invalid CIDR address: " + text + ", should be like 10.32.0.1/12");
    }
}
