package io.fastdp.direct.path;

import com.google.common.collect.ImmutableMap;
import io.fastdp.netlink.MacAddress;
import java.net.InetAddress;
import java.util.Map;

/**
 * The containers between which packets travel directly. Each inner map gives the MAC address of a container's IP
 * address, and is the same object in consecutive plans while it does not change. Immutable.
 *
 * @param locals the containers on this node, to which direct packets are delivered
 * @param sources the containers from which direct packets are accepted, by the MAC address of their node
 * @param senders the containers on this node whose packets are sent directly
 * @param receivers the containers to which they are sent, by the paths in use
 */
public record AddressPlan(
        ImmutableMap<InetAddress, MacAddress> locals,
        Map<MacAddress, ImmutableMap<InetAddress, MacAddress>> sources,
        ImmutableMap<InetAddress, MacAddress> senders,
        Map<PathId, ImmutableMap<InetAddress, MacAddress>> receivers) {
    public static final AddressPlan EMPTY = new AddressPlan(ImmutableMap.of(), Map.of(), ImmutableMap.of(), Map.of());

    public AddressPlan {
        sources = Map.copyOf(sources);
        receivers = Map.copyOf(receivers);
    }
}
