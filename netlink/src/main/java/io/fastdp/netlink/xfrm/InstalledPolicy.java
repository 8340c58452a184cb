package io.fastdp.netlink.xfrm;

import io.fastdp.netlink.IpProtocols;
import java.net.InetAddress;
import java.util.List;

/**
 * An IPsec policy of any kind and of any program, as the kernel lists it. Immutable.
 *
 * @param priority of the policies that match a packet, the one with the lowest number applies
 * @param allowsCleartext whether matching packets pass as they are, instead of being transformed or dropped
 * @param conditional whether it also depends on the packet's mark, interface or security context
 * @param reqIds the request ids of its templates
 */
public record InstalledPolicy(
        Direction direction,
        Selector selector,
        long priority,
        boolean allowsCleartext,
        boolean conditional,
        List<Integer> reqIds) {

    /** Copies the request ids. */
    public InstalledPolicy {
        reqIds = List.copyOf(reqIds);
    }

    /** The ports that equal a value in the bits of a mask. The mask 0 selects all ports. */
    public record Ports(int value, int mask) {
        /** Whether a port is selected. */
        public boolean contains(int port) {
            return ((port ^ value) & mask) == 0;
        }
    }

    /**
     * The packets to which a policy applies.
     *
     * @param protocol the IANA protocol number, or 0 for all protocols
     */
    public record Selector(
            Network source, Network destination, int protocol, Ports sourcePorts, Ports destinationPorts) {
        /** Whether it selects the UDP packets from a port of one host to the same port of another. */
        public boolean matchesUdp(InetAddress from, InetAddress to, int port) {
            return (protocol == 0 || protocol == IpProtocols.UDP)
                    && sourcePorts.contains(port)
                    && destinationPorts.contains(port)
                    && source.contains(from)
                    && destination.contains(to);
        }
    }
}
