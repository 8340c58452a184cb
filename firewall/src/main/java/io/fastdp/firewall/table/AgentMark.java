package io.fastdp.firewall.table;

/** The registry of the packet marks and connection marks that an agent uses. */
public enum AgentMark {
    /** The packet has waited for the agent to read a DNS answer (ADR 68). */
    HELD(Kind.PACKET_BITS, 0x0200_0000),
    /** The eBPF cache may learn from the packet. {@code cache.h} repeats this bit and the next. */
    CACHE_ESTABLISHED(Kind.PACKET_BITS, 0x0400_0000),
    /** The packet's connection has a translated destination. */
    CACHE_TRANSLATED(Kind.PACKET_BITS, 0x0800_0000),
    /** The result of an evaluation of cluster policies (ADR 67). */
    TIER_RESULT(Kind.PACKET_BITS, 0x3000_0000),
    /** During such an evaluation, the peer is in the pod network, but is neither a known pod nor a bridge. */
    UNKNOWN_PEER(Kind.PACKET_BITS, 0x4000_0000),

    /**
     * The eBPF cache extends the timeout of this conntrack entry. The bit is not that of {@link #CACHE_ESTABLISHED}, because
     * a host's rule may copy the connection mark to the packet.
     */
    CACHED_CONNECTION(Kind.CONNECTION_BITS, 0x0800_0000),

    /**
     * The packet is on a secondary network's bridge. The value has none of the bits on which kube-proxy, Calico, Cilium, AWS
     * or portmap act.
     */
    SECONDARY(Kind.PACKET_VALUE, 0x105d),
    /** The packet is a copy from which {@code resets.h} makes a notice. Its lowest 9 bits vary, and netfilter never sees it. */
    RESET_COPY(Kind.PACKET_VALUE, 0xfa57_d000),
    /** The packet is a copy that {@code closes.h} shows to conntrack. The original briefly has the next value. */
    CLOSING_COPY(Kind.PACKET_VALUE, 0xfa57_d200);

    enum Kind {
        /** Bits of the packet mark, whose other bits stay. */
        PACKET_BITS,
        CONNECTION_BITS,
        /** A value that replaces the whole packet mark. */
        PACKET_VALUE
    }

    private final Kind kind;
    private final int bits;

    AgentMark(Kind kind, int bits) {
        this.kind = kind;
        this.bits = bits;
    }

    Kind kind() {
        return kind;
    }

    public int bits() {
        return bits;
    }
}
