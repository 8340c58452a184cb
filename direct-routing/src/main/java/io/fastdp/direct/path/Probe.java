package io.fastdp.direct.path;

import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.packet.InetSocketName;
import io.fastdp.netlink.packet.InternetChecksum;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A probe of a direct path, or the reply to one: a UDP datagram between the probe addresses of two nodes. Both go to
 * the same port, so a stateful firewall sees a new connection in each direction. Immutable.
 *
 * @param token the token from the receiver's {@link Offer}
 * @param sequence the number of the probe, which the reply repeats
 * @param digests the addresses that the sender's kernel expects
 */
public record Probe(
        InetAddress source, InetAddress destination, boolean reply, long token, long sequence, Digests digests) {
    /** The discard port. A firewall that opens only the agent's own ports blocks probes, as it blocks containers. */
    private static final int PORT = 9;

    private static final byte VERSION = 2;
    private static final byte UDP = 17;
    private static final byte TTL = 64;
    private static final byte IPV4_WITHOUT_OPTIONS = 0x45;
    private static final short DONT_FRAGMENT = 0x4000;
    private static final int UDP_HEADER = 8;
    private static final int BODY = 2 + 4 * Long.BYTES;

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
     * @param size the length to which it is padded with zeros
     */
    public byte[] encode(int size, int sourcePort) {
        int header = IpVersion.of(isIpv6()).headerLength();
        ByteBuffer out = ByteBuffer.allocate(Math.max(size, header + UDP_HEADER + BODY));
        int udpLength = out.capacity() - header;
        if (isIpv6()) {
            out.putInt(6 << 28).putShort((short) udpLength).put(UDP).put(TTL);
        } else {
            out.put(IPV4_WITHOUT_OPTIONS).put((byte) 0).putShort((short) out.capacity());
            out.putShort((short) 0).putShort(DONT_FRAGMENT).put(TTL).put(UDP).putShort((short) 0);
        }
        int addresses = out.position();
        out.put(source.getAddress()).put(destination.getAddress());
        if (!isIpv6()) {
            out.putShort(addresses - Short.BYTES, InternetChecksum.of(0, out.array(), 0, header));
        }
        out.putShort((short) sourcePort)
                .putShort((short) PORT)
                .putShort((short) udpLength)
                .putShort((short) 0);
        out.put(VERSION).put((byte) (reply ? 1 : 0)).putLong(token).putLong(sequence);
        out.putLong(digests.ofSender()).putLong(digests.ofReceiver());
        // The addresses of the pseudo header directly precede the datagram, and the padding adds nothing.
        short checksum = InternetChecksum.of(UDP + udpLength, out.array(), addresses, out.position() - addresses);
        return out.putShort(header + UDP_HEADER - Short.BYTES, checksum == 0 ? -1 : checksum)
                .array();
    }

    /** Decodes an IP packet in network byte order; empty if it is no probe. */
    public static Optional<Probe> decode(ByteBuffer packet) {
        ByteBuffer in = packet.slice();
        boolean ipv6 = in.hasRemaining() && (in.get(0) & 0xf0) == 0x60;
        int header = IpVersion.of(ipv6).headerLength();
        if (in.remaining() < header + UDP_HEADER + BODY
                || (ipv6 ? in.get(6) != UDP : in.get(0) != IPV4_WITHOUT_OPTIONS || in.get(9) != UDP)
                || in.getShort(header + Short.BYTES) != PORT
                || in.get(header + UDP_HEADER) != VERSION) {
            return Optional.empty();
        }
        in.position(IpVersion.of(ipv6).sourceOffset());
        InetAddress source = address(in, ipv6);
        InetAddress destination = address(in, ipv6);
        in.position(header + UDP_HEADER + 1);
        return Optional.of(new Probe(
                source,
                destination,
                in.get() != 0,
                in.getLong(),
                in.getLong(),
                new Digests(in.getLong(), in.getLong())));
    }

    private static InetAddress address(ByteBuffer in, boolean ipv6) {
        return ipv6 ? InetSocketName.toAddress(in.getLong(), in.getLong()) : InetSocketName.toAddress(in.getInt());
    }
}
