package io.fastdp.policy.blocked;

/**
 * A protocol and destination port, as the key under which metrics count the connections that network policies blocked.
 * Immutable.
 *
 * @param protocol such as {@code TCP}
 * @param port the port number; 0 if the protocol has no ports. The number of counters is limited, and further ports are
 *     also counted under 0
 */
public record BlockedPort(String protocol, int port) {}
