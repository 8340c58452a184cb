package io.fastdp.guard;

import com.google.common.collect.Sets;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.AttachmentSearch;
import io.fastdp.controller.attach.GuestPort;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.guard.owner.Address;
import io.fastdp.guard.owner.Owners;
import io.fastdp.guard.owner.RankedAddresses;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.FdbEntry;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.net.InetAddress;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Keeps {@link Owners} in step with the containers' ports in the kernel. Not thread-safe; blocks on the kernel. */
final class PortInventory {
    private final RouteNetlink route;
    private final Optional<LinkIndex> bridge;
    private final Owners owners;
    private final InstantSource clock;
    private final Map<LinkIndex, Regular> regular = new HashMap<>();

    /** A container that had only the addresses that were allocated to it, while its port was permitted these. */
    private record Regular(Attachment container, Set<Address> permitted) {}

    /** @param bridge the Linux bridge; empty if the containers are attached to the datapath */
    PortInventory(RouteNetlink route, Optional<LinkIndex> bridge, Owners owners, InstantSource clock) {
        this.route = route;
        this.bridge = bridge;
        this.owners = owners;
        this.clock = clock;
    }

    RouteNetlink route() {
        return route;
    }

    /** Returns the containers that may have other addresses than their own allocated ones. Only those need a closer look. */
    List<Attachment> irregular(List<Attachment> containers) {
        return containers.stream().filter(each -> !isRegular(each)).toList();
    }

    @SuppressWarnings("ReferenceEquality") // any change of the port's record replaces the set
    private boolean isRegular(Attachment container) {
        LinkIndex port = container.hostIndex();
        if (!owners.isRecorded(port)) {
            return false;
        }
        Set<Address> permitted = owners.permitted(port);
        Regular known = regular.get(port);
        if (known != null && known.permitted() == permitted && known.container() == container) {
            return true;
        }
        boolean isRegular = owners.hasOnlyAllocations(port) && permitted.containsAll(addressesOf(container));
        if (isRegular) {
            regular.put(port, new Regular(container, permitted));
        }
        return isRegular;
    }

    /**
     * Reads all ports. They include those that are on no bridge for the moment, and those whose containers a scan cannot
     * find.
     */
    void reload() throws NetlinkException {
        Set<LinkIndex> gone = new HashSet<>(owners.ports());
        for (Link link : route.links().ofKind("veth")) {
            if (DeviceNames.isContainerPort(link)) {
                gone.remove(link.index());
                put(link);
            }
        }
        removeIfDeleted(gone);
    }

    /** Current kernels learn from frames to the reserved addresses without passing them through any hook of the bridge. */
    void restrictLearning() throws NetlinkException {
        if (bridge.isPresent()) {
            route.links().disableLinkLocalLearning(bridge.get());
        }
    }

    /** Records an attachment. */
    void allocate(Link port, Collection<Address> addresses) {
        owners.allocate(port.index(), port.name(), addresses, clock.millis());
    }

    /** Records a port that owns a guest's addresses together with another one. */
    void share(LinkIndex port, String name, GuestPort guest) {
        owners.share(port, name, addressesOf(guest.mac(), guest.addresses()), clock.millis());
    }

    /** Gives the owner's rank to the guests' ports that are on standby or have lost their record. Its gossip may come late. */
    void followOwners(List<Attachment> containers) {
        for (Attachment each : containers) {
            each.guest()
                    .filter(guest -> guest.isOnStandby()
                            ? owners.isRecorded(each.hostIndex())
                            : owners.isUndated(each.hostIndex(), Address.of(guest.mac())))
                    .ifPresent(guest -> share(each.hostIndex(), each.hostLink(), guest));
        }
    }

    void put(Link port) {
        owners.putPort(port.index(), port.name(), port.details().peerNamespaceId());
    }

    /** Applies a list of the attached containers: forgets deleted ports, adopts unknown ones, and notes new MAC addresses. */
    void update(List<Attachment> containers) throws NetlinkException {
        removeIfDeleted(Sets.difference(
                owners.ports(), containers.stream().map(Attachment::hostIndex).collect(Collectors.toSet())));
        Map<LinkIndex, Set<Address>> presumed = new HashMap<>();
        regular.keySet().removeIf(port -> !owners.isRecorded(port));
        for (Attachment each : containers) {
            Optional<Link> unknown = owners.isRecorded(each.hostIndex())
                    ? Optional.empty()
                    : route.links().get(each.hostIndex());
            if (unknown.isPresent() && each.guest().isPresent()) {
                put(unknown.get());
                share(each.hostIndex(), each.hostLink(), each.guest().get());
            } else if (unknown.isPresent()) {
                Adoption adoption = Adoption.of(unknown.get(), each, pinnedMacs(each.hostIndex()));
                put(unknown.get());
                allocate(unknown.get(), adoption.allocated());
                presumed.put(each.hostIndex(), adoption.presumed());
            }
        }
        for (Attachment each : irregular(containers)) {
            owners.observe(
                    each.hostIndex(),
                    addressesOf(each),
                    Sets.union(Set.of(Address.of(each.mac())), presumed.getOrDefault(each.hostIndex(), Set.of())));
        }
    }

    /** The MAC and IP addresses on a container's interface. */
    static Set<Address> addressesOf(Attachment container) {
        return addressesOf(container.mac(), container.addresses());
    }

    private static Set<Address> addressesOf(MacAddress mac, Set<InetAddress> addresses) {
        Set<Address> all = new HashSet<>(Set.of(Address.of(mac)));
        addresses.forEach(each -> all.add(Address.of(each)));
        return all;
    }

    /**
     * Corrects the bridge's forwarding entry for a MAC address if it leads to a container that may not use it. Such an entry
     * dates from before the address had its owner, or from a time without the guard.
     */
    void evict(MacAddress mac) throws NetlinkException {
        Address address = Address.of(mac);
        Optional<FdbEntry> entry = bridge.isPresent() ? route.fdb().get(bridge.get(), mac) : Optional.empty();
        if (entry.isEmpty()
                || entry.get().isLocal()
                || !owners.ports().contains(entry.get().port())
                || owners.mayUse(entry.get().port(), address)) {
            return;
        }
        Optional<LinkIndex> owner = owners.ports().stream()
                .filter(port -> RankedAddresses.isAllocated(owners.ownedBy(port).rankOf(address)))
                .findAny();
        if (owner.isPresent()) {
            route.fdb().putAll(List.of(FdbEntry.stat(owner.get(), mac)));
        } else {
            route.fdb().deleteAll(List.of(FdbEntry.stat(entry.get().port(), mac)));
        }
    }

    private List<MacAddress> pinnedMacs(LinkIndex port) throws NetlinkException {
        return bridge.isPresent() ? new AttachmentSearch(route).pinnedMacs(bridge.get(), port) : List.of();
    }

    /** A list can lack a port that exists, so the kernel is asked for each one. */
    private void removeIfDeleted(Set<LinkIndex> ports) throws NetlinkException {
        for (LinkIndex port : ports) {
            if (route.links().get(port).filter(DeviceNames::isContainerPort).isEmpty()) {
                owners.removePort(port);
            }
        }
    }
}
