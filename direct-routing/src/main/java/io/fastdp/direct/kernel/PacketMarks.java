package io.fastdp.direct.kernel;

/**
 * The two bits of the packet mark with which the nftables rules of direct routing select its routing tables. They avoid
 * the bits that kube-proxy, the standard CNI plugins, WireGuard and Tailscale use.
 */
public final class PacketMarks {
    /** Both bits. */
    public static final int MASK = 0x03000000;

    /** The packet is to be sent directly. This bit is also set in {@link #RECEIVED}. */
    public static final int SEND = 0x01000000;

    /** A local container has sent the packet to the host, which may translate its destination to a container. */
    public static final int TO_HOST = 0x02000000;

    /** The packet has arrived directly from an agreed peer. */
    public static final int RECEIVED = 0x03000000;

    private PacketMarks() {}
}
