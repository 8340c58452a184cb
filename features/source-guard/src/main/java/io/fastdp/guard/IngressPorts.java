package io.fastdp.guard;

import io.fastdp.controller.attach.Attachment;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.QdiscEvents;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.Closeable;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Finds the ports whose ingress hook sees all of their frames. A frame skips that hook if a tc filter has passed it through
 * an {@code ifb} device, as the CNI plugin {@code bandwidth} arranges. Not thread-safe; blocks on the kernel.
 */
final class IngressPorts implements Closeable {
    /** How long the further plugins of a CNI chain may take to add their filters to a new port. */
    private static final Duration CHAIN_TIMEOUT = Duration.ofSeconds(30);

    private final RouteNetlink route;
    private final QdiscEvents changes;

    /** Whether a port has a filter, as far as that was read since the last change of any filter. */
    private final Map<LinkIndex, Boolean> hasFilter = new HashMap<>();

    private final Map<LinkIndex, Long> firstSeenNanos = new HashMap<>();
    private Map<LinkIndex, String> names = Map.of();

    IngressPorts(RouteNetlink route, QdiscEvents changes) {
        this.changes = changes;
        this.route = route;
    }

    /** The names of the ports that the last {@link #update} has found. */
    Map<LinkIndex, String> names() {
        return names;
    }

    void update(List<Attachment> containers) throws NetlinkException {
        long now = System.nanoTime();
        Map<LinkIndex, String> found = new HashMap<>();
        firstSeenNanos
                .keySet()
                .retainAll(containers.stream().map(Attachment::hostIndex).collect(Collectors.toSet()));
        hasFilter.keySet().retainAll(firstSeenNanos.keySet());
        while (changes.await(Duration.ZERO)) {
            hasFilter.clear();
        }
        for (Attachment each : containers) {
            long age = now - firstSeenNanos.computeIfAbsent(each.hostIndex(), port -> now);
            boolean hasAllFilters = each.isManual() || age >= CHAIN_TIMEOUT.toNanos();
            if (hasAllFilters && !hasFilter(each.hostIndex())) {
                found.put(each.hostIndex(), each.hostLink());
            }
        }
        names = found;
    }

    private boolean hasFilter(LinkIndex port) throws NetlinkException {
        Boolean known = hasFilter.get(port);
        if (known == null) {
            known = route.links().hasIngressFilter(port);
            hasFilter.put(port, known);
        }
        return known;
    }

    @Override
    public void close() {
        changes.close();
    }
}
