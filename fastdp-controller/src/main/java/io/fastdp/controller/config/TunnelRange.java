package io.fastdp.controller.config;

import io.fastdp.netlink.route.IpPrefix;
import java.util.Optional;

/**
 * The nodes' addresses inside the tunnels of NAT traversal. Immutable.
 *
 * @param range empty if there are no such tunnels
 */
public record TunnelRange(Optional<IpPrefix> range) {}
