package io.fastdp.base.collect;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;

/** A number of 128 bits. An IP address becomes its IPv6 or IPv4-mapped form, without a scope. */
record PackedKey(long high, long low) {
    private static final long IPV4_MAPPED = 0xffffL << Integer.SIZE;

    static PackedKey of(InetAddress address) {
        ByteBuffer octets = ByteBuffer.wrap(address.getAddress());
        return octets.remaining() == Integer.BYTES
                ? new PackedKey(0, IPV4_MAPPED | Integer.toUnsignedLong(octets.getInt()))
                : new PackedKey(octets.getLong(), octets.getLong());
    }

    /** Java turns an IPv4-mapped address back into an IPv4 address. */
    InetAddress toAddress() {
        try {
            return InetAddress.getByAddress(ByteBuffer.allocate(2 * Long.BYTES)
                    .putLong(high)
                    .putLong(low)
                    .array());
        } catch (UnknownHostException e) {
            throw new AssertionError("16 octets are an address", e);
        }
    }
}
