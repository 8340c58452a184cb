package io.fastdp.diagnostics.host;

import io.fastdp.base.socket.SocketTable;
import io.fastdp.netlink.IpProtocols;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.List;

/**
 * A listening TCP socket or a UDP socket, as {@code /proc/net} lists it. Immutable.
 *
 * @param queued the connections that wait to be accepted, or the bytes that wait to be read
 * @param drops the datagrams that the kernel has dropped for it; 0 for TCP
 */
public record BoundSocket(InetAddress address, int port, boolean isConnected, long queued, long drops) {
    /** A container decides how many sockets it has. */
    public static final int MAX_PER_IP_VERSION = 1000;

    /** Reads the sockets of TCP or UDP in the calling thread's network namespace. */
    public static List<BoundSocket> read(int protocol) throws IOException {
        boolean isTcp = protocol == IpProtocols.TCP;
        return (isTcp ? SocketTable.TCP : SocketTable.UDP)
                .read(
                        SocketTable.CURRENT,
                        sockets -> sockets.limit(MAX_PER_IP_VERSION)
                                .takeWhile(socket -> !isTcp || socket.isListening())
                                .map(socket -> new BoundSocket(
                                        socket.local().getAddress(),
                                        socket.localPort(),
                                        socket.isConnected(),
                                        socket.queued(),
                                        isTcp ? 0 : socket.udpDrops())));
    }

    /** Whether packets to this address can reach the socket. The kernel does not tell whether one of IPv6 refuses IPv4. */
    public boolean covers(InetAddress destination) {
        return address.equals(destination)
                || (address.isAnyLocalAddress()
                        && (address instanceof Inet6Address || destination instanceof Inet4Address));
    }
}
