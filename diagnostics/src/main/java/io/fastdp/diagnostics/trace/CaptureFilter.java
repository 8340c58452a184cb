package io.fastdp.diagnostics.trace;

import static io.fastdp.diagnostics.trace.SocketFilterBuilder.and;
import static io.fastdp.diagnostics.trace.SocketFilterBuilder.is;

import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.packet.SocketFilter;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Builds the socket filter that selects a pod's packets for {@code fastdp capture}. The filter matches a packet that is
 * not encapsulated, is inside VXLAN, or is the first frame in an unencrypted packet of sleeve (the user-space overlay).
 * It also matches ARP and neighbour discovery for the pod's addresses. Immutable.
 *
 * @param own the pod's addresses
 * @param other the address of the other endpoint; empty for all
 * @param protocol the IP protocol number; 0 for all
 * @param port the source or destination port; 0 for all
 */
record CaptureFilter(List<InetAddress> own, Optional<InetAddress> other, int protocol, int port) {
    private static final int ARP_OVER_ETHERNET = 0x0001_0800;
    private static final int ARP_SENDER = 14;
    private static final int ARP_TARGET = 24;
    /** The offset of the target address in a neighbour solicitation or advertisement. */
    private static final int NEIGHBOUR = 8;

    /**
     * Builds the filter for only these outer IP headers, because the kernel limits a filter's size.
     *
     * @param underlay the headers of packets between nodes; the kernel limits the size of a filter
     */
    SocketFilter program(Collection<IpVersion> underlay) {
        SocketFilterBuilder program = new SocketFilterBuilder();
        for (InetAddress address : own) {
            IpVersion version = IpVersion.of(address);
            for (int ip : SocketFilterBuilder.innerOffsets(underlay)) {
                resolution(program, ip, version, address);
                // Routers and firewalls send ICMP errors about the pod's packets.
                program.any(and(
                        is(ip + version.destinationOffset(), address),
                        SocketFilterBuilder.octet(ip + version.protocolOffset(), version.icmp())));
                for (boolean sends : new boolean[] {true, false}) {
                    List<SocketFilterBuilder.Condition> ends =
                            is(ip + (sends ? version.sourceOffset() : version.destinationOffset()), address);
                    other.ifPresent(end ->
                            ends.addAll(is(ip + (sends ? version.destinationOffset() : version.sourceOffset()), end)));
                    connections(program, ip, version, ends);
                }
            }
        }
        return program.build();
    }

    /** Adds the conditions for ARP or neighbour discovery of the address. */
    private static void resolution(SocketFilterBuilder program, int ip, IpVersion version, InetAddress address) {
        if (version.equals(IpVersion.IPV6)) {
            program.any(and(
                    is(ip + version.headerLength() + NEIGHBOUR, address),
                    SocketFilterBuilder.octet(ip + version.protocolOffset(), version.icmp())));
            return;
        }
        for (int field : new int[] {ARP_SENDER, ARP_TARGET}) {
            program.any(and(is(ip + field, address), SocketFilterBuilder.word(ip, ARP_OVER_ETHERNET)));
        }
    }

    private void connections(
            SocketFilterBuilder program, int ip, IpVersion version, List<SocketFilterBuilder.Condition> ends) {
        if (protocol != 0) {
            ends.add(SocketFilterBuilder.octet(ip + version.protocolOffset(), protocol));
        }
        if (port == 0) {
            program.any(ends);
            return;
        }
        for (int field : new int[] {version.headerLength(), version.headerLength() + Short.BYTES}) {
            program.any(and(ends, SocketFilterBuilder.half(ip + field, port)));
        }
    }
}
