package io.fastdp.sleeve.wire;

import static io.fastdp.netlink.HeaderLengths.ETHERNET_HEADER;
import static io.fastdp.netlink.HeaderLengths.IPV4_HEADER;
import static io.fastdp.netlink.HeaderLengths.UDP_HEADER;

import io.fastdp.mesh.peer.PeerName;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Defines the layout of a sleeve packet: the sizes of its headers, in octets. */
public final class PacketFormat {
    /** The sending peer's name, which begins every packet. */
    public static final int NAME = PeerName.LENGTH;

    /** Between the name and the frames of an encrypted packet: channel and sequence number, authenticator. */
    public static final int SEAL = 8 + 16;

    /** Source, destination and length before each frame. */
    public static final int FRAME_HEADER = 2 * NAME + 2;

    /** The largest UDP payload over IPv4. */
    public static final int LARGEST_PAYLOAD = 65_507;

    /** The maximum number of frames in one packet. */
    public static final int MOST_FRAMES = 100;

    /** IPv4 header without options, and UDP header. */
    public static final int IP_AND_UDP = IPV4_HEADER + UDP_HEADER;

    /** How much longer the IPv6 header is than the IPv4 header. */
    public static final int MORE_BY_IPV6 = 20;

    private PacketFormat() {}

    /** The overhead around the inner IP packet on the underlay, including the IPv4 header: 62, sealed 86. */
    public static int overhead(boolean sealed) {
        return IP_AND_UDP + headerLength(sealed) + FRAME_HEADER + ETHERNET_HEADER;
    }

    /** The length of everything before the first frame. */
    public static int headerLength(boolean sealed) {
        return sealed ? NAME + SEAL : NAME;
    }

    /** The name of the peer that sent a datagram; −1 if the datagram is too short. */
    public static long sender(ByteBuffer packet, int start, int end) {
        return end - start < NAME ? -1 : name(packet, start);
    }

    /** A name is the big-endian number of its six octets. */
    static long name(ByteBuffer buffer, int at) {
        return (long) (buffer.getShort(at) & 0xffff) << Integer.SIZE | (buffer.getInt(at + Short.BYTES) & 0xffff_ffffL);
    }

    static void putName(ByteBuffer buffer, int at, long name) {
        buffer.putShort(at, (short) (name >>> Integer.SIZE)).putInt(at + Short.BYTES, (int) name);
    }

    static void requireNetworkOrder(ByteBuffer buffer) {
        if (buffer.order() != ByteOrder.BIG_ENDIAN) {
            throw new IllegalArgumentException("packets are read and written in buffers of big-endian order only");
        }
    }
}
