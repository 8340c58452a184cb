package io.fastdp.netlink.route;

/**
 * A VXLAN device that takes the VNI and the remote address from each packet's metadata
 * ({@code IFLA_VXLAN_COLLECT_METADATA}), which iproute2 calls {@code external}. Immutable.
 *
 * @param udpPort the UDP port on which the device listens while it is up
 */
public record ExternalVxlanDevice(Link link, int udpPort) {}
