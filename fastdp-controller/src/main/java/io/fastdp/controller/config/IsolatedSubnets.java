package io.fastdp.controller.config;

import com.google.common.net.InetAddresses;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.Link;
import java.io.IOException;
import java.net.Inet4Address;
import java.util.List;
import java.util.Optional;

/**
 * Says which subnets are isolated networks, and how MAC addresses name them (ADR 66). Immutable.
 *
 * @param range the allocation range; empty without {@code --isolate-subnets}
 * @param defaultSubnet the one subnet of the range that is not isolated
 */
public record IsolatedSubnets(Optional<Cidr> range, Optional<Cidr> defaultSubnet) {
    public static final IsolatedSubnets NONE = new IsolatedSubnets(Optional.empty(), Optional.empty());

    private static final int MEMBER = 0x0e;

    /** The kernel's random addresses are all locally administered, so none of them begins like this. */
    private static final int PORT = 0xfc;

    public boolean isOn() {
        return range.isPresent();
    }

    /** The network of a container that is attached with this address. */
    public Optional<Cidr> networkOf(Cidr address) {
        return range.filter(all -> all.contains(address.address()) && address.prefixLength() < Integer.SIZE)
                .filter(all -> !address.network().equals(defaultSubnet.orElse(all)))
                .map(all -> address.network());
    }

    /** The network that a container's MAC address names. */
    public Optional<Cidr> networkOf(MacAddress mac) {
        return decode(MEMBER, mac)
                .filter(address ->
                        range.filter(all -> all.contains(address.address())).isPresent())
                .map(Cidr::network);
    }

    /**
     * Returns the address with which an interface joins an isolated network, or empty if it joins none.
     *
     * @param requested the MAC address that the caller has chosen
     * @throws IOException with the line for the operator, if no interface can have all of that
     */
    public Optional<Cidr> memberAddress(List<Cidr> addresses, Optional<MacAddress> requested) throws IOException {
        if (addresses.stream().map(this::networkOf).distinct().count() > 1) {
            throw new IOException(addresses
                    + " are in different networks, and with --isolate-subnets each needs an interface of its own");
        }
        Optional<Cidr> member =
                addresses.stream().findFirst().filter(first -> networkOf(first).isPresent());
        if (requested.isPresent()
                && member.map(it -> !memberMac(it).equals(requested.get()))
                        .orElse(networkOf(requested.get()).isPresent())) {
            throw new IOException(
                    "the MAC address " + requested.get()
                            + " cannot be chosen, because with --isolate-subnets a MAC address names the container's network: leave it out");
        }
        return member;
    }

    /** The MAC address of a member's interface. */
    public static MacAddress memberMac(Cidr address) {
        return encode(MEMBER, address);
    }

    /** Whether this is the MAC address of a member with this address, in any network. */
    public static boolean isMemberMac(MacAddress mac, Inet4Address address) {
        return decode(MEMBER, mac).filter(it -> it.address().equals(address)).isPresent();
    }

    /** The MAC address of a member's port on the bridge. It records the membership where the container cannot change it. */
    public static MacAddress portMac(Cidr address) {
        return encode(PORT, address);
    }

    /** The address with which the container behind a port has joined its network. */
    public static Optional<Cidr> memberBehind(Link port) {
        return decode(PORT, port.mac());
    }

    private static MacAddress encode(long firstOctet, Cidr address) {
        return MacAddress.of((((firstOctet << Byte.SIZE) | address.prefixLength()) << Integer.SIZE)
                | Ipv4.toLong(address.address()));
    }

    private static Optional<Cidr> decode(int firstOctet, MacAddress mac) {
        long length = (mac.toLong() >> Integer.SIZE) - ((long) firstOctet << Byte.SIZE);
        return length >= 0 && length < Integer.SIZE
                ? Optional.of(new Cidr(InetAddresses.fromInteger((int) mac.toLong()), (int) length))
                : Optional.empty();
    }
}
