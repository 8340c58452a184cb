package io.fastdp.odp;

import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.MalformedMessageException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.UUID;

/**
 * A unique flow identifier (UFID) of Open vSwitch: 16 bytes chosen by the program that installs the flow. If a flow has
 * a UFID, the kernel identifies it by that alone. The bytes are read as four 32-bit words in host byte order, so that a
 * UFID prints as it does in {@code ovs-dpctl}. Immutable.
 */
public record Ufid(long high, long low) implements Comparable<Ufid> {
    /** Length on the wire. */
    public static final int BYTES = 16;

    /** Reads 16 bytes. */
    static Ufid read(ByteBuffer bytes) {
        if (bytes.remaining() != BYTES) {
            throw new MalformedMessageException(
                    0, "OVS_FLOW_ATTR_UFID", bytes.remaining() + " bytes instead of " + BYTES);
        }
        ByteBuffer from = bytes.duplicate().order(ByteOrder.nativeOrder());
        return new Ufid(twoWords(from), twoWords(from));
    }

    private static long twoWords(ByteBuffer from) {
        return (Integer.toUnsignedLong(from.getInt()) << 32) | Integer.toUnsignedLong(from.getInt());
    }

    /** Puts 16 bytes. */
    void putPayload(AttributeWriter writer) {
        writer.putU32((int) (high >>> 32))
                .putU32((int) high)
                .putU32((int) (low >>> 32))
                .putU32((int) low);
    }

    @Override
    public int compareTo(Ufid other) {
        int order = Long.compareUnsigned(high, other.high);
        return order != 0 ? order : Long.compareUnsigned(low, other.low);
    }

    @Override
    public String toString() {
        return new UUID(high, low).toString();
    }
}
