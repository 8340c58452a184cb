package io.fastdp.diagnostics.drops;

import static io.fastdp.netlink.IpProtocols.ESP;

import com.google.common.net.InetAddresses;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.IpVersion;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Function;

/**
 * The ends of a packet. Immutable.
 *
 * @param protocol the IP protocol number, or {@link EtherTypes#ARP}
 * @param port the destination port of TCP or UDP; otherwise 0
 */
public record PacketFlow(InetAddress source, InetAddress destination, int protocol, int port) implements JsonRecord {

    /** The hardware and protocol types with which ARP for IPv4 over Ethernet begins (RFC 826). */
    private static final int ARP_START = 0x0001_0800;

    private static final int ARP_SENDER = 14;
    private static final int ARP_TARGET = 24;

    /** Returns empty for another protocol, or if the headers are too short. */
    static Optional<PacketFlow> parse(ByteBuffer network, ByteBuffer transport) {
        if (network.limit() >= ARP_TARGET + Integer.BYTES && network.getInt(0) == ARP_START) {
            return Optional.of(new PacketFlow(
                    address(network, ARP_SENDER, IpVersion.IPV4),
                    address(network, ARP_TARGET, IpVersion.IPV4),
                    EtherTypes.ARP,
                    0));
        }
        for (IpVersion version : IpVersion.values()) {
            if (network.limit() >= version.headerLength() && network.get(0) >> 4 == version.number()) {
                int protocol = Byte.toUnsignedInt(network.get(version.protocolOffset()));
                boolean hasPort = (protocol == IpProtocols.TCP || protocol == IpProtocols.UDP)
                        && transport.limit() >= Integer.BYTES;
                return Optional.of(new PacketFlow(
                        address(network, version.sourceOffset(), version),
                        address(network, version.destinationOffset(), version),
                        protocol,
                        hasPort ? transport.getChar(2) : 0));
            }
        }
        return Optional.empty();
    }

    private static InetAddress address(ByteBuffer header, int offset, IpVersion version) {
        byte[] octets = new byte[version.addressLength()];
        header.get(offset, octets);
        return IpAddresses.exact(octets);
    }

    boolean involves(Collection<InetAddress> addresses) {
        return addresses.contains(source) || addresses.contains(destination);
    }

    /** Whether the bridge makes copies of the packet, so that the loss of one copy is normal. */
    boolean isFlooded() {
        return destination.isMulticastAddress() || InetAddresses.isMaximum(destination) || protocol == EtherTypes.ARP;
    }

    String text(Function<InetAddress, String> names) {
        return names.apply(source) + " to " + names.apply(destination) + ", "
                + switch (protocol) {
                    case IpProtocols.TCP -> port + "/tcp";
                    case IpProtocols.UDP -> port == 0 ? "udp" : port + "/udp";
                    case IpProtocols.ICMP, IpProtocols.ICMPV6 -> "icmp";
                    case ESP -> "esp";
                    case EtherTypes.ARP -> "arp";
                    default -> "protocol " + protocol;
                };
    }
}
