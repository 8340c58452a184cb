package io.fastdp.controller.attach;

import com.google.common.collect.Sets;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Records which addresses the agent gives to each container, and decides which ones a container may use. The default
 * methods record nothing and allow everything. Thread-safe; methods may block on the kernel.
 */
public interface AddressOwnership {
    /** Lets every container use every address. */
    AddressOwnership UNGUARDED = new AddressOwnership() {};

    /**
     * Makes a container the owner of addresses, before it first sends from them.
     *
     * @param port the host end of the container's interface
     * @param mac the interface's MAC address, if the agent has chosen it
     * @param added the addresses that the interface is about to get
     * @param kept the requested addresses that it has already. A repeated attachment does not take them back from a later one
     */
    default void grant(Link port, Optional<MacAddress> mac, Set<InetAddress> added, Set<InetAddress> kept) {}

    /** Lets a port on standby own the addresses of its guest together with their present owner. */
    default void share(Link port, GuestPort guest) {}

    /** Ends a container's ownership of the matching IP addresses. */
    default void revoke(LinkIndex port, Predicate<InetAddress> which) {}

    /**
     * Keeps containers from claiming the addresses of a network even while those have no owner.
     *
     * @param exceptions the parts that the containers behind some ports may claim
     */
    default void reserve(Cidr range, Map<LinkIndex, List<Cidr>> exceptions) {}

    /** Whether the container behind a port may send from a MAC address. */
    default boolean mayUse(LinkIndex port, MacAddress mac) {
        return true;
    }

    /** The IP addresses that a container owns by allocation, even if it has passed them on to a guest. */
    default Set<InetAddress> allocatedTo(Attachment container) {
        return Sets.union(
                container.addresses(),
                container.guest().map(GuestPort::addresses).orElse(Set.of()));
    }

    /**
     * Returns all attached containers without the addresses that others own. A MAC address that another owns is replaced
     * by {@link MacAddress#ZERO}.
     */
    default List<Attachment> screen(List<Attachment> found) {
        return found;
    }
}
