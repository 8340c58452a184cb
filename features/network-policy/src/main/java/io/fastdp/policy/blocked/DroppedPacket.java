package io.fastdp.policy.blocked;

import static io.fastdp.netlink.IpProtocols.ICMP;
import static io.fastdp.netlink.IpProtocols.ICMPV6;
import static io.fastdp.netlink.IpProtocols.SCTP;
import static io.fastdp.netlink.IpProtocols.TCP;
import static io.fastdp.netlink.IpProtocols.UDP;
import static io.fastdp.netlink.IpVersion.IPV4;
import static io.fastdp.netlink.IpVersion.IPV6;

import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.log.LoggedPacket;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.policy.AttemptedConnection;
import io.fastdp.policy.model.PolicyType;
import io.fastdp.policy.table.Field;
import io.fastdp.policy.table.RuleAction;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * The parsed headers of a packet that network policies dropped and logged to NFLOG. Immutable.
 *
 * @param refusedBy whether ingress or egress policies dropped the packet; empty if it was dropped for a spoofed source
 *     address
 * @param incoming the bridge port on which it arrived
 * @param protocol the IANA protocol number, or {@link #ARP} for ARP
 * @param sourcePort the source port, which distinguishes new attempts from retransmissions; 0 for protocols without
 *     ports
 * @param port the destination port; 0 for protocols without ports
 * @param ofNode whether the packet has the DSCP bit with which another node marks its own traffic, as opposed to
 *     traffic that it forwards
 */
public record DroppedPacket(
        Optional<PolicyType> refusedBy,
        LinkIndex incoming,
        InetAddress source,
        InetAddress destination,
        int protocol,
        int sourcePort,
        int port,
        boolean ofNode) {
    static final int ARP = -1;

    /** Offsets of header fields: RFC 791, 8200 and 826. */
    private static final int IPV4_SERVICE = 1;

    private static final int IPV4_FRAGMENT = 6;

    private static final int IPV4_FRAGMENT_OFFSET = 0x1fff;
    private static final int ARP_SENDER = 14;
    private static final int ARP_TARGET = 24;

    /** Reads a logged packet; empty if another program's rule logged it, or if it has no addresses. */
    static Optional<DroppedPacket> of(LoggedPacket packet) {
        if (packet.prefix().isEmpty()) {
            return Optional.empty(); // logged by another program's rule
        }
        Optional<PolicyType> by = Arrays.stream(PolicyType.values())
                .filter(type -> packet.prefix().startsWith(type.toString()))
                .findFirst();
        LinkIndex link = packet.incomingPort().equals(LinkIndex.NONE) ? packet.incoming() : packet.incomingPort();
        ByteBuffer octets = packet.octets();
        try {
            return switch (packet.etherType()) {
                case EtherTypes.IPV4 -> Optional.of(ip(IPV4, by, link, octets));
                case EtherTypes.IPV6 -> Optional.of(ip(IPV6, by, link, octets));
                case EtherTypes.ARP ->
                    Optional.of(new DroppedPacket(
                            by,
                            link,
                            address(octets, ARP_SENDER, IPV4.addressLength()),
                            address(octets, ARP_TARGET, IPV4.addressLength()),
                            ARP,
                            0,
                            0,
                            false));
                default -> Optional.empty();
            };
        } catch (IndexOutOfBoundsException e) {
            return Optional.empty(); // the packet is truncated
        }
    }

    private static DroppedPacket ip(IpVersion version, Optional<PolicyType> by, LinkIndex link, ByteBuffer octets) {
        boolean isIpv6 = version == IPV6;
        boolean isFirst = isIpv6 || (octets.getShort(IPV4_FRAGMENT) & IPV4_FRAGMENT_OFFSET) == 0;
        int header = isIpv6 ? IPV6.headerLength() : (octets.get(0) & 0xf) * Integer.BYTES;
        ByteBuffer payload = isFirst ? octets.slice(header, octets.limit() - header) : ByteBuffer.allocate(0);
        int service = isIpv6 ? octets.getShort(0) : octets.get(IPV4_SERVICE);
        int protocol = Byte.toUnsignedInt(octets.get(version.protocolOffset()));
        boolean hasPorts = (protocol == TCP || protocol == UDP || protocol == SCTP) && payload.limit() >= Integer.BYTES;
        return new DroppedPacket(
                by,
                link,
                address(octets, version.sourceOffset(), version.addressLength()),
                address(octets, version.destinationOffset(), version.addressLength()),
                protocol,
                hasPorts ? Short.toUnsignedInt(payload.getShort(0)) : 0,
                hasPorts ? Short.toUnsignedInt(payload.getShort(Short.BYTES)) : 0,
                (service & RuleAction.Label.bit(Field.service(version))) != 0);
    }

    private static InetAddress address(ByteBuffer octets, int at, int length) {
        byte[] address = new byte[length];
        octets.get(at, address);
        return IpAddresses.of(address);
    }

    AttemptedConnection flow() {
        return new AttemptedConnection(source, destination, protocol, port);
    }

    /** The protocol's name in lines of Weave Net's policy controller. */
    String protocolName() {
        return switch (protocol) {
            case ARP -> "ARP";
            case ICMP -> "ICMP";
            case TCP -> "TCP";
            case UDP -> "UDP";
            case ICMPV6 -> "ICMPv6";
            case SCTP -> "SCTP";
            default -> "IP protocol " + protocol;
        };
    }
}
