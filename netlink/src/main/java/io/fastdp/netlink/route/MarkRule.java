package io.fastdp.netlink.route;

/**
 * A policy routing rule that looks up packets with a firewall mark in a table, as in {@code ip rule add fwmark}.
 * Immutable.
 *
 * @param priority rules are evaluated from the lowest priority number to the highest
 * @param mark the firewall mark to match after applying the mask
 * @param incoming the name of the incoming link to match; blank for any
 * @param protocol its origin ({@code RTPROT_*})
 */
public record MarkRule(int priority, boolean ipv6, int mark, int mask, String incoming, int table, int protocol) {}
