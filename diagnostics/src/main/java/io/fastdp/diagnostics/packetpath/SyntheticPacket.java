package io.fastdp.diagnostics.packetpath;

import com.google.common.collect.Sets;
import io.fastdp.netlink.IpVersion;
import java.net.InetAddress;
import java.util.Set;

/**
 * Describes a packet against which firewall rules are evaluated, without sending it. It is the first packet of a
 * connection, or the first reply. Immutable.
 *
 * @param port the destination port, or the source port of a reply; 0 for ICMP, {@link #ANY_PORT} if it is unknown
 * @param in the input device; blank if this host sends the packet
 * @param out the output device; blank before the routing decision
 * @param bridged whether the packet is bridged rather than routed
 * @param localAddresses the addresses of this host
 * @param isReply whether it is the first reply rather than the packet that opens the connection
 * @param isTranslated whether this host has replaced the destination, as for a Service or a published port
 */
public record SyntheticPacket(
        InetAddress source,
        InetAddress destination,
        int protocol,
        int port,
        String in,
        String out,
        boolean bridged,
        Set<InetAddress> localAddresses,
        boolean isReply,
        boolean isTranslated) {
    /** Stands for a port that is unknown. */
    public static final int ANY_PORT = -1;

    /** Describes the packet that opens a connection. */
    public SyntheticPacket(
            InetAddress source,
            InetAddress destination,
            int protocol,
            int port,
            String in,
            String out,
            boolean bridged,
            Set<InetAddress> localAddresses) {
        this(source, destination, protocol, port, in, out, bridged, localAddresses, false, false);
    }

    /** For a reply, returns the packet that has opened its connection. */
    SyntheticPacket request() {
        return new SyntheticPacket(destination, source, protocol, port, out, in, bridged, localAddresses);
    }

    /** Returns this packet with an address of this host as its destination. */
    SyntheticPacket toHost(InetAddress host) {
        Set<InetAddress> local = Sets.union(localAddresses, Set.of(host));
        return new SyntheticPacket(source, host, protocol, port, in, out, bridged, local, isReply, isTranslated);
    }

    IpVersion version() {
        return IpVersion.of(destination);
    }
}
