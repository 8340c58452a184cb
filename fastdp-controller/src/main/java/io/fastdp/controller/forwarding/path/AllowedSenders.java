package io.fastdp.controller.forwarding.path;

import com.google.common.collect.ImmutableSet;
import java.net.InetAddress;

/**
 * The only hosts that may send VXLAN packets to a node with VXLAN devices. Immutable.
 *
 * @param udpPorts the ports on which the devices receive
 * @param addresses the underlay addresses of the node's neighbours, of both IP versions
 */
public record AllowedSenders(ImmutableSet<Integer> udpPorts, ImmutableSet<InetAddress> addresses) {}
