package io.fastdp.controller.neighbour;

import io.fastdp.base.collect.PackedKeyMap;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.FdbEntry;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.Neighbour;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Collects the kernel's notifications about the bridge's neighbour and forwarding (FDB) entries between two audits. An
 * audit then checks only these entries, instead of dumping the tables. A dump of the FDB takes more than a second with
 * 500 ports and 50,000 entries, because the kernel walks all entries once for each port (ADR 53).
 *
 * <p>{@link LocalEndpointWatch} adds the notifications, and the threads that program the kernel take
 * them. Thread-safe.
 */
public final class BridgeNotifications {
    /** More changed entries than these, beside those that the agent has written itself, count as lost notifications. */
    static final int MAX_FOREIGN_CHANGES = 10_000;

    private final LinkIndex bridge;
    private Changes changes = new Changes();
    private Set<LinkIndex> changedRemotes = new HashSet<>();
    private boolean watched;
    private boolean lacksRemotes = true;
    private int tableSize;

    /** The entries that the agent has written since the last audit, and before it. Their notifications may be late. */
    private int written;

    private int writtenBefore;

    /** The newest state of each entry that has changed. A node that joins a large cluster writes 300,000, so they are packed. */
    static final class Changes {
        /** {@link MacAddress#ZERO} if the entry was deleted, or is not the agent's. */
        final Map<InetAddress, MacAddress> neighbours = PackedKeyMap.ofAddresses();

        /** {@link LinkIndex#NONE} if the entry was deleted, or is not static. */
        final Map<MacAddress, LinkIndex> forwarding = NeighbourTable.newPorts();

        /** False if other entries may have changed, too. */
        boolean complete;
    }

    BridgeNotifications(LinkIndex bridge) {
        this.bridge = bridge;
    }

    synchronized void onNeighbour(Neighbour neighbour, boolean present) {
        if (neighbour.link().equals(bridge) && hasRoom()) {
            Optional<MacAddress> mac = present ? BridgeNeighbours.ownMac(neighbour) : Optional.empty();
            changes.neighbours.put(neighbour.address(), mac.orElse(MacAddress.ZERO));
        }
    }

    synchronized void onEntry(FdbEntry entry, boolean present) {
        // The remotes of a VXLAN device are its own entries for the all-zeros address.
        lacksRemotes |= changedRemotes.size() >= MAX_FOREIGN_CHANGES;
        if (entry.mac().isZero() && !lacksRemotes) {
            changedRemotes.add(entry.port());
        }
        if (entry.master().filter(bridge::equals).isPresent() && entry.vlan().isEmpty() && hasRoom()) {
            changes.forwarding.put(entry.mac(), present ? BridgeNeighbours.staticPort(entry) : LinkIndex.NONE);
        }
    }

    private boolean hasRoom() {
        changes.complete &=
                changes.neighbours.size() + changes.forwarding.size() < MAX_FOREIGN_CHANGES + written + writtenBefore;
        return changes.complete;
    }

    /** The agent is about to add or delete so many entries. */
    synchronized void onWriting(int entries) {
        written += entries;
    }

    /** Sets the number of the agent's forwarding entries, with which the cost of a dump grows. */
    synchronized void setTableSize(int entries) {
        tableSize = entries;
    }

    synchronized int tableSize() {
        return tableSize;
    }

    /** Notifications are reported from now on. Until then, every audit reads the whole tables. */
    synchronized void onSubscribed() {
        watched = true;
        onMissed();
    }

    /** Notifications may have been missed, so the next audit must read the whole tables. */
    synchronized void onMissed() {
        changes.complete = false;
        lacksRemotes = true;
    }

    /** Returns the changes since the previous call. */
    synchronized Changes take() {
        Changes taken = changes;
        changes = new Changes();
        changes.complete = watched;
        writtenBefore = written;
        written = 0;
        return taken;
    }

    /** Returns a test for the VXLAN devices whose remote addresses may have changed since the previous call. */
    public synchronized Predicate<LinkIndex> takeRemotesChanged() {
        Predicate<LinkIndex> changed = lacksRemotes ? any -> true : changedRemotes::contains;
        changedRemotes = new HashSet<>();
        lacksRemotes = !watched;
        return changed;
    }
}
