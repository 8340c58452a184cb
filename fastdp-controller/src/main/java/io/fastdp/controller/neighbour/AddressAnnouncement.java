package io.fastdp.controller.neighbour;

import static io.fastdp.netlink.HeaderLengths.ETHERNET_HEADER;

import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.MacAddress;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * A parsed address announcement (gratuitous ARP or unsolicited neighbour advertisement) or duplicate address probe.
 * Immutable.
 *
 * @param sender the frame's source MAC address
 * @param announces true if the sender announces that it has the address; false for a probe
 * @param length the frame's length without padding
 */
record AddressAnnouncement(InetAddress address, MacAddress sender, boolean announces, int length) {
    private static final int SENDER = 6;
    private static final int ETHER_TYPE = 12;

    private static final int ARP_FRAME = ETHERNET_HEADER + 28;
    private static final int ARP_SENDER = ETHERNET_HEADER + 14;
    private static final int ARP_TARGET = ETHERNET_HEADER + 24;
    /** Ethernet and IPv4, with addresses of 6 and 4 octets. */
    private static final byte[] ARP_KIND = {0, 1, 8, 0, 6, 4};

    private static final int IPV6_LENGTH = ETHERNET_HEADER + 4;
    private static final int IPV6_SOURCE = ETHERNET_HEADER + 8;
    private static final int ICMPV6 = ETHERNET_HEADER + 40;
    private static final int FLAGS = ICMPV6 + 4;
    private static final int TARGET = ICMPV6 + 8;
    private static final int DISCOVERY_FRAME = TARGET + 16;
    private static final int SOLICITATION = 135;
    /** The flag of an advertisement that answers a request. */
    private static final int SOLICITED = 0x40;

    /** Reads ARP or neighbour discovery; empty for a request or an answer between two hosts, or a truncated frame. */
    static Optional<AddressAnnouncement> of(byte[] frame) {
        if (frame.length < ARP_FRAME) {
            return Optional.empty();
        }
        return ByteBuffer.wrap(frame).getShort(ETHER_TYPE) == EtherTypes.ARP ? ofArp(frame) : ofDiscovery(frame);
    }

    private static Optional<AddressAnnouncement> ofArp(byte[] frame) {
        byte[] sender = Arrays.copyOfRange(frame, ARP_SENDER, ARP_SENDER + 4);
        byte[] target = Arrays.copyOfRange(frame, ARP_TARGET, ARP_TARGET + 4);
        boolean probes = isZero(sender);
        if (!Arrays.equals(frame, ETHERNET_HEADER, ETHERNET_HEADER + ARP_KIND.length, ARP_KIND, 0, ARP_KIND.length)
                || !(probes || Arrays.equals(sender, target))) {
            return Optional.empty();
        }
        return Optional.of(new AddressAnnouncement(IpAddresses.of(target), sender(frame), !probes, ARP_FRAME));
    }

    private static Optional<AddressAnnouncement> ofDiscovery(byte[] frame) {
        int length = ICMPV6 + Short.toUnsignedInt(ByteBuffer.wrap(frame).getShort(IPV6_LENGTH));
        if (length < DISCOVERY_FRAME || length > frame.length) {
            return Optional.empty();
        }
        boolean asks = Byte.toUnsignedInt(frame[ICMPV6]) == SOLICITATION;
        // A probe has no source, as its sender has no address yet.
        boolean concernsAll = asks
                ? isZero(Arrays.copyOfRange(frame, IPV6_SOURCE, IPV6_SOURCE + 16))
                : (frame[FLAGS] & SOLICITED) == 0;
        return concernsAll
                ? Optional.of(new AddressAnnouncement(
                        IpAddresses.of(Arrays.copyOfRange(frame, TARGET, TARGET + 16)), sender(frame), !asks, length))
                : Optional.empty();
    }

    private static MacAddress sender(byte[] frame) {
        return MacAddress.read(ByteBuffer.wrap(frame).position(SENDER));
    }

    private static boolean isZero(byte[] address) {
        return Arrays.equals(address, new byte[address.length]);
    }
}
