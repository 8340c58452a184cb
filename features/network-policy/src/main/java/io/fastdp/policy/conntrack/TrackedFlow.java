package io.fastdp.policy.conntrack;

import io.fastdp.policy.AttemptedConnection;
import java.net.InetAddress;
import java.util.Optional;

/**
 * The addresses, protocol and destination port of a connection in the kernel's conntrack table, for checking it against
 * network policies. The source port is left out, so that conntrack entries that differ only in it can be grouped.
 * Immutable.
 *
 * @param flow the connection as the network policies on this node see it
 * @param translated the source address after SNAT on this node, which other nodes see; empty without SNAT
 */
public record TrackedFlow(AttemptedConnection flow, Optional<InetAddress> translated) {}
