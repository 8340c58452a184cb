package io.fastdp.mesh.connection;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.OptionalInt;

/**
 * A peer address that the operator configured, as opposed to one learnt by discovery, with its host name resolved.
 *
 * @param given the text from the operator
 * @param address the one of its addresses that is dialled
 * @param port present if one was given
 * @param addresses all addresses to which it resolved
 */
public record DirectPeer(String given, InetAddress address, OptionalInt port, List<InetAddress> addresses) {
    public DirectPeer {
        addresses = List.copyOf(addresses);
    }

    InetSocketAddress socketAddress(int defaultPort) {
        return new InetSocketAddress(address, port.orElse(defaultPort));
    }
}
