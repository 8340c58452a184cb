package io.fastdp.flows.count;

import com.google.common.base.Ascii;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.route.IpPrefix;

/**
 * A class of source addresses: inside or outside the containers' ranges, and IPv4 or IPv6. Each has its own sets,
 * so that outside sources cannot fill those of the containers.
 */
enum Zone {
    INNER4(IpVersion.IPV4, true),
    INNER6(IpVersion.IPV6, true),
    OUTER4(IpVersion.IPV4, false),
    OUTER6(IpVersion.IPV6, false);

    final IpVersion version;
    final boolean isInner;

    Zone(IpVersion version, boolean isInner) {
        this.version = version;
        this.isInner = isInner;
    }

    static Zone of(IpPrefix network) {
        return inner(IpVersion.of(network.address()));
    }

    static Zone inner(IpVersion version) {
        return version == IpVersion.IPV6 ? INNER6 : INNER4;
    }

    PacketField source() {
        return PacketField.source(version);
    }

    PacketField destination() {
        return PacketField.destination(version);
    }

    /** An address field that always reads as the unspecified address. */
    PacketField zeroed(PacketField address) {
        return address.and(FieldValue.of(new byte[version.addressLength()]));
    }

    int size() {
        return isInner ? 16_384 : 4096;
    }

    /** A source with this many keys may add no further ones. */
    int quota() {
        return size() / 4;
    }

    NftSet tried() {
        return keys(CountingRules.TRIED);
    }

    NftSet passed() {
        return keys(CountingRules.PASSED);
    }

    private NftSet keys(String stage) {
        FieldType address = FieldType.address(version);
        return NftSet.of(named(stage), address, address, FieldType.PROTOCOL, FieldType.PORT);
    }

    String withPort(String stage) {
        return named(stage) + "-port";
    }

    String named(String prefix) {
        return prefix + "-" + Ascii.toLowerCase(name());
    }

    /** Begins a rule for the packets of this IP version. */
    NftRule.Builder rule(NftFamily family) {
        return family == NftFamily.BRIDGE
                ? NftRule.builder().is(PacketField.ETHER_TYPE, FieldValue.be16(version.etherType()))
                : NftRule.builder().is(PacketField.IP_VERSION, PacketField.valueOf(version));
    }
}
