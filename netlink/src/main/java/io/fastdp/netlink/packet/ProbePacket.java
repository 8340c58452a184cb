package io.fastdp.netlink.packet;

import static io.fastdp.netlink.HeaderLengths.IPV4_HEADER;
import static io.fastdp.netlink.HeaderLengths.IPV6_HEADER;
import static io.fastdp.netlink.HeaderLengths.TCP_HEADER;
import static io.fastdp.netlink.IpProtocols.ICMP;
import static io.fastdp.netlink.IpProtocols.ICMPV6;
import static io.fastdp.netlink.IpProtocols.TCP;
import static io.fastdp.netlink.IpProtocols.UDP;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.HeaderLengths;
import io.fastdp.netlink.LibC;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * A harmless IPv4 or IPv6 test packet for tracing a path through the network. It is a TCP SYN without a following
 * handshake, a small UDP datagram, or an ICMP echo request. It carries a 32-bit number, its mark, by which it can be
 * recognised. Immutable.
 *
 * @param destination the destination address, of the same IP version as the source
 * @param protocol the IANA protocol number of TCP, UDP or ICMP; the last also stands for ICMPv6
 * @param sourcePort the source port, or the identifier of an echo request
 * @param port the destination port; not used by ICMP
 * @param mark the number that identifies the packet (not a firewall mark). TCP carries it as the sequence number. UDP
 *     and ICMP carry it at the start of the payload, which an echo reply repeats
 */
