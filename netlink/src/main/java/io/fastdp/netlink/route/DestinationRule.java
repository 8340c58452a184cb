package io.fastdp.netlink.route;

/**
 * A policy routing rule that looks up this host's own packets to a network in a table, as in {@code ip rule add iif lo
 * to}. Forwarded packets do not match it. Immutable.
 *
 * @param priority rules are evaluated from the lowest priority number to the highest
 */
public record DestinationRule(int priority, IpPrefix to, int table) {}
