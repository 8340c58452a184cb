package io.fastdp.direct.path;

import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.packet.InetSocketName;
import java.net.Inet4Address;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The message with which an agent offers direct routing to a peer. Two agents start probing once each has the other's
 * offer. Immutable.
 *
 * @param token a random number that probes and replies to the offering agent must contain
 * @param mac the MAC address of the offering node's interface on the shared segment
 * @param probeAddress the container address that the offering node uses for probes
 * @param hasIpv4 whether the node's containers have IPv4 addresses
 * @param hasIpv6 the same for IPv6
 * @param wantsReply whether the peer must answer with its own offer
 */
public record Offer(
        long token, MacAddress mac, Inet4Address probeAddress, boolean hasIpv4, boolean hasIpv6, boolean wantsReply) {
    private static final byte VERSION = 2;

    private static final int WANTS_REPLY = 1;
    private static final int NO_IPV4 = 2;
    private static final int NO_IPV6 = 4;

    /** Without this flag, the path could not be checked for a stateful filter, so the offer is ignored. */
    private static final int ANSWERS_TCP = 8;

    private static final int BYTES = 2 + Long.BYTES + MacAddress.BYTES + Integer.BYTES;

    public byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(BYTES)
                .put(VERSION)
                .put((byte) ((wantsReply ? WANTS_REPLY : 0)
                        | (hasIpv4 ? 0 : NO_IPV4)
                        | (hasIpv6 ? 0 : NO_IPV6)
                        | ANSWERS_TCP))
                .putLong(token);
        mac.writeTo(out);
        return out.put(probeAddress.getAddress()).array();
    }

    /** Returns empty for another version or a malformed message. Later releases may append fields. */
    public static Optional<Offer> decode(byte[] payload) {
        if (payload.length < BYTES || payload[0] != VERSION || (payload[1] & ANSWERS_TCP) == 0) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(payload).position(2);
        Offer offer = new Offer(
                in.getLong(),
                MacAddress.read(in),
                InetSocketName.toAddress(in.getInt()),
                (payload[1] & NO_IPV4) == 0,
                (payload[1] & NO_IPV6) == 0,
                (payload[1] & WANTS_REPLY) != 0);
        return offer.mac.isGroup() || offer.mac.isZero() ? Optional.empty() : Optional.of(offer);
    }

    Offer wantingReply(boolean wanted) {
        return new Offer(token, mac, probeAddress, hasIpv4, hasIpv6, wanted);
    }

    boolean has(boolean ipv6) {
        return ipv6 ? hasIpv6 : hasIpv4;
    }
}
