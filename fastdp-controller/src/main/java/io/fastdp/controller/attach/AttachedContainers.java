package io.fastdp.controller.attach;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.EventSink;
import io.fastdp.netlink.MacAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The list of container interfaces that are attached to the bridge. Listeners receive the whole list after each change.
 * Attach and detach calls update it directly, since a scan of all containers takes longer the more there are; a
 * periodic scan reconciles it with the kernel. The published list lacks the addresses that a container has taken from
 * their {@linkplain AddressOwnership owners}, and those of guests that are elsewhere. Thread-safe.
 */
public final class AttachedContainers {
    private static final Logger LOG = LoggerFactory.getLogger(AttachedContainers.class);

    private final EventSink events;
    private final AddressOwnership ownership;
    private final List<Listener> listeners = new ArrayList<>();
    /** The attachments by the name of their host end. Guarded by {@code this}, like the next three fields. */
    private final Map<String, Attachment> known = new HashMap<>();

    /** The host ends whose attachment is in progress. */
    private final Multiset<String> incomplete = ConcurrentHashMultiset.create();

    /** The running scans by number, each with the host ends that have changed since it began. Its result is stale for those. */
    private final NavigableMap<Long, Set<String>> scans = new TreeMap<>();

    private long lastScan;
    private volatile List<Attachment> published = List.of();

    /** Receives the list after each change, in order. */
    public interface Listener {
        void listed(List<Attachment> all) throws IOException;

        /** Restores the kernel state that follows from the list, if another program has changed it. */
        default void repair() {}
    }

    /** Scans the kernel for all attached containers. */
    public interface Search {
        List<Attachment> run() throws IOException;
    }

    /** @param events is notified of each change before the listeners */
    public AttachedContainers(EventSink events, AddressOwnership ownership) {
        this.ownership = ownership;
        this.events = events;
    }

    /**
     * Begins with the containers that the agent found at its start. Otherwise a container that is attached before the
     * first search ends would be reported as the only one.
     */
    public synchronized void adopt(Collection<Attachment> found) {
        found.forEach(each -> known.put(each.hostLink(), each));
        published = screened();
    }

    private List<Attachment> screened() {
        return ownership.screen(List.copyOf(known.values())).stream()
                .map(Attachment::withoutAbsentGuest)
                .toList();
    }

    /** The current list. Unlike the other methods, it never waits for a listener. */
    public List<Attachment> lastPublished() {
        return published;
    }

    /** Whether an attachment is in progress. It never waits either. */
    public boolean isAttaching() {
        return !incomplete.isEmpty();
    }

    /** Decides which addresses the containers own. */
    public AddressOwnership ownership() {
        return ownership;
    }

    /** Subscribes a listener to all further changes. */
    public synchronized void follow(Listener listener) {
        listeners.add(listener);
    }

    /** Has each listener repair its kernel state. */
    public synchronized void repair() {
        listeners.forEach(Listener::repair);
    }

    /**
     * Hides a port from the scans until {@link #endAttachment}. Before it has its alias, the port of a migration's target looks like an
     * ordinary container with the guest's addresses, and announcing it would take the traffic from the running guest.
     */
    synchronized void beginAttachment(String hostLink) {
        incomplete.add(hostLink);
    }

    /** Call this once for each {@link #beginAttachment}, also after a failure. */
    synchronized void endAttachment(String hostLink) {
        incomplete.remove(hostLink);
        markChanged(hostLink);
    }

    private void markChanged(String hostLink) {
        scans.values().forEach(changed -> changed.add(hostLink));
    }

    synchronized void attached(Attachment one) {
        known.put(one.hostLink(), one);
        markChanged(one.hostLink());
        republish();
    }

    synchronized void detached(String hostLink) {
        known.remove(hostLink);
        markChanged(hostLink);
        republish();
    }

    /** Replaces the list with the result of a scan, unless a scan that began later has already done so. */
    public void search(Search search) throws IOException {
        long scan = beginScan();
        try {
            applyScan(scan, search.run());
        } finally {
            synchronized (this) {
                scans.remove(scan);
            }
        }
    }

    private synchronized long beginScan() {
        scans.put(++lastScan, new HashSet<>());
        return lastScan;
    }

    private synchronized void applyScan(long scan, List<Attachment> found) throws IOException {
        Set<String> stale = scans.get(scan);
        if (stale == null) {
            return;
        }
        scans.headMap(scan).clear();
        stale.addAll(incomplete);
        Map<String, Attachment> before = new HashMap<>(known);
        known.keySet().retainAll(stale);
        for (Attachment each : found) {
            if (!stale.contains(each.hostLink())) {
                // An unchanged attachment stays the same object, which listeners can compare quickly.
                Attachment earlier = before.get(each.hostLink());
                known.put(each.hostLink(), each.equals(earlier) ? earlier : each);
            }
        }
        publish();
    }

    /** Publishes the list again, because the owner of an address has changed. */
    public synchronized void republish() {
        try {
            publish();
        } catch (IOException e) {
            LOG.warn("Unable to publish the attached containers; retrying after the next scan: {}", e.getMessage());
        }
    }

    private void publish() throws IOException {
        List<Attachment> all = screened();
        published = all;
        Map<MacAddress, ImmutableSet<InetAddress>> endpoints = new LinkedHashMap<>();
        for (Attachment each : all) {
            // A guest may have a MAC address of its own, so only it can answer ARP for its addresses.
            Set<InetAddress> ofGuest = each.guest().map(GuestPort::addresses).orElse(Set.of());
            endpoints.putIfAbsent(
                    each.mac(),
                    ofGuest.isEmpty()
                            ? each.addresses()
                            : Sets.difference(each.addresses(), ofGuest).immutableCopy());
            each.guest()
                    .filter(guest -> guest.isActive() && ownership.mayUse(each.hostIndex(), guest.mac()))
                    .ifPresent(guest -> endpoints.putIfAbsent(guest.mac(), ImmutableSet.of()));
        }
        endpoints.remove(MacAddress.ZERO);
        events.post(new AgentEvent.AttachedListed(ImmutableMap.copyOf(endpoints)));
        for (Listener each : listeners) {
            each.listed(all);
        }
    }
}
