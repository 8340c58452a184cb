package io.fastdp.firewall.backend;

import io.fastdp.netlink.route.IpPrefix;

/**
 * A match condition of a firewall rule, independent of the backend. The component {@code is} is false if the condition
 * is negated. Immutable.
 */
public sealed interface FilterMatch {
    /** Protocols with ports. */
    enum Protocol {
        TCP,
        UDP
    }

    /** The conntrack state of the packet's connection. */
    enum ConnectionState {
        NEW,
        /** Established, or related to an established connection. */
        ESTABLISHED,
        /** The connection's destination is translated. */
        DNAT
    }

    static FilterMatch in(String device) {
        return new Device(true, device, true);
    }

    static FilterMatch out(String device) {
        return new Device(false, device, true);
    }

    static FilterMatch notOut(String device) {
        return new Device(false, device, false);
    }

    static FilterMatch from(IpPrefix network) {
        return new Network(true, network, true);
    }

    static FilterMatch notFrom(IpPrefix network) {
        return new Network(true, network, false);
    }

    static FilterMatch to(IpPrefix network) {
        return new Network(false, network, true);
    }

    static FilterMatch notTo(IpPrefix network) {
        return new Network(false, network, false);
    }

    static FilterMatch inState(ConnectionState state) {
        return new Conntrack(state, true);
    }

    static FilterMatch notInState(ConnectionState state) {
        return new Conntrack(state, false);
    }

    /** Matches the input or output device. */
    record Device(boolean incoming, String name, boolean is) implements FilterMatch {}

    /** Matches the source or destination address. */
    record Network(boolean source, IpPrefix network, boolean is) implements FilterMatch {}

    /** Matches the protocol and destination port. */
    record Port(Protocol protocol, int port) implements FilterMatch {}

    /** The source is not an address of this host. */
    record NonLocalSource() implements FilterMatch {}

    /** Matches the conntrack state. */
    record Conntrack(ConnectionState state, boolean is) implements FilterMatch {}

    /** The destination is in a range that this node owns. */
    record OwnedDestination() implements FilterMatch {}

    /** The packet is bridged rather than routed. This condition is only for NAT rules. */
    record Bridged() implements FilterMatch {}
}
