package io.fastdp.policy.table;

import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.route.LinkIndex;

/**
 * A packet header field, or an item of packet metadata, that the nftables rules of policies match on. A match on a
 * field that a packet lacks fails.
 */
public enum Field {
    IPV4_SOURCE(FieldType.IPV4_ADDRESS, PacketField.IPV4_SOURCE),
    IPV4_DESTINATION(FieldType.IPV4_ADDRESS, PacketField.IPV4_DESTINATION),
    IPV6_SOURCE(FieldType.IPV6_ADDRESS, PacketField.IPV6_SOURCE),
    IPV6_DESTINATION(FieldType.IPV6_ADDRESS, PacketField.IPV6_DESTINATION),
    /** The first octet of the destination; the rule must also match the whole address. */
    IPV4_DESTINATION_BEGIN(FieldType.PROTOCOL, PacketField.network(16, 1)),
    IPV6_DESTINATION_BEGIN(FieldType.PROTOCOL, PacketField.network(24, 1)),
    /** The first two octets of the destination; the rule must also match {@link #HOP_LIMIT} or an IPv6 address. */
    IPV6_DESTINATION_PREFIX(FieldType.PORT, PacketField.network(24, 2)),
    /** Only IPv6 packets have it. */
    HOP_LIMIT(FieldType.PROTOCOL, PacketField.network(7, 1)),
    /** The type of service of IPv4; its bits can be changed by {@link RuleAction.Label}. */
    IPV4_SERVICE(FieldType.PROTOCOL, PacketField.network(1, 1)),
    /** The first two octets of IPv6, with the traffic class in their middle. */
    IPV6_SERVICE(FieldType.PORT, PacketField.network(0, 2)),
    /** EtherType of a frame on a bridge: IPv4, IPv6, ARP. */
    ETHER_TYPE(FieldType.PORT, PacketField.ETHER_TYPE),
    /** The sender's IPv4 address; the rule must also match ARP. */
    ARP_SENDER(FieldType.IPV4_ADDRESS, PacketField.ARP_SENDER_IP),
    /** The protocol in the IP header. */
    PROTOCOL(FieldType.PROTOCOL, PacketField.PROTOCOL),
    /** The port of TCP, UDP or SCTP. The rule or the key must also match the protocol, as for the next three fields. */
    DESTINATION_PORT(FieldType.PORT, PacketField.DESTINATION_PORT),
    SOURCE_PORT(FieldType.PORT, PacketField.SOURCE_PORT),
    ICMPV6_TYPE(FieldType.PROTOCOL, PacketField.transport(0, 1)),
    TCP_FLAGS(FieldType.PROTOCOL, PacketField.TCP_FLAGS),
    /** The number of answer records in a DNS message over UDP. */
    DNS_ANSWERS(FieldType.PORT, PacketField.transport(14, 2)),
    /** Has exactly one bit, such as {@link #INVALID}, {@link #ESTABLISHED} or {@link #RELATED}. */
    CONNECTION_STATE(FieldType.MARK, PacketField.CONNECTION_STATE),
    /** 0 in the direction in which the connection was opened, and 1 in a reply. */
    CONNECTION_DIRECTION(FieldType.PROTOCOL, PacketField.CONNECTION_DIRECTION),
    IPV4_ORIGINAL_DESTINATION(FieldType.IPV4_ADDRESS, PacketField.originalDestination(IpVersion.IPV4)),
    IPV6_ORIGINAL_DESTINATION(FieldType.IPV6_ADDRESS, PacketField.originalDestination(IpVersion.IPV6)),
    /** The port to which the connection was opened, such as that of a Service. The rule must match the protocol first. */
    ORIGINAL_DESTINATION_PORT(FieldType.PORT, PacketField.ORIGINAL_DESTINATION_PORT),
    /** The values of {@link PacketField#valueOf}. */
    IP_VERSION(FieldType.PROTOCOL, PacketField.IP_VERSION),
    /** Always 0: the key of a map with one element. Earlier releases can read such a map, and so delete it. */
    ZERO(FieldType.MARK, PacketField.MARK.and(FieldValue.u32(0))),
    MARK(FieldType.MARK, PacketField.MARK),
    /** Type of the source address as seen from this host, such as {@link #OWN_ADDRESS}. */
    SOURCE_TYPE(FieldType.MARK, PacketField.SOURCE_TYPE),
    DESTINATION_TYPE(FieldType.MARK, PacketField.DESTINATION_TYPE),
    /** The first octet of the MAC address that a frame is for; its lowest bit is set for multicast and broadcast. */
    FRAME_DESTINATION_BEGIN(FieldType.PROTOCOL, PacketField.link(0, 1)),
    /** The interface; on a bridge, the port. Only {@link #value} gives the right value for an index. */
    INCOMING_LINK(FieldType.INTERFACE_INDEX, PacketField.INCOMING_LINK),
    OUTGOING_LINK(FieldType.INTERFACE_INDEX, PacketField.OUTGOING_LINK);

    public static final int INVALID = 1;
    public static final int ESTABLISHED = 2;
    public static final int RELATED = 4;
    public static final int OWN_ADDRESS = 2; // RTN_LOCAL of linux/rtnetlink.h
    public static final int BROADCAST_ADDRESS = 3; // RTN_BROADCAST

    private final FieldType type;

    @SuppressWarnings("ImmutableEnumChecker") // it is immutable, but lacks the annotation
    private final PacketField field;

    Field(FieldType type, PacketField field) {
        this.type = type;
        this.field = field;
    }

    public static Field source(IpVersion version) {
        return version == IpVersion.IPV4 ? IPV4_SOURCE : IPV6_SOURCE;
    }

    public static Field destination(IpVersion version) {
        return version == IpVersion.IPV4 ? IPV4_DESTINATION : IPV6_DESTINATION;
    }

    /** The address to which the packet's connection was opened, such as that of a Service. */
    public static Field originalDestination(IpVersion version) {
        return version == IpVersion.IPV4 ? IPV4_ORIGINAL_DESTINATION : IPV6_ORIGINAL_DESTINATION;
    }

    public static Field destinationFirstOctet(IpVersion version) {
        return version == IpVersion.IPV4 ? IPV4_DESTINATION_BEGIN : IPV6_DESTINATION_BEGIN;
    }

    public static Field service(IpVersion version) {
        return version == IpVersion.IPV4 ? IPV4_SERVICE : IPV6_SERVICE;
    }

    /** The field that has this field's value in a reply packet: source and destination are swapped. */
    public Field reversed() {
        return switch (this) {
            case IPV4_SOURCE -> IPV4_DESTINATION;
            case IPV4_DESTINATION -> IPV4_SOURCE;
            case IPV6_SOURCE -> IPV6_DESTINATION;
            case IPV6_DESTINATION -> IPV6_SOURCE;
            case DESTINATION_PORT -> SOURCE_PORT;
            case SOURCE_PORT -> DESTINATION_PORT;
            default -> this;
        };
    }

    public FieldType type() {
        return type;
    }

    /** The field as the kernel's rules encode it. */
    public PacketField field() {
        return field;
    }

    /** Encodes a number as a value of this field. */
    public FieldValue value(int number) {
        return switch (type.length()) {
            case 1 -> FieldValue.u8(number);
            case 2 -> FieldValue.be16(number);
            default ->
                type == FieldType.INTERFACE_INDEX ? FieldValue.link(new LinkIndex(number)) : FieldValue.u32(number);
        };
    }
}
