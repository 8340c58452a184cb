package io.fastdp.netlink.route;

/** An rtnetlink notification about a link, address, neighbour, forwarding entry or route. Immutable. */
public sealed interface RouteEvent {
    /** A link is new or has changed; one change may cause several of these. */
    record LinkChanged(Link link) implements RouteEvent {}

    /** A link is gone from this namespace. */
    record LinkRemoved(Link link) implements RouteEvent {}

    /** A bridge port has changed; the link has no kind here. */
    record PortChanged(Link link, BridgePort port) implements RouteEvent {}

    /** A link has left its bridge; it may still exist ({@code RTM_DELLINK} of family {@code AF_BRIDGE}). */
    record PortLeft(LinkIndex port, String name) implements RouteEvent {}

    /** An address was added or removed. */
    record AddressChanged(InterfaceAddress address, boolean present) implements RouteEvent {}

    /** A neighbour entry was added, changed or removed. */
    record NeighbourChanged(Neighbour neighbour, boolean present) implements RouteEvent {}

    /** A forwarding entry of a bridge was added, moved or removed; one comes for each VLAN of the port too. */
    record FdbChanged(FdbEntry entry, boolean present) implements RouteEvent {}

    /** A route was added, replaced or removed. */
    record RouteChanged(Route route, boolean present) implements RouteEvent {}

    /**
     * Events were dropped because the socket was full: state that was built from events must be read from the kernel
     * again.
     */
    record EventsLost() implements RouteEvent {}
}