public record ProbePacket(
        InetAddress source, InetAddress destination, int protocol, int sourcePort, int port, int mark) {

    private static final int IPPROTO_RAW = 255;
    private static final int ECHO_REQUEST = 8;
    private static final int ECHO_REQUEST_V6 = 128;
    private static final int SYN = 0x5002;
    private static final int WINDOW = 64_240;
    private static final int DO_NOT_FRAGMENT = 0x4000;
    private static final int TTL = 64;
    private static final byte[] TEXT = " fastdp trace\n".getBytes(US_ASCII);

    /** The first source port of probes. It is above the kernel's default range of ephemeral ports. */
    public static final int FIRST_PORT = 61_000;

    /** The number of source ports of probes. */
    public static final int PORTS = 4000;

    /** The first four octets of a DNS query that belongs to a trace: its id, and the flag for recursion. */
    public static final int LOOKUP_HEADER = 0xfa57_0100;

    /** The offset of the {@link #signature} in the header of TCP, UDP or ICMP. */
    public static final int SIGNATURE_OFFSET = 12;

    /** Rejects a source and destination of different IP versions. */
    public ProbePacket {
        if (source.getAddress().length != destination.getAddress().length) {
            throw new IllegalArgumentException("only one of " + source + " and " + destination + " is an IPv4 address");
        }
    }

    /**
     * Returns the octets by which a packet filter recognises all probes of a protocol. Those of TCP describe a SYN without
     * options, which no common TCP implementation sends.
     */
    public static byte[] signature(int protocol) {
        return protocol == TCP
                ? ByteBuffer.allocate(Integer.BYTES)
                        .putShort((short) SYN)
                        .putShort((short) WINDOW)
                        .array()
                : Arrays.copyOf(TEXT, Long.BYTES);
    }

    /** Whether this is an IPv6 packet. */
    public boolean isIpv6() {
        return destination instanceof Inet6Address;
    }

    /** Octets of its IP header. */
    public int header() {
        return isIpv6() ? IPV6_HEADER : IPV4_HEADER;
    }

    /**
     * Sends it from the calling thread's network namespace as if a program there did: by its routes, neighbours and packet filter.
     * Needs {@code CAP_NET_RAW}.
     *
     * @throws NetlinkException with the kernel's reason, such as {@code ENETUNREACH} or {@code EPERM} (the filter)
     */
    public void send() throws NetlinkException {
        send(false, TTL);
    }

    /**
     * The same from a socket that is bound to the source address, so that routing rules for that address apply.
     *
     * @param ttl the TTL or hop limit, 1 to 255
     * @throws NetlinkException also {@code EADDRNOTAVAIL} if the namespace does not have the address
     */
    public void sendBound(int ttl) throws NetlinkException {
        send(true, ttl);
    }

    private void send(boolean bound, int ttl) throws NetlinkException {
        String operation = "send a packet to " + destination.getHostAddress();
        int fd = LibC.socket(isIpv6() ? LibC.AF_INET6 : LibC.AF_INET, LibC.SOCK_RAW | LibC.SOCK_CLOEXEC, IPPROTO_RAW);
        LibC.checked("open raw socket", fd);
        try {
            if (bound) {
                LibC.checked(operation, LibC.bind(fd, InetSocketName.of(source, 0)));
            }
            byte[] octets = octets();
            octets[isIpv6() ? 7 : 8] = (byte) ttl;
            ByteBuffer data = LibC.allocate(octets.length).put(0, octets);
            LibC.checked(operation, LibC.sendto(fd, data, 0, InetSocketName.of(destination, 0)));
        } catch (LinkageError e) {
            throw new NetlinkException(operation + ": " + LibC.CANNOT_LOAD, Errno.ENOSYS, e);
        } finally {
            LibC.close(fd);
        }
    }

    /** The packet from the IP header on. For IPv4 the kernel fills in the header checksum and the identification. */
    public byte[] octets() {
        byte[] body = protocol == TCP ? tcp() : datagram();
        return isIpv6() ? ofIpv6(body) : ofIpv4(body);
    }

    /** The packet in an Ethernet frame, with all checksums. */
    public byte[] frame(MacAddress from, MacAddress to) {
        byte[] packet = octets();
        if (!isIpv6()) {
            Bytes.putShort(packet, 10, InternetChecksum.finish(InternetChecksum.add(0, packet, 0, IPV4_HEADER)));
        }
        ByteBuffer frame = ByteBuffer.allocate(HeaderLengths.ETHERNET_HEADER + packet.length);
        to.writeTo(frame);
        from.writeTo(frame);
        return frame.putShort((short) (isIpv6() ? EtherTypes.IPV6 : EtherTypes.IPV4))
                .put(packet)
                .array();
    }

    private byte[] ofIpv6(byte[] body) {
        byte[] packet = new byte[IPV6_HEADER + body.length];
        packet[0] = 0x60;
        Bytes.putShort(packet, 4, body.length);
        packet[6] = (byte) (protocol == ICMP ? ICMPV6 : protocol);
        packet[7] = TTL;
        System.arraycopy(source.getAddress(), 0, packet, 8, 16);
        System.arraycopy(destination.getAddress(), 0, packet, 24, 16);
        System.arraycopy(body, 0, packet, IPV6_HEADER, body.length);
        return packet;
    }

    private byte[] ofIpv4(byte[] body) {
        byte[] packet = new byte[IPV4_HEADER + body.length];
        packet[0] = 0x45;
        Bytes.putShort(packet, 2, packet.length);
        Bytes.putShort(packet, 6, DO_NOT_FRAGMENT);
        packet[8] = TTL;
        packet[9] = (byte) protocol;
        System.arraycopy(source.getAddress(), 0, packet, 12, 4);
        System.arraycopy(destination.getAddress(), 0, packet, 16, 4);
        System.arraycopy(body, 0, packet, IPV4_HEADER, body.length);
        return packet;
    }

    private byte[] tcp() {
        byte[] header = new byte[TCP_HEADER];
        Bytes.putShort(header, 0, sourcePort);
        Bytes.putShort(header, 2, port);
        Bytes.putInt(header, 4, mark);
        Bytes.putShort(header, 12, SYN);
        Bytes.putShort(header, 14, WINDOW);
        Bytes.putShort(header, 16, checksum(header, true));
        return header;
    }

    private byte[] datagram() {
        byte[] datagram = new byte[Long.BYTES + Integer.BYTES + TEXT.length];
        Bytes.putInt(datagram, Long.BYTES, mark);
        System.arraycopy(TEXT, 0, datagram, Long.BYTES + Integer.BYTES, TEXT.length);
        if (protocol == UDP) {
            Bytes.putShort(datagram, 0, sourcePort);
            Bytes.putShort(datagram, 2, port);
            Bytes.putShort(datagram, 4, datagram.length);
            int checksum = checksum(datagram, true);
            // 0 says that there is none.
            Bytes.putShort(datagram, 6, checksum == 0 ? -1 : checksum);
        } else {
            datagram[0] = (byte) (isIpv6() ? ECHO_REQUEST_V6 : ECHO_REQUEST);
            Bytes.putShort(datagram, 4, sourcePort);
            Bytes.putShort(datagram, 6, 1);
            Bytes.putShort(datagram, 2, checksum(datagram, isIpv6()));
        }
        return datagram;
    }

    private int checksum(byte[] body, boolean withAddresses) {
        long sum = 0;
        if (withAddresses) {
            // The pseudo-headers of both IP versions have the same words, apart from zeros.
            byte[] numbers = new byte[Integer.BYTES];
            Bytes.putShort(numbers, 0, protocol == ICMP ? ICMPV6 : protocol);
            Bytes.putShort(numbers, 2, body.length);
            for (byte[] part : List.of(source.getAddress(), destination.getAddress(), numbers)) {
                sum = InternetChecksum.add(sum, part, 0, part.length);
            }
        }
        return InternetChecksum.finish(InternetChecksum.add(sum, body, 0, body.length)) & 0xffff;
    }
}
