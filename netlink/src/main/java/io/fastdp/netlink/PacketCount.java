package io.fastdp.netlink;

/** A number of packets, in which an offloaded TCP segment of up to 64 kB counts once, and their bytes from the IP header on. */
public record PacketCount(long packets, long bytes) {
    public static final PacketCount ZERO = new PacketCount(0, 0);

    public PacketCount plus(PacketCount other) {
        return new PacketCount(packets + other.packets, bytes + other.bytes);
    }

    /** The increase since an earlier reading of the same counter, which may have been reset in between. */
    public PacketCount since(PacketCount earlier) {
        return packets < earlier.packets || bytes < earlier.bytes
                ? this
                : new PacketCount(packets - earlier.packets, bytes - earlier.bytes);
    }
}
