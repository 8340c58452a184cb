package io.fastdp.firewall.table;

/** The registry of the NFLOG groups and NFQUEUE numbers through which the agent's rules pass packets to user space. */
public enum PacketChannel {
    /** Weave Net's policy controller reads this group too, so only one of the two can log blocked connections. */
    BLOCKED_CONNECTIONS(Kind.NFLOG, 86),
    DNS_ANSWERS(Kind.NFLOG, 87),
    /** The packets that wait until the agent has read the DNS answers before them. */
    HELD_PACKETS(Kind.NFQUEUE, 87);

    private enum Kind {
        NFLOG,
        NFQUEUE
    }

    private final Kind kind;
    private final int number;

    PacketChannel(Kind kind, int number) {
        this.kind = kind;
        this.number = number;
    }

    public int number() {
        return number;
    }

    /** The name for the operator, such as {@code NFLOG group 86}. */
    @Override
    public String toString() {
        return (kind == Kind.NFLOG ? "NFLOG group " : "NFQUEUE ") + number;
    }
}
