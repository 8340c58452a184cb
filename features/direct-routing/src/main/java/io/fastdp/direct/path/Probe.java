package io.fastdp.direct.path;

import static io.fastdp.netlink.HeaderLengths.TCP_HEADER;
import static io.fastdp.netlink.HeaderLengths.UDP_HEADER;
import static io.fastdp.netlink.IpProtocols.TCP;
import static io.fastdp.netlink.IpProtocols.UDP;

import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.packet.InetSocketName;
import io.fastdp.netlink.packet.InternetChecksum;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A probe of a direct path, or the reply to one: a packet between the probe addresses of two nodes. Both go to the
 * same port, so a stateful firewall sees a new connection in each direction. Immutable.
 *
 * @param token the token from the receiver's {@link Offer}
 * @param sequence the number of the probe, which the reply repeats; only ordinary probes are numbered
 * @param digests the addresses that the sender's kernel expects; TCP probes do not carry them
 */
public record Probe(
        InetAddress source,
        InetAddress destination,
        boolean reply,
        long token,
        long sequence,
        Digests digests,
        Kind kind) {
    /** The discard port. A firewall that opens only the agent's own ports blocks probes, as it blocks containers. */
    private static final int PORT = 9;

    private static final byte VERSION = 2;
    private static final byte TTL = 64;
    private static final byte IPV4_WITHOUT_OPTIONS = 0x45;
    private static final short DONT_FRAGMENT = 0x4000;
    private static final int BODY = 2 + 4 * Long.BYTES;

    private static final int TCP_FLAGS = 12;
    private static final int TCP_CHECKSUM = 16;
    /** The data offset and the flags, RFC 9293 section 3.1. */
    private static final short SYN_ACK_FLAGS = 0x5012;

    private static final short ACK_FLAGS = 0x5010;
    private static final short WINDOW = 1024;
    /** Each kind of TCP probe and of reply has its own source port, so that none creates state for another. */
    private static final int FIRST_TCP_PORT = 49152;

    /** The sequence number of a TCP probe, which carries none. */
    static final long UNNUMBERED = -1;

    /** A stateful filter passes ordinary probes, and drops at least one of the other kinds. */
    public enum Kind {
        /** A UDP datagram of the size of the MTU. */
        ORDINARY,
        /** The answer to a SYN that the network has not seen. */
        SYN_ACK,
        /** A segment of a connection whose handshake the network has not seen. */
        ACK
    }

    /**
     * The {@linkplain Announcement#digest digests} of the two nodes' addresses, as the kernel of the probe's sender has
     * them.
     */
    public record Digests(long ofSender, long ofReceiver) {}

    public boolean isIpv6() {
        return source instanceof Inet6Address;
    }

    /**
     * Encodes the IP packet.
     *
     * @param size the length to which an ordinary probe is padded with zeros
     * @param sourcePort the source port of a UDP probe
     */
    public byte[] encode(int size, int sourcePort) {
        return switch (kind) {
            case ORDINARY -> datagram(size, sourcePort);
            case SYN_ACK -> segment(FIRST_TCP_PORT, SYN_ACK_FLAGS);
            case ACK -> segment(FIRST_TCP_PORT + 2, ACK_FLAGS);
        };
    }

    private byte[] datagram(int size, int sourcePort) {
        int header = IpVersion.of(isIpv6()).headerLength();
        int length = Math.max(size - header, UDP_HEADER + BODY);
        ByteBuffer out = ByteBuffer.allocate(header + length);
        out.put(ipHeader((byte) UDP, length));
        out.putShort((short) sourcePort)
                .putShort((short) PORT)
                .putShort((short) length)
                .putShort((short) 0);
        out.put(VERSION).put((byte) (reply ? 1 : 0)).putLong(token).putLong(sequence);
        out.putLong(digests.ofSender()).putLong(digests.ofReceiver());
        short checksum = checksum(out.array(), out.position(), (byte) UDP, length);
        return out.putShort(header + UDP_HEADER - Short.BYTES, checksum == 0 ? -1 : checksum)
                .array();
    }

    /** The token fills the sequence and acknowledgement numbers, because some switches drop a SYN with a payload. */
    private byte[] segment(int evenPort, short flags) {
        int header = IpVersion.of(isIpv6()).headerLength();
        ByteBuffer out = ByteBuffer.allocate(header + TCP_HEADER);
        out.put(ipHeader((byte) TCP, TCP_HEADER));
        out.putShort((short) (evenPort + (reply ? 1 : 0))).putShort((short) PORT);
        out.putLong(token).putShort(flags).putShort(WINDOW);
        return out.putShort(header + TCP_CHECKSUM, checksum(out.array(), out.position(), (byte) TCP, TCP_HEADER))
                .array();
    }

    private byte[] ipHeader(byte protocol, int payloadLength) {
        int header = IpVersion.of(isIpv6()).headerLength();
        ByteBuffer out = ByteBuffer.allocate(header);
        if (isIpv6()) {
            out.putInt(6 << 28).putShort((short) payloadLength).put(protocol).put(TTL);
        } else {
            out.put(IPV4_WITHOUT_OPTIONS).put((byte) 0).putShort((short) (header + payloadLength));
            out.putShort((short) 0)
                    .putShort(DONT_FRAGMENT)
                    .put(TTL)
                    .put(protocol)
                    .putShort((short) 0);
        }
        int addresses = out.position();
        out.put(source.getAddress()).put(destination.getAddress());
        if (!isIpv6()) {
            out.putShort(addresses - Short.BYTES, InternetChecksum.of(0, out.array(), 0, header));
        }
        return out.array();
    }

    /** The addresses of the pseudo header directly precede the payload, and the unwritten zeros add nothing. */
    private short checksum(byte[] packet, int written, byte protocol, int payloadLength) {
        int addresses = IpVersion.of(isIpv6()).sourceOffset();
        return InternetChecksum.of(protocol + payloadLength, packet, addresses, written - addresses);
    }

    /** Decodes an IP packet in network byte order; empty if it is no probe. */
    public static Optional<Probe> decode(ByteBuffer packet) {
        ByteBuffer in = packet.slice();
        boolean ipv6 = in.hasRemaining() && (in.get(0) & 0xf0) == 0x60;
        int header = IpVersion.of(ipv6).headerLength();
        if (in.remaining() < header + TCP_HEADER
                || (!ipv6 && in.get(0) != IPV4_WITHOUT_OPTIONS)
                || in.getShort(header + Short.BYTES) != PORT) {
            return Optional.empty();
        }
        in.position(IpVersion.of(ipv6).sourceOffset());
        InetAddress source = address(in, ipv6);
        InetAddress destination = address(in, ipv6);
        return switch (in.get(ipv6 ? 6 : 9)) {
            case UDP -> ofDatagram(source, destination, in.slice());
            case TCP -> ofSegment(source, destination, in.slice());
            default -> Optional.empty();
        };
    }

    private static Optional<Probe> ofDatagram(InetAddress source, InetAddress destination, ByteBuffer in) {
        if (in.remaining() < UDP_HEADER + BODY || in.position(UDP_HEADER).get() != VERSION) {
            return Optional.empty();
        }
        boolean reply = in.get() != 0;
        long token = in.getLong();
        long sequence = in.getLong();
        Digests digests = new Digests(in.getLong(), in.getLong());
        return Optional.of(new Probe(source, destination, reply, token, sequence, digests, Kind.ORDINARY));
    }

    private static Optional<Probe> ofSegment(InetAddress source, InetAddress destination, ByteBuffer in) {
        short flags = in.getShort(TCP_FLAGS);
        if (flags != SYN_ACK_FLAGS && flags != ACK_FLAGS) {
            return Optional.empty();
        }
        boolean reply = (in.getShort(0) & 1) != 0;
        long token = in.getLong(2 * Short.BYTES);
        Kind kind = flags == ACK_FLAGS ? Kind.ACK : Kind.SYN_ACK;
        return Optional.of(new Probe(source, destination, reply, token, UNNUMBERED, new Digests(0, 0), kind));
    }

    private static InetAddress address(ByteBuffer in, boolean ipv6) {
        return ipv6 ? InetSocketName.toAddress(in.getLong(), in.getLong()) : InetSocketName.toAddress(in.getInt());
    }
}
