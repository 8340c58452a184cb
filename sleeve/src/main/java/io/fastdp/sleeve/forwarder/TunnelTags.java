package io.fastdp.sleeve.forwarder;

import static io.fastdp.netlink.HeaderLengths.ETHERNET_HEADER;

import java.nio.ByteBuffer;

/**
 * Reads and removes the two VLAN tags that identify the source and destination peer of a relayed frame. A frame gets
 * these tags if it arrives over VXLAN and must continue over sleeve, the user-space UDP overlay.
 *
 * <p>The VXLAN tunnel id holds a 12-bit number, the short id, for each of the two peers. The Open vSwitch datapath
 * passes the frame to sleeve through a veth pair, which loses the tunnel id. So the datapath first copies the short ids
 * into VLAN ids, which also have 12 bits. The outer tag identifies the source.
 *
 * <p>The tags are IEEE 802.1ad service tags. If a container sends such tags itself, the datapath adds this node's tags
 * in front of them. So a container cannot make its frame look like one from another peer.
 *
 * <p>The tags do not make the kernel split the TCP segments that it has coalesced, because a veth pair accepts
 * coalesced frames with any tags ({@code passthru_features_check}).
 */
public final class TunnelTags {
    /** The size of both tags. */
    public static final int BYTES = 8;

    /** IEEE 802.1ad. */
    public static final int SERVICE = 0x88a8;

    private static final int NUMBER = 0x0fff;
    private static final int ADDRESSES = 12;

    private TunnelTags() {}

    /** Whether a frame, in network byte order, has the tags. */
    public static boolean areIn(ByteBuffer bytes, int offset, int length) {
        return length >= ETHERNET_HEADER + BYTES && bytes.getShort(offset + ADDRESSES) == (short) SERVICE;
    }

    /** The short id of the peer where a tagged frame entered the overlay. */
    public static int source(ByteBuffer bytes, int offset) {
        return bytes.getShort(offset + ADDRESSES + Short.BYTES) & NUMBER;
    }

    /** The short id of the peer that a tagged frame is for. */
    public static int destination(ByteBuffer bytes, int offset) {
        return bytes.getShort(offset + ADDRESSES + BYTES - Short.BYTES) & NUMBER;
    }

    /** Removes the tags; the frame then begins {@link #BYTES} later. */
    public static void remove(ByteBuffer bytes, int offset) {
        long first = bytes.getLong(offset);
        int last = bytes.getInt(offset + Long.BYTES);
        bytes.putLong(offset + BYTES, first).putInt(offset + BYTES + Long.BYTES, last);
    }
}
