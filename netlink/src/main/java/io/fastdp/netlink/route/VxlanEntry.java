package io.fastdp.netlink.route;

import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.VxlanDevice.Remote;

/**
 * A forwarding entry of a VXLAN device. The device sends frames for this MAC address to this remote, instead of to its
 * default remotes. Immutable.
 */
public record VxlanEntry(LinkIndex device, MacAddress mac, Remote remote) {}
