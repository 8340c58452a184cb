package io.fastdp.netlink.conntrack;

/**
 * An entry of the kernel's conntrack table. Immutable.
 *
 * @param id the kernel's id for the entry; it is not guaranteed to be unique, but usually differs even from that of a
 *     later connection between the same ports
 * @param zone connections in different zones are independent
 * @param original the tuple of packets from the client, before NAT
 * @param reply the tuple of replies as the server sends them; its source is the real destination of the connection
 * @param status the bits of {@code enum ip_conntrack_status}, some of which are constants of this class
 */
public record TrackedConnection(
        int id, int zone, ConnectionTuple original, ConnectionTuple reply, int status, int mark) {
    /** Packets were seen in both directions. */
    public static final int SEEN_REPLY = 2;

    /** The entry is not evicted when the table is full. */
    public static final int ASSURED = 4;

    /** The entry is in the table. The kernel puts it there when its first packet has passed all hooks. */
    public static final int CONFIRMED = 8;

    /** Its source is translated. */
    public static final int SOURCE_NAT = 16;

    /** Its destination is translated. */
    public static final int DESTINATION_NAT = 32;

    /** The kernel has decided whether to translate its source, and consults no further chain for that. */
    public static final int SOURCE_NAT_DONE = 128;

    /** Whether all these bits are set. */
    public boolean has(int bits) {
        return (status & bits) == bits;
    }
}
