package io.fastdp.direct.path;

import io.fastdp.netlink.MacAddress;
import java.net.InetAddress;

/**
 * The peer's end of a path that both agents have offered. The kernel accepts packets on such a path,
 * whether or not this node sends on it. Immutable.
 *
 * @param mac the MAC address of the peer's interface on the segment
 * @param probeAddress the peer's address for probes, in the IP version of the path
 */
public record Agreement(Segment segment, MacAddress mac, InetAddress probeAddress) {}
