package io.fastdp.controller.forwarding.path;

import static io.fastdp.netlink.HeaderLengths.ETHERNET_HEADER;

import java.nio.ByteBuffer;

/**
 * Encodes and validates the heartbeat frame of the fast datapath. Both MAC addresses and the EtherType are zero; the
 * connection's UID and the frame's length follow. The frame is padded to the MTU, so it
 * also verifies the path MTU.
 */
public final class HeartbeatFrame {
    private static final int SHORTEST = ETHERNET_HEADER + 8 + 2;

    private HeartbeatFrame() {}

    /**
     * Encodes a heartbeat.
     *
     * @param connectionUid number of the connection, the same at both ends
     * @param mtu MTU of the sender's datapath device in octets
     */
    public static byte[] encode(long connectionUid, int mtu) {
        int length = Math.max(mtu + ETHERNET_HEADER, SHORTEST);
        return ByteBuffer.allocate(length)
                .putLong(ETHERNET_HEADER, connectionUid)
                .putShort(ETHERNET_HEADER + 8, (short) length)
                .array();
    }

    /** The connection that a received frame names; 0 if the frame is too short. */
    public static long connectionUid(ByteBuffer frame) {
        return frame.limit() < SHORTEST ? 0 : frame.getLong(ETHERNET_HEADER);
    }

    /** Whether a received frame is a complete heartbeat of this connection. */
    public static boolean isValid(ByteBuffer frame, long connectionUid) {
        return frame.limit() >= SHORTEST
                && frame.getShort(ETHERNET_HEADER - 2) == 0
                && frame.getLong(ETHERNET_HEADER) == connectionUid
                && Short.toUnsignedInt(frame.getShort(ETHERNET_HEADER + 8)) == frame.limit();
    }
}
