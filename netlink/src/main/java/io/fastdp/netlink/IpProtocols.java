package io.fastdp.netlink;

/** Values of the protocol field of IPv4, and of the next header field of IPv6 ({@code IPPROTO_} of linux/in.h). */
public final class IpProtocols {
    public static final int HOP_BY_HOP = 0;
    public static final int ICMP = 1;
    public static final int IGMP = 2;
    public static final int TCP = 6;
    public static final int UDP = 17;
    public static final int ESP = 50;
    public static final int ICMPV6 = 58;
    public static final int SCTP = 132;

    private IpProtocols() {}
}
