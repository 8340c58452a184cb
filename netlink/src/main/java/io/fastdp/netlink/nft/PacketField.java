package io.fastdp.netlink.nft;

import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Identifies a packet header field, or an item of the kernel's metadata about a packet, for use in nftables rules. A
 * rule compares the field with a value or looks it up in a set. If a packet lacks the field, the rule does not match.
 * Immutable.
 */
public final class PacketField {
    private static final int IPV4_CHECKSUM_OFFSET = 10;

    /** One octet, {@link #IPV4} or {@link #IPV6}: the version of IP in tables of the family {@code inet}. */
    public static final PacketField IP_VERSION = meta(Nft.NFT_META_NFPROTO, 1);

    public static final FieldValue IPV4 = FieldValue.u8(NftFamily.IP.number());
    public static final FieldValue IPV6 = FieldValue.u8(NftFamily.IP6.number());

    /** Two octets in network order: distinguishes IP from ARP in tables of the family {@code bridge}. */
    public static final PacketField ETHER_TYPE = meta(Nft.NFT_META_PROTOCOL, 2);

    /**
     * The protocol in the IP header, one octet: 6 = TCP, 17 = UDP, 132 = SCTP; for IPv6 that after the extension
     * headers.
     */
    public static final PacketField PROTOCOL = meta(Nft.NFT_META_L4PROTO, 1);

    /** Four octets in host order, attached to the packet while it is on this host. */
    public static final PacketField MARK = meta(Nft.NFT_META_MARK, 4);

    /** One octet, {@code PACKET_} of linux/if_packet.h: 0 = to this host, 1 = broadcast, 2 = multicast, 3 = to another. */
    public static final PacketField PACKET_TYPE = meta(Nft.NFT_META_PKTTYPE, 1);

    /** One octet: 1 if IPsec will transform the packet, according to its present route, and otherwise 0. */
    public static final PacketField IPSEC_ROUTE =
            new PacketField(1, register -> NftExpression.route(Nft.NFT_RT_XFRM, register));

    /** One octet: 1 if the packet has arrived in IPsec, and otherwise 0. Only the hooks of incoming packets have it. */
    public static final PacketField DECRYPTED = meta(Nft.NFT_META_SECPATH, 1);

    /** Four octets in host order. A saved ruleset names the interface; see {@link #INCOMING_LINK}. */
    public static final PacketField INCOMING_INDEX = meta(Nft.NFT_META_IIF, 4);

    /** Two octets in host order, {@code ARPHRD_} of linux/if_arp.h: 1 = Ethernet. */
    public static final PacketField INCOMING_TYPE = meta(Nft.NFT_META_IIFTYPE, 2);

    public static final FieldValue ETHERNET = FieldValue.of(ByteBuffer.allocate(Short.BYTES)
            .order(ByteOrder.nativeOrder())
            .putShort((short) 1)
            .array());

    public static final PacketField OUTGOING_INDEX = meta(Nft.NFT_META_OIF, 4);

    /**
     * The incoming interface, for comparison with {@link FieldValue#link}. The program {@code nft} prints an index as the name
     * of its interface, and refuses to load that listing if the interface is missing, as it is at boot. This field is the index
     * with a high bit set, which {@code nft} prints as a number.
     */
    public static final PacketField INCOMING_LINK = link(INCOMING_INDEX);

    /** Like {@link #INCOMING_LINK}, for the outgoing interface. */
    public static final PacketField OUTGOING_LINK = link(OUTGOING_INDEX);

    public static final PacketField INCOMING_NAME = meta(Nft.NFT_META_IIFNAME, 16);
    public static final PacketField OUTGOING_NAME = meta(Nft.NFT_META_OIFNAME, 16);

    /** The kind of the incoming device, such as {@code bridge}, in the form of a device's name. It needs Linux 5.1. */
    public static final PacketField INCOMING_KIND = meta(Nft.NFT_META_IIFKIND, 16);

    /** Four octets in host order: the user who opened the packet's socket, if that is in this network namespace. */
    public static final PacketField SOCKET_USER = meta(Nft.NFT_META_SKUID, 4);

    /** Bits in four octets: 1 = invalid, 2 = established, 4 = related, 8 = new, 64 = not tracked. */
    public static final PacketField CONNECTION_STATE = connection(Nft.NFT_CT_STATE, 4);
    /** Bits in four octets, {@code enum ip_conntrack_status}: 16 = its source is translated, 32 = its destination. */
    public static final PacketField CONNECTION_STATUS = connection(Nft.NFT_CT_STATUS, 4);
    /** One octet: 0 = as the connection was opened, 1 = a reply. */
    public static final PacketField CONNECTION_DIRECTION = connection(Nft.NFT_CT_DIRECTION, 1);

    /**
     * The port to which the packet's connection was opened, before any DNAT. {@code nft} can load its listing of a rule
     * only if the rule compares {@link #PROTOCOL} first.
     */
    public static final PacketField ORIGINAL_DESTINATION_PORT =
            new PacketField(2, register -> NftExpression.original(Nft.NFT_CT_PROTO_DST, register));

    public static final PacketField DESTINATION_MAC = link(0, MacAddress.BYTES);
    public static final PacketField SOURCE_MAC = link(MacAddress.BYTES, MacAddress.BYTES);

    /** Only where {@link #IP_VERSION} was compared, or in tables of the family {@code ip}. */
    public static final PacketField IPV4_SOURCE = network(12, 4);

    /** Like {@link #IPV4_SOURCE}, but the only field whose change also corrects the checksums. */
    public static final PacketField IPV4_SOURCE_WITH_CHECKSUMS = network(12, 4);

