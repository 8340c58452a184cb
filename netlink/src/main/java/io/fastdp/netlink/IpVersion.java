package io.fastdp.netlink;

import java.net.Inet6Address;
import java.net.InetAddress;

/** IPv4 or IPv6, with the layout of its header (RFC 791, RFC 8200). Lengths and offsets are in bytes. */
public enum IpVersion {
    IPV4,
    IPV6;

    public static IpVersion of(InetAddress address) {
        return of(address instanceof Inet6Address);
    }

    public static IpVersion of(boolean ipv6) {
        return ipv6 ? IPV6 : IPV4;
    }

    public int number() {
        return this == IPV4 ? 4 : 6;
    }

    public int etherType() {
        return this == IPV4 ? EtherTypes.IPV4 : EtherTypes.IPV6;
    }

    public int addressLength() {
        return this == IPV4 ? 4 : 16;
    }

    /** The length without options or extension headers. */
    public int headerLength() {
        return this == IPV4 ? HeaderLengths.IPV4_HEADER : HeaderLengths.IPV6_HEADER;
    }

    public int sourceOffset() {
        return this == IPV4 ? 12 : 8;
    }

    public int destinationOffset() {
        return sourceOffset() + addressLength();
    }

    public int protocolOffset() {
        return this == IPV4 ? 9 : 6;
    }

    public int ttlOffset() {
        return this == IPV4 ? 8 : 7;
    }

    /** The protocol number of ICMP or ICMPv6. */
    public int icmp() {
        return this == IPV4 ? IpProtocols.ICMP : IpProtocols.ICMPV6;
    }

    /** The {@link Sysctl} that passes bridged packets of this version to the host's firewall. */
    public String bridgeNetfilterSysctl() {
        return this == IPV4 ? "bridge/bridge-nf-call-iptables" : "bridge/bridge-nf-call-ip6tables";
    }
}
