package io.fastdp.diagnostics.trace;

import io.fastdp.diagnostics.packetpath.SyntheticPacket;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.IpVersion;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Set;

/**
 * The connection that the user wants to trace: its addresses, protocol and port. Immutable.
 *
 * @param source the address of the endpoint that opens the connection
 * @param destination the address that the source connects to, which may be a service's
 * @param protocol the IP protocol number of TCP, UDP or ICMP; ICMP also stands for ICMPv6
 * @param port 0 for ICMP
 */
public record TracedConnection(InetAddress source, InetAddress destination, int protocol, int port) {
    /** Formats the port as {@code fastdp policy explain} expects it. */
    String portText() {
        return portText(port);
    }

    String portText(int other) {
        return protocol == IpProtocols.ICMP ? "icmp" : other + (protocol == IpProtocols.TCP ? "/tcp" : "/udp");
    }

    /** Describes the packet that opens the connection, as it is routed between these devices. */
    SyntheticPacket firstPacket(String in, String out, Set<InetAddress> localAddresses) {
        return new SyntheticPacket(source, destination, protocol, port, in, out, false, localAddresses);
    }

    /** Returns the connection after its destination has been translated. */
    TracedConnection to(InetSocketAddress backend) {
        return new TracedConnection(source, backend.getAddress(), protocol, backend.getPort());
    }

    IpVersion version() {
        return IpVersion.of(destination);
    }

    /** Returns whether every reachable destination replies. An application need not reply to UDP. */
    boolean expectsReply() {
        return protocol != IpProtocols.UDP;
    }
}