    public static final PacketField IPV4_DESTINATION = network(16, 4);
    public static final PacketField IPV6_SOURCE = network(8, 16);
    public static final PacketField IPV6_DESTINATION = network(24, 16);

    /** Two octets of the IPv6 Fragment header: the offset in the upper 13 bits, and "more fragments" in the lowest. */
    public static final PacketField IPV6_FRAGMENT =
            new PacketField(2, register -> NftExpression.extensionHeader(44, 2, 2, register));

    /** The port has the same offset in TCP, UDP and SCTP. */
    public static final PacketField SOURCE_PORT = transport(0, 2);

    public static final PacketField DESTINATION_PORT = transport(2, 2);

    /** One octet: 1 = FIN, 2 = SYN, 4 = RST, 16 = ACK. */
    public static final PacketField TCP_FLAGS = transport(13, 1);

    public static final PacketField ARP_SENDER_IP = network(14, 4);

    /**
     * Type of the source address as seen from this host, {@code RTN_} of linux/rtnetlink.h: 2 = its own. Refused in
     * tables for bridges.
     */
    public static final PacketField SOURCE_TYPE = addressType(Nft.NFTA_FIB_F_SADDR);

    public static final PacketField DESTINATION_TYPE = addressType(Nft.NFTA_FIB_F_DADDR);

    /** Like {@link #DESTINATION_TYPE}, but only the addresses of the incoming interface count as local or broadcast. */
    public static final PacketField DESTINATION_TYPE_ON_INCOMING =
            addressType(Nft.NFTA_FIB_F_DADDR | Nft.NFTA_FIB_F_IIF);

    private final int length;
    private final IntFunction<List<NftExpression>> load;
    private final Optional<Position> position;

    /** Where a header field is, in octets. */
    record Position(int header, int offset, int length) {}

    private PacketField(int length, IntFunction<NftExpression> load) {
        this(length, register -> List.of(load.apply(register)), Optional.empty());
    }

    private PacketField(int length, IntFunction<List<NftExpression>> load, Optional<Position> position) {
        this.length = length;
        this.load = load;
        this.position = position;
    }

    private static PacketField meta(int key, int length) {
        return new PacketField(length, register -> NftExpression.meta(key, register));
    }

    private static PacketField link(PacketField index) {
        return index.then(register -> NftExpression.or(FieldValue.LINK_BIT, register));
    }

    private static PacketField connection(int key, int length) {
        return new PacketField(length, register -> NftExpression.connection(key, register));
    }

    private static PacketField addressType(int ofWhich) {
        return new PacketField(4, register -> NftExpression.addressType(ofWhich, register));
    }

    /** The value of {@link #IP_VERSION}. */
    public static FieldValue valueOf(IpVersion version) {
        return version == IpVersion.IPV4 ? IPV4 : IPV6;
    }

    public static PacketField source(IpVersion version) {
        return network(version.sourceOffset(), version.addressLength());
    }

    public static PacketField destination(IpVersion version) {
        return network(version.destinationOffset(), version.addressLength());
    }

    /** The address to which the packet's connection was opened, before any DNAT. */
    public static PacketField originalDestination(IpVersion version) {
        int key = version == IpVersion.IPV4 ? Nft.NFT_CT_DST_IP : Nft.NFT_CT_DST_IP6;
        return new PacketField(version.addressLength(), register -> NftExpression.original(key, register));
    }

    /** Octets from the Ethernet header on. */
    public static PacketField link(int offset, int length) {
        return payload(Nft.NFT_PAYLOAD_LL_HEADER, offset, length);
    }

    /** Octets from the header of IP or ARP on. */
    public static PacketField network(int offset, int length) {
        return payload(Nft.NFT_PAYLOAD_NETWORK_HEADER, offset, length);
    }

    /** Octets from the end of the IP header on. */
    public static PacketField transport(int offset, int length) {
        return payload(Nft.NFT_PAYLOAD_TRANSPORT_HEADER, offset, length);
    }

    private static PacketField payload(int header, int offset, int length) {
        return new PacketField(
                length,
                register -> List.of(NftExpression.payload(header, offset, length, register)),
                Optional.of(new Position(header, offset, length)));
    }

    /** This field with only the bits that a mask of the same length selects. The others read as zero. */
    public PacketField and(FieldValue mask) {
        return then(register -> NftExpression.and(mask.octets(), register));
    }

    private PacketField then(IntFunction<NftExpression> operation) {
        return new PacketField(
                length,
                register -> Stream.concat(load(register).stream(), Stream.of(operation.apply(register)))
                        .toList(),
                position);
    }

    /** Empty for metadata. */
    Optional<Position> position() {
        return position;
    }

    /** The expression that writes the register into this header field. */
    NftExpression store() {
        Position at = position.orElseThrow(() -> new IllegalArgumentException("only header fields can be written"));
        boolean corrects = equals(IPV4_SOURCE_WITH_CHECKSUMS);
        return NftExpression.write(
                at.header(), at.offset(), at.length(), corrects ? IPV4_CHECKSUM_OFFSET : 0, corrects);
    }

    /** Loads each field into the register after the previous one. */
    static List<NftExpression> concatenation(PacketField... fields) {
        List<NftExpression> all = new ArrayList<>();
        int register = Nft.NFT_REG32_00;
        for (PacketField field : fields) {
            all.addAll(field.load(register));
            register += field.registers();
        }
        return all;
    }

    /** How many registers of four octets it fills. */
    int registers() {
        return FieldValue.padded(length) / Nft.NFT_REG32_SIZE;
    }

    List<NftExpression> load(int register) {
        return load.apply(register);
    }
}
