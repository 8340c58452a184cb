package io.fastdp.controller.neighbour;

import com.google.common.collect.Sets;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetAddress;
import java.util.Set;

/**
 * A container interface, as the local bridge needs to know it. Immutable.
 *
 * @param addresses its IP addresses; if there are none, frames still reach it, but the bridge does not answer ARP for
 *     it
 * @param port the bridge port that leads to a container on another node: the VXLAN device of its peer, or
 *     {@link LinkIndex#NONE} for {@code vethwe-bridge}
 */
public record BridgeEndpoint(MacAddress mac, Set<InetAddress> addresses, LinkIndex port, Location location) {
    /** The kind of node that has the endpoint. */
    public enum Location {
        /** This node. The endpoint gets only neighbour entries, and its port has no meaning. */
        LOCAL,
        /** A peer in the mesh. */
        REMOTE,
        /** A peer that the mesh has lost, and that therefore cannot withdraw an address. */
        HELD,
        /** Every node. No container's claim displaces such an address. */
        ANYCAST
    }

    public BridgeEndpoint {
        addresses = Set.copyOf(addresses);
    }

    /** Creates an endpoint on another node. */
    public BridgeEndpoint(MacAddress mac, Set<InetAddress> addresses, LinkIndex port) {
        this(mac, addresses, port, Location.REMOTE);
    }

    /** Creates an endpoint on another node that is reached through the router port. */
    public BridgeEndpoint(MacAddress mac, Set<InetAddress> addresses) {
        this(mac, addresses, LinkIndex.NONE);
    }

    /** Returns an endpoint on this node. */
    public static BridgeEndpoint ofLocal(MacAddress mac, Set<InetAddress> addresses) {
        return new BridgeEndpoint(mac, addresses, LinkIndex.NONE, Location.LOCAL);
    }

    /**
     * Whether a program may have added this address, as for failover, and may move it. That holds for all of the
     * endpoint's addresses except its only one and those from which its MAC address is derived.
     */
    public boolean mayFloat(InetAddress address) {
        return addresses.size() > 1 && !Attachment.isDerived(mac, address);
    }

    /** Returns this endpoint with only the addresses that {@linkplain #mayFloat may float}. */
    public BridgeEndpoint floating() {
        return new BridgeEndpoint(mac, Sets.filter(addresses, this::mayFloat), port, location);
    }
}
