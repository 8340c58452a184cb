package io.fastdp.policy;

import java.net.InetAddress;

/**
 * The addresses, protocol and destination port of a connection, as network policies evaluate it. Immutable.
 *
 * @param destination the address after DNAT, that is, the pod behind a Service
 * @param protocol the IANA protocol number
 * @param port the destination port; 0 for protocols without ports
 */
public record AttemptedConnection(InetAddress source, InetAddress destination, int protocol, int port) {}
