package io.fastdp.controller.neighbour;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.retry.ReceiveLoop;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.EventSink;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkClosedException;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.FdbEntry;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteEvent;
import io.fastdp.netlink.route.RouteEvents;
import io.fastdp.netlink.route.RouteGroup;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.Closeable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the Linux bridge for local endpoints: its own IP addresses, and the MAC addresses on all ports except those
 * to peers. A thread reads the kernel's events and posts the changes to the agent's main loop in order, starting with
 * an {@link AgentEvent.LocalsListed}. After a loss of events the complete state is read again.
 *
 * <p>It passes changes of the bridge's tables to {@link BridgeNotifications}, for the audit of the agent's own entries.
 *
 * <p>It also logs, once each time, when the bridge goes down or another program sets hairpin mode on
 * {@code vethwe-bridge}, the bridge's port towards other peers.
 */
public final class LocalEndpointWatch implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalEndpointWatch.class);
    private static final Set<RouteGroup> GROUPS =
            EnumSet.of(RouteGroup.LINK, RouteGroup.NEIGHBOUR, RouteGroup.IPV4_ADDRESS, RouteGroup.IPV6_ADDRESS);
    /** Interval at which the complete state is read, in case an event was missed. */
    private static final Duration REREAD = Duration.ofMinutes(1);

    /** That interval grows by as much again for each multiple of this many forwarding entries, as its cost does. */
    private static final int ENTRIES_PER_REREAD = 2_000;

    /** The same for local ports, for each of which the kernel walks the whole table. */
    private static final int PORTS_PER_REREAD = 150;

    private final RouteEvents events;
    private final RouteNetlink route;
    private final LinkIndex bridge;
    private final LocalEndpointTracker view;
    private final LinkFaultLogger watch;
    private final EventSink listener;
    private final Runnable alarm;
    private final BridgeNotifications notifications;
    private final Thread reader;

    /** Whether events may have been lost since the complete state was read. */
    private boolean stale = true;

    private long lastRead;
    private int localPorts;

    private LocalEndpointWatch(
            RouteEvents events,
            RouteNetlink route,
            LocalEndpointTracker view,
            LinkIndex bridge,
            Optional<LinkIndex> routerPort,
            EventSink listener,
            Runnable alarm,
            BridgeNotifications notifications) {
        this.notifications = notifications;
        this.events = events;
        this.route = route;
        this.bridge = bridge;
        this.view = view;
        this.watch = new LinkFaultLogger(bridge, routerPort);
        this.listener = listener;
        this.alarm = alarm;
        this.reader = Threads.of("fastdp-bridge-events", this::read);
    }

    /**
     * Subscribes and starts the thread.
     *
     * @param listener is called on that thread and must not block
     * @param alarm is called there, too, when another program may have disconnected containers
     * @param notifications gets the changes of the bridge's neighbour and forwarding entries
     * @throws NetlinkException the kernel refused a socket
     */
    public static LocalEndpointWatch start(
            NetlinkKernel kernel,
            LinkIndex bridge,
            Optional<LinkIndex> routerPort,
            EventSink listener,
            Runnable alarm,
            BridgeNotifications notifications,
            Consumer<LinkIndex> onTooManyAddresses)
            throws NetlinkException {
        RouteEvents events = RouteEvents.open(kernel, GROUPS);
        RouteNetlink route = NetlinkCalls.closingOnFailure(events::close, () -> RouteNetlink.open(kernel));
        LocalEndpointTracker view = new LocalEndpointTracker(bridge, routerPort, onTooManyAddresses);
        LocalEndpointWatch endpoints =
                new LocalEndpointWatch(events, route, view, bridge, routerPort, listener, alarm, notifications);
        notifications.onSubscribed();
        endpoints.reader.start();
        return endpoints;
    }

    /** Returns the local port of each of these MAC addresses that has one. Any thread may call this. */
    public Multiset<LinkIndex> portsOf(Multiset<MacAddress> macs) {
        Multiset<LinkIndex> ports = HashMultiset.create();
        macs.forEachEntry((mac, count) -> view.portOf(mac).ifPresent(port -> ports.add(port, count)));
        return ports;
    }

    private void read() {
        ReceiveLoop.run("Reading the bridge", NetlinkClosedException.class, this::receive);
        close();
    }

    private void receive() throws NetlinkException {
        int intervals = 1 + notifications.tableSize() / ENTRIES_PER_REREAD + localPorts / PORTS_PER_REREAD;
        stale |= System.nanoTime() - lastRead > REREAD.toNanos() * intervals;
        if (stale) {
            notifications.onMissed();
            reload();
            lastRead = System.nanoTime();
        }
        stale = true; // It stays set if receiving fails.
        List<RouteEvent> batch = events.receive(REREAD);
        stale = batch.stream().anyMatch(RouteEvent.EventsLost.class::isInstance);
        if (stale) {
            LOG.warn("Events of the bridge were lost; reading its state again");
        } else {
            batch.forEach(this::apply);
        }
    }

    /** Reads the complete state. Events that were queued before repeat parts of it, which is harmless. */
    private void reload() throws NetlinkException {
        Optional<Link> link = route.links().get(bridge);
        if (link.isEmpty()) {
            LOG.error("Bridge is gone");
            return;
        }
        watch.onLink(link.get());
        List<FdbEntry> local = new ArrayList<>();
        localPorts = 0;
        for (Link port : route.links().portsOf(bridge)) {
            watch.onPort(port);
            view.onLink(port);
            // The kernel walks the whole table for each port that it dumps, and most ports may lead to peers.
            if (!view.leadsToPeers(port.index())) {
                localPorts++;
                local.addAll(route.fdb().ofPort(bridge, port.index()));
            }
        }
        listener.post(view.load(link.get().mac(), local, route.addresses().of(bridge)));
    }

    private void apply(RouteEvent event) {
        switch (event) {
            case RouteEvent.LinkChanged(Link link) -> {
                watch.onLink(link);
                view.onLink(link);
                alarmIf(watch.isBroken(link));
            }
            case RouteEvent.LinkRemoved(Link link) -> {
                watch.onRemoved(link);
                view.onLinkRemoved(link.index());
                view.onPortGone(link.index()).forEach(listener::post);
                alarmIf(watch.isMissed(link));
            }
            case RouteEvent.PortChanged(Link link, var _) -> watch.onPort(link);
            case RouteEvent.PortLeft(LinkIndex port, var _) ->
                view.onPortGone(port).forEach(listener::post);
            case RouteEvent.AddressChanged(var address, boolean present) -> {
                view.onAddress(address, present).ifPresent(listener::post);
                alarmIf(!present && address.link().equals(bridge));
            }
            case RouteEvent.NeighbourChanged(var neighbour, boolean present) ->
                notifications.onNeighbour(neighbour, present);
            case RouteEvent.FdbChanged(FdbEntry entry, boolean present) -> {
                notifications.onEntry(entry, present);
                view.onEntry(entry, present).ifPresent(listener::post);
            }
            // The thread does not subscribe to routes, and applies no batch that reports lost events.
            case RouteEvent.RouteChanged _, RouteEvent.EventsLost _ -> {}
        }
    }

    private void alarmIf(boolean needsRepair) {
        if (needsRepair) {
            alarm.run();
        }
    }

    /** Ends the thread; idempotent, does not wait. */
    @Override
    public void close() {
        events.close();
        route.close();
    }
}
