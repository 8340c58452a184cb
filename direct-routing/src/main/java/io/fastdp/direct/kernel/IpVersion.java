package io.fastdp.direct.kernel;

import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.PacketField;
import java.net.Inet6Address;
import java.net.InetAddress;

/** What differs between IPv4 and IPv6 in the nftables rules of direct routing. */
enum IpVersion {
    V4,
    V6;

    static IpVersion of(boolean ipv6) {
        return ipv6 ? V6 : V4;
    }

    static IpVersion of(InetAddress address) {
        return of(address instanceof Inet6Address);
    }

    /** The digit that ends the names of this version's sets, chains and counters. */
    String suffix() {
        return this == V6 ? "6" : "4";
    }

    NftFamily family() {
        return this == V6 ? NftFamily.IP6 : NftFamily.IP;
    }

    FieldValue etherType() {
        return FieldValue.be16(this == V6 ? 0x86dd : 0x0800);
    }

    FieldType address() {
        return this == V6 ? FieldType.IPV6_ADDRESS : FieldType.IPV4_ADDRESS;
    }

    PacketField source() {
        return this == V6 ? PacketField.IPV6_SOURCE : PacketField.IPV4_SOURCE;
    }

    PacketField destination() {
        return this == V6 ? PacketField.IPV6_DESTINATION : PacketField.IPV4_DESTINATION;
    }

    PacketField ttl() {
        return PacketField.network(this == V6 ? 7 : 8, 1);
    }
}
