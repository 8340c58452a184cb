package io.fastdp.netlink.nft;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * A value that an nftables rule compares with a {@link PacketField}, or the key of a set element. Immutable; ordered as
 * in the kernel, by unsigned octets from the first on.
 */
public final class FieldValue implements Comparable<FieldValue> {
    private static final int IFNAMSIZ = 16; // linux/if.h

    /** No interface has an index with this bit, and the program {@code nft} accepts no higher one. */
    static final int LINK_BIT = 1 << 30;

    private final byte[] octets;

    private FieldValue(byte[] octets) {
        this.octets = octets;
    }

    /** Wraps raw octets. */
    public static FieldValue of(byte... octets) {
        return new FieldValue(octets.clone());
    }

    /** An IPv4 or IPv6 address. */
    public static FieldValue address(InetAddress address) {
        return new FieldValue(address.getAddress());
    }

    public static FieldValue mac(MacAddress address) {
        ByteBuffer octets = ByteBuffer.allocate(MacAddress.BYTES);
        address.writeTo(octets);
        return new FieldValue(octets.array());
    }

    /** One octet: a protocol, a version, a packet type, a direction. */
    public static FieldValue u8(int value) {
        return new FieldValue(new byte[] {(byte) value});
    }

    /** Two octets in network order: a port, an EtherType. */
    public static FieldValue be16(int value) {
        return new FieldValue(new byte[] {(byte) (value >>> 8), (byte) value});
    }

    /** Four octets in the order of this host: a mark, an interface's index, bits of a connection. */
    public static FieldValue u32(int value) {
        return new FieldValue(ByteBuffer.allocate(Integer.BYTES)
                .order(ByteOrder.nativeOrder())
                .putInt(value)
                .array());
    }

    /** An interface, as in {@link PacketField#INCOMING_LINK}. Its type is {@link FieldType#INTERFACE_INDEX}. */
    public static FieldValue link(LinkIndex link) {
        return u32(link.value() | LINK_BIT);
    }

    /** The interface with which this value begins, as a {@link #link} or as a plain index. */
    public LinkIndex firstLink() {
        return new LinkIndex(
                ByteBuffer.wrap(octets).order(ByteOrder.nativeOrder()).getInt() & ~LINK_BIT);
    }

    /** The name of an interface. */
    public static FieldValue name(String device) {
        return new FieldValue(Arrays.copyOf(device.getBytes(UTF_8), IFNAMSIZ));
    }

    /** A key of several fields. */
    public static FieldValue joined(FieldValue... fields) {
        int length = 0;
        for (FieldValue field : fields) {
            length += padded(field.octets.length);
        }
        ByteBuffer all = ByteBuffer.allocate(length);
        for (FieldValue field : fields) {
            all.put(field.octets).position(padded(all.position()));
        }
        return new FieldValue(all.array());
    }

    /** Concatenates two values without padding. */
    public static FieldValue adjacent(FieldValue one, FieldValue other) {
        byte[] both = Arrays.copyOf(one.octets, one.octets.length + other.octets.length);
        System.arraycopy(other.octets, 0, both, one.octets.length, other.octets.length);
        return new FieldValue(both);
    }

    /** Each field of a key begins in a register of its own, of four octets. */
    static int padded(int length) {
        return (length + 3) & ~3;
    }

    /** A copy. */
    public byte[] octets() {
        return octets.clone();
    }

    /** In octets. */
    public int length() {
        return octets.length;
    }

    /** Whether this is the highest value of its length. */
    boolean isLast() {
        for (byte octet : octets) {
            if (octet != -1) {
                return false;
            }
        }
        return true;
    }

    /** The next higher value; wraps around to the lowest. */
    public FieldValue next() {
        byte[] next = octets.clone();
        int at = next.length - 1;
        while (at >= 0 && ++next[at] == 0) {
            at--;
        }
        return new FieldValue(next);
    }

    /** The next lower value; wraps around to the highest. */
    public FieldValue previous() {
        byte[] previous = octets.clone();
        int at = previous.length - 1;
        while (at >= 0 && previous[at]-- == 0) {
            at--;
        }
        return new FieldValue(previous);
    }

    /** The highest value of this length. */
    FieldValue last() {
        byte[] last = new byte[octets.length];
        Arrays.fill(last, (byte) -1);
        return new FieldValue(last);
    }

    @Override
    public int compareTo(FieldValue other) {
        return Arrays.compareUnsigned(octets, other.octets);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof FieldValue value && Arrays.equals(octets, value.octets);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(octets);
    }

    /** Formats the value in hex. */
    @Override
    public String toString() {
        return HexFormat.of().formatHex(octets);
    }

    /** The version of a value that is an IP address. */
    public IpVersion ipVersion() {
        return IpVersion.of(length() != IpVersion.IPV4.addressLength());
    }
}
