package io.fastdp.sleeve.wire;

import io.fastdp.netlink.HeaderLengths;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A control frame between two sleeve peers: a heartbeat, an MTU probe or a fragmentation test. Its MAC addresses and
 * EtherType are zero, and its length determines its kind. Immutable.
 *
 * @param length octets of the frame
 * @param uid the connection's number in a heartbeat; 0 in the others
 */
public record SpecialFrame(int length, long uid) {
    /** Length of a heartbeat. */
    public static final int HEARTBEAT = HeaderLengths.ETHERNET_HEADER + Long.BYTES;

    /** Sent without DF, to test whether fragments arrive. */
    public static final SpecialFrame FRAGMENTATION_TEST = new SpecialFrame(60_001, 0);

    /** Sent with DF, so that our own stack refuses it and reports its limit. */
    public static final SpecialFrame MTU_TRIGGER = new SpecialFrame(60_000, 0);

    /** Creates a heartbeat, which verifies the path and carries the connection's uid. */
    public static SpecialFrame heartbeat(long connectionUid) {
        return new SpecialFrame(HEARTBEAT, connectionUid);
    }

    /** Creates a probe that tests whether an IP packet of this size passes. */
    public static SpecialFrame probe(int mtu) {
        return new SpecialFrame(mtu + HeaderLengths.ETHERNET_HEADER, 0);
    }

    /** Whether it goes on the channel with DF: all but the fragmentation test. */
    public boolean dontFragment() {
        return length != FRAGMENTATION_TEST.length;
    }

    /** Reads what {@link #isAt} found; empty if it is to be ignored: a fragmentation test that did not arrive as sent. */
    public static Optional<SpecialFrame> read(ByteBuffer buffer, int at, int length) {
        if (length == FRAGMENTATION_TEST.length && !isZero(buffer, at, length)) {
            return Optional.empty();
        }
        return Optional.of(
                new SpecialFrame(length, length == HEARTBEAT ? buffer.getLong(at + HeaderLengths.ETHERNET_HEADER) : 0));
    }

    /** Whether a frame begins with the fourteen zero octets of a special one. */
    public static boolean isAt(ByteBuffer buffer, int at, int length) {
        return length >= HeaderLengths.ETHERNET_HEADER && buffer.getLong(at) == 0 && buffer.getLong(at + 6) == 0;
    }

    private static boolean isZero(ByteBuffer buffer, int at, int length) {
        int words = at + (length & -Long.BYTES);
        for (int i = at; i < words; i += Long.BYTES) {
            if (buffer.getLong(i) != 0) {
                return false;
            }
        }
        for (int i = words; i < at + length; i++) {
            if (buffer.get(i) != 0) {
                return false;
            }
        }
        return true;
    }

    void writeTo(ByteBuffer buffer, int at) {
        int words = at + (length & -Long.BYTES);
        for (int i = at; i < words; i += Long.BYTES) {
            buffer.putLong(i, 0);
        }
        for (int i = words; i < at + length; i++) {
            buffer.put(i, (byte) 0);
        }
        if (length == HEARTBEAT) {
            buffer.putLong(at + HeaderLengths.ETHERNET_HEADER, uid);
        }
    }
}
