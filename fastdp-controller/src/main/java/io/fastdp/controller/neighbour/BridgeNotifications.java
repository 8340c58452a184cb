package io.fastdp.controller.neighbour;

import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.FdbEntry;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.Neighbour;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Collects the kernel's notifications about the bridge's neighbour and forwarding (FDB) entries between two audits. An
 * audit then checks only these entries, instead of dumping the tables. A dump of the FDB takes more than a second with
 * 500 ports and 50,000 entries, because the kernel walks all entries once for each port (ADR 53).
 *
 * <p>{@link LocalEndpointWatch} adds the notifications, and the threads that program the kernel take
 * them. Thread-safe.
 */
public final class BridgeNotifications {
    /** More changed entries than these count as lost notifications. */
    private static final int MAX_ENTRIES = 10_000;

    private final LinkIndex bridge;
    private Map<InetAddress, Optional<Neighbour>> neighbours = new HashMap<>();
    private Map<MacAddress, Optional<FdbEntry>> forwarding = new HashMap<>();
    private boolean watched;
    private boolean complete;
    private boolean remotesChanged = true;

    /**
     * The newest state of each entry that has changed; empty if it was deleted.
     *
     * @param complete false if other entries may have changed, too
     */
    record Changes(
            Map<InetAddress, Optional<Neighbour>> neighbours,
            Map<MacAddress, Optional<FdbEntry>> forwarding,
            boolean complete) {}

    BridgeNotifications(LinkIndex bridge) {
        this.bridge = bridge;
    }

    synchronized void onNeighbour(Neighbour neighbour, boolean present) {
        if (neighbour.link().equals(bridge) && hasRoom()) {
            neighbours.put(neighbour.address(), present ? Optional.of(neighbour) : Optional.empty());
        }
    }

    synchronized void onEntry(FdbEntry entry, boolean present) {
        // The remotes of a VXLAN device are its own entries for the all-zeros address.
        remotesChanged |= entry.mac().isZero();
        if (entry.master().filter(bridge::equals).isPresent() && entry.vlan().isEmpty() && hasRoom()) {
            forwarding.put(entry.mac(), present ? Optional.of(entry) : Optional.empty());
        }
    }

    private boolean hasRoom() {
        complete &= neighbours.size() + forwarding.size() < MAX_ENTRIES;
        return complete;
    }

    /** Notifications are reported from now on. Until then, every audit reads the whole tables. */
    synchronized void onSubscribed() {
        watched = true;
        onMissed();
    }

    /** Notifications may have been missed, so the next audit must read the whole tables. */
    synchronized void onMissed() {
        complete = false;
        remotesChanged = true;
    }

    /** Returns the changes since the previous call. */
    synchronized Changes take() {
        Changes changes = new Changes(neighbours, forwarding, complete);
        neighbours = new HashMap<>();
        forwarding = new HashMap<>();
        complete = watched;
        return changes;
    }

    /** Whether the remote address of some VXLAN device may have changed since the previous call. */
    public synchronized boolean takeRemotesChanged() {
        boolean changed = remotesChanged;
        remotesChanged = !watched;
        return changed;
    }
}
