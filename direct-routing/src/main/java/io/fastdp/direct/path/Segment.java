package io.fastdp.direct.path;

import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.LinkIndex;

/**
 * This host's interface on an Ethernet segment that it shares with a peer. Immutable.
 *
 * @param forwardsIpv4 whether the host forwards IPv4 between the interface and the containers' bridge
 * @param forwardsIpv6 the same for IPv6
 */
public record Segment(LinkIndex link, String name, MacAddress mac, boolean forwardsIpv4, boolean forwardsIpv6) {
    boolean forwards(boolean ipv6) {
        return ipv6 ? forwardsIpv6 : forwardsIpv4;
    }
}
