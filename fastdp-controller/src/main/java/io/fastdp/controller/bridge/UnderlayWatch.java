package io.fastdp.controller.bridge;

import com.google.common.net.InetAddresses;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.retry.ReceiveLoop;
import io.fastdp.controller.datapath.BridgePlan;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.netlink.NetlinkClosedException;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.Neighbour;
import io.fastdp.netlink.route.RouteEntry;
import io.fastdp.netlink.route.RouteEvent;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.route.RoutingEvents;
import java.io.Closeable;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the underlay (the host's own network) for changes after which a failed connection to a peer is worth
 * retrying: a link gains carrier; an address, a route or a routing rule is added or removed; or a neighbour that did
 * not answer, such as a gateway, is back. Changes to the agent's own devices and to the ports of new containers are
 * ignored. The watch runs on its own thread, to which its state is confined.
 */
public final class UnderlayWatch implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(UnderlayWatch.class);
    private static final Duration RECEIVE_TIMEOUT = Duration.ofHours(1);

    /** The most unanswered neighbours that are remembered; the oldest is forgotten first. */
    private static final int MAX_FAILED = 1024;

    private final NetlinkKernel kernel;
    private final RoutingEvents events;
    private final BridgePlan plan;
    private final Consumer<String> listener;
    private final Set<LinkIndex> own = new HashSet<>();
    /** Whether a link has carrier. A link that was created since the start is absent until it first has. */
    private final Map<LinkIndex, Boolean> carrier = new HashMap<>();

    private final SequencedSet<InetAddress> failed = new LinkedHashSet<>();
    private boolean stale;

    private UnderlayWatch(NetlinkKernel kernel, RoutingEvents events, BridgePlan plan, Consumer<String> listener) {
        this.kernel = kernel;
        this.events = events;
        this.plan = plan;
        this.listener = listener;
    }

    /**
     * Subscribes and starts the thread.
     *
     * @param listener gets a description of each change, on that thread; it must not block
     * @throws NetlinkException the kernel refused a socket
     */
    public static UnderlayWatch start(NetlinkKernel kernel, BridgePlan plan, Consumer<String> listener)
            throws NetlinkException {
        UnderlayWatch watch = new UnderlayWatch(kernel, RoutingEvents.open(kernel), plan, listener);
        try {
            watch.readLinks();
        } catch (NetlinkException e) {
            watch.close();
            throw e;
        }
        Threads.start("fastdp-underlay", watch::run);
        return watch;
    }

    private void run() {
        ReceiveLoop.run("Watching the host's network", NetlinkClosedException.class, this::receive);
    }

    private void receive() throws NetlinkException {
        try {
            for (RoutingEvents.Event event : events.receive(stale ? Duration.ZERO : RECEIVE_TIMEOUT)) {
                onEvent(event).ifPresent(this::report);
            }
        } catch (NetlinkException e) {
            stale = true;
            throw e;
        }
        if (stale) {
            readLinks();
            report("events were lost");
        }
    }

    private void report(String change) {
        LOG.debug("The host's network has changed: {}", change);
        listener.accept(change);
    }

    private void readLinks() throws NetlinkException {
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            own.clear();
            carrier.clear();
            for (Link link : route.links().list()) {
                if (link.name().equals(plan.bridge())) {
                    ignoreEntriesOf(link);
                }
                if (isOwn(link)) {
                    own.add(link.index());
                } else {
                    carrier.put(link.index(), link.isRunning());
                }
            }
        }
        stale = false;
    }

    /** The agent adds three entries to its bridge for each container of the cluster. */
    private void ignoreEntriesOf(Link bridge) {
        try {
            events.ignoreEntriesOf(bridge.index());
        } catch (NetlinkException e) {
            LOG.debug("The bridge's events are discarded in user space: {}", e.getMessage());
        }
    }

    private boolean isOwn(Link link) {
        return link.name().equals(plan.bridge())
                || link.name().equals(plan.datapath())
                || DeviceNames.isOurs(link)
                || DeviceNames.isVxlan(link.name());
    }

    private Optional<String> onEvent(RoutingEvents.Event event) {
        return switch (event) {
            case RoutingEvents.RouteChanged changed -> onRoute(changed.route());
            case RoutingEvents.Other other -> onEvent(other.event());
            default -> Optional.of("a routing rule changed");
        };
    }

    private Optional<String> onEvent(RouteEvent event) {
        if (event instanceof RouteEvent.LinkRemoved removed) {
            own.remove(removed.link().index());
            carrier.remove(removed.link().index());
        }
        stale |= event instanceof RouteEvent.EventsLost;
        return switch (event) {
            case RouteEvent.LinkChanged changed -> onLink(changed.link());
            case RouteEvent.NeighbourChanged changed when changed.present() -> onNeighbour(changed.neighbour());
            default -> Optional.empty();
        };
    }

    private Optional<String> onLink(Link link) {
        if (isOwn(link)) {
            own.add(link.index());
            return Optional.empty();
        }
        if (!link.isRunning()) {
            carrier.replace(link.index(), false);
            return Optional.empty();
        }
        Boolean before = carrier.put(link.index(), true);
        boolean newContainer =
                before == null && link.isOfKind("veth") && link.master().isPresent();
        return newContainer || Boolean.TRUE.equals(before)
                ? Optional.empty()
                : Optional.of("link " + link.name() + " has carrier");
    }

    /** A removal counts, too: the route may have been a blackhole, or have hidden a better one. */
    private Optional<String> onRoute(RouteEntry route) {
        InetAddress destination = route.destination().address();
        boolean ofEveryLink = route.kind() == RouteEntry.Kind.OTHER
                || destination.isMulticastAddress()
                || (destination instanceof Inet6Address && destination.isLinkLocalAddress());
        return ofEveryLink || route.link().filter(own::contains).isPresent()
                ? Optional.empty()
                : Optional.of("the route to " + route.destination() + " changed");
    }

    private Optional<String> onNeighbour(Neighbour neighbour) {
        if (own.contains(neighbour.link())) {
            return Optional.empty();
        }
        if (neighbour.hasFailed()) {
            if (failed.add(neighbour.address()) && failed.size() > MAX_FAILED) {
                failed.removeFirst();
            }
            return Optional.empty();
        }
        return neighbour.mac().isPresent() && failed.remove(neighbour.address())
                ? Optional.of("neighbour " + InetAddresses.toAddrString(neighbour.address()) + " answers again")
                : Optional.empty();
    }

    /** Ends the thread; idempotent, does not wait. */
    @Override
    public void close() {
        events.close();
    }
}
