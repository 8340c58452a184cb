package io.fastdp.multicast.snoop;

import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.DirectRoutingResources;
import io.fastdp.multicast.membership.MembershipTable;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.FdbEntry;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteEvent;
import io.fastdp.netlink.route.RouteEvents;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Follows a Linux bridge and its ports through notifications, and reports its ports and the new hosts behind them to
 * the membership table. Confined to one thread; blocks on the kernel.
 */
final class BridgeView {
    private final RouteNetlink route;
    private final RouteEvents events;
    private final MembershipTable table;
    private final Set<LinkIndex> containers = new HashSet<>();
    private final Set<LinkIndex> toPeers = new HashSet<>();
    private final Set<LinkIndex> foreign = new HashSet<>();
    private Link bridge;

    /** @param events a subscription to links and forwarding entries that is older than {@code bridge} */
    BridgeView(RouteNetlink route, RouteEvents events, Link bridge, MembershipTable table) {
        this.route = route;
        this.events = events;
        this.bridge = bridge;
        this.table = table;
    }

    Link bridge() {
        return bridge;
    }

    /** Reads all ports. */
    void load() throws IOException {
        containers.clear();
        toPeers.clear();
        foreign.clear();
        route.links().get(bridge.index()).ifPresent(this::onLink);
        route.links().portsOf(bridge.index()).forEach(this::onLink);
        publish();
    }

    /** Applies the notifications that have arrived, without waiting. */
    void update() throws IOException {
        for (List<RouteEvent> batch = events.receive(Duration.ZERO);
                !batch.isEmpty();
                batch = events.receive(Duration.ZERO)) {
            for (RouteEvent event : batch) {
                switch (event) {
                    case RouteEvent.LinkChanged changed -> onLink(changed.link());
                    case RouteEvent.PortChanged changed -> onLink(changed.link());
                    case RouteEvent.LinkRemoved removed -> forget(removed.link().index());
                    case RouteEvent.PortLeft left -> forget(left.port());
                    case RouteEvent.EventsLost _ -> {
                        load();
                        containers.forEach(table::onNewHost);
                    }
                    default -> {
                        if (event instanceof RouteEvent.FdbChanged changed && changed.present()) {
                            table.onNewHost(changed.entry().port());
                        }
                        continue;
                    }
                }
                // After each event, so that the table asks a port again that has stopped and returned meanwhile.
                publish();
            }
        }
    }

    /**
     * The port of a frame's sender. The bridge has learnt the address from that very frame, so this waits for no
     * announcement. Empty if the address came through a port that does not learn, as only those to other nodes do.
     */
    Optional<LinkIndex> portOf(MacAddress sender) throws IOException {
        Optional<LinkIndex> port = route.fdb().get(bridge.index(), sender).map(FdbEntry::port);
        if (port.isPresent() && !isKnown(port.get())) {
            update();
        }
        return port;
    }

    private boolean isKnown(LinkIndex port) {
        return containers.contains(port) || toPeers.contains(port) || foreign.contains(port);
    }

    private void onLink(Link link) {
        if (link.index().equals(bridge.index())) {
            bridge = link;
            return;
        }
        forget(link.index());
        if (!link.master().equals(Optional.of(bridge.index()))) {
            return;
        }
        if (DeviceNames.isContainerPort(link)) {
            if (link.isRunning()) {
                containers.add(link.index());
            }
        } else if (DeviceNames.isShared(link)
                || DeviceNames.isTunnel(link)
                || link.name().equals(DirectRoutingResources.PORT)) {
            toPeers.add(link.index());
        } else {
            foreign.add(link.index());
        }
    }

    private void forget(LinkIndex link) {
        containers.remove(link);
        toPeers.remove(link);
        foreign.remove(link);
    }

    private void publish() {
        table.setPorts(containers, !foreign.isEmpty());
    }
}
