package io.fastdp.controller.neighbour;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Multiset;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.DirectRoutingResources;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.FdbEntry;
import io.fastdp.netlink.route.InterfaceAddress;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetAddress;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Tracks the MAC addresses on the bridge's local ports and the bridge's own IP addresses, and turns netlink
 * notifications about them into agent events. No I/O; confined to the calling thread.
 */
final class LocalEndpointTracker {
    /** Further addresses behind one container's port are ignored, because every node would store them. */
    static final int MAX_PER_PORT = 1024;

    private final LinkIndex bridge;
    private final Optional<LinkIndex> routerPort;
    private final Map<MacAddress, LinkIndex> local = new ConcurrentHashMap<>();
    private final Multiset<LinkIndex> counts = HashMultiset.create();
    private final Consumer<LinkIndex> onExcess;

    /** The ports to bridges and other devices that the operator has attached, which have no limit. */
    private final Set<LinkIndex> towardsBridges = new HashSet<>();

    private final Set<LinkIndex> towardsPeers = new HashSet<>();
    private final Set<InetAddress> addresses = new HashSet<>();
    private MacAddress bridgeMac = MacAddress.ZERO;

    /** @param onExcess is called with the port of each address that is ignored */
    LocalEndpointTracker(LinkIndex bridge, Optional<LinkIndex> routerPort, Consumer<LinkIndex> onExcess) {
        this.onExcess = onExcess;
        this.bridge = bridge;
        this.routerPort = routerPort;
    }

    /** Replaces the state by the kernel's tables. */
    AgentEvent load(MacAddress newBridgeMac, Collection<FdbEntry> entries, Collection<InterfaceAddress> ownAddresses) {
        // Known addresses keep their places in a port's share.
        List<FdbEntry> knownFirst = entries.stream()
                .sorted(Comparator.comparing(entry -> !local.containsKey(entry.mac())))
                .toList();
        local.clear();
        counts.clear();
        addresses.clear();
        bridgeMac = newBridgeMac;
        knownFirst.forEach(entry -> onEntry(entry, true));
        ownAddresses.forEach(address -> addresses.add(address.prefix().address()));
        return new AgentEvent.LocalsListed(
                ImmutableSet.copyOf(local.keySet()), bridgeMac, ImmutableSet.copyOf(addresses));
    }

    /** A forwarding entry was added or removed. */
    Optional<AgentEvent> onEntry(FdbEntry entry, boolean present) {
        if (!concerns(entry)) {
            return Optional.empty();
        }
        MacAddress mac = entry.mac();
        LinkIndex port = entry.port();
        boolean isAtKnownPort = port.equals(local.get(mac));
        if (present && !leadsToPeers(port)) {
            if (isAtKnownPort) {
                return Optional.empty();
            }
            if (counts.count(port) < MAX_PER_PORT || towardsBridges.contains(port)) {
                remove(mac);
                local.put(mac, port);
                counts.add(port);
                return Optional.of(new AgentEvent.LocalSeen(mac));
            }
            onExcess.accept(port);
        }
        // Seen behind a port to peers or a full one, or removed from the port that it is known at.
        boolean gone = (present || isAtKnownPort) && remove(mac);
        return gone ? Optional.of(new AgentEvent.LocalUnseen(mac)) : Optional.empty();
    }

    private boolean remove(MacAddress mac) {
        LinkIndex port = local.remove(mac);
        return port != null && counts.remove(port);
    }

    /** Any thread may call this. */
    Optional<LinkIndex> portOf(MacAddress mac) {
        return Optional.ofNullable(local.get(mac));
    }

    boolean leadsToPeers(LinkIndex port) {
        return routerPort.filter(port::equals).isPresent() || towardsPeers.contains(port);
    }

    /**
     * A link exists; the kernel reports it before its forwarding entries. A repair can create a new router port while this
     * agent still runs, and the addresses behind that one must not be announced as local either.
     */
    void onLink(Link link) {
        if (DeviceNames.isTunnel(link) || link.name().equals(DeviceNames.ROUTER_PORT)) {
            towardsPeers.add(link.index());
        } else if (!DeviceNames.isContainerPort(link)
                && link.master().filter(bridge::equals).isPresent()) {
            towardsBridges.add(link.index());
        }
    }

    void onLinkRemoved(LinkIndex link) {
        towardsPeers.remove(link);
        towardsBridges.remove(link);
    }

    /** Ignores addresses of the ports themselves, the probes' address, entries for single VLANs, and other bridges. */
    private boolean concerns(FdbEntry entry) {
        return entry.master().filter(bridge::equals).isPresent()
                && entry.vlan().isEmpty()
                && !entry.isLocal()
                && !entry.mac().isGroup()
                && !entry.mac().equals(bridgeMac)
                && !entry.mac().equals(DirectRoutingResources.PROBE_MAC);
    }

    /** A port was removed, with all addresses behind it. The kernel may not report each of them. */
    List<AgentEvent> onPortGone(LinkIndex port) {
        List<MacAddress> gone = local.entrySet().stream()
                .filter(entry -> entry.getValue().equals(port))
                .map(Map.Entry::getKey)
                .toList();
        gone.forEach(this::remove);
        return gone.stream().<AgentEvent>map(AgentEvent.LocalUnseen::new).toList();
    }

    Optional<AgentEvent> onAddress(InterfaceAddress address, boolean present) {
        if (!address.link().equals(bridge)) {
            return Optional.empty();
        }
        InetAddress ip = address.prefix().address();
        boolean changed = present ? addresses.add(ip) : addresses.remove(ip);
        return changed ? Optional.of(new AgentEvent.BridgeAddressed(ImmutableSet.copyOf(addresses))) : Optional.empty();
    }
}
