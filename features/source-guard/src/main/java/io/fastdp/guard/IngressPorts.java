package io.fastdp.guard;

import io.fastdp.controller.attach.Attachment;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Finds the ports whose ingress hook sees all of their frames. A frame skips that hook if a tc filter has passed it through
 * an {@code ifb} device, as the CNI plugin {@code bandwidth} arranges. Not thread-safe; blocks on the kernel.
 */
final class IngressPorts {
    /** How long the further plugins of a CNI chain may take to add their filters to a new port. */
    private static final Duration CHAIN_TIMEOUT = Duration.ofSeconds(30);

    private final RouteNetlink route;
    private final Map<LinkIndex, Long> firstSeenNanos = new HashMap<>();
    private Map<LinkIndex, String> names = Map.of();

    IngressPorts(RouteNetlink route) {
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
        for (Attachment each : containers) {
            long age = now - firstSeenNanos.computeIfAbsent(each.hostIndex(), port -> now);
            boolean isOutsideCni =
                    each.identifier().isPresent() && each.network().isEmpty();
            boolean hasAllFilters = isOutsideCni || age >= CHAIN_TIMEOUT.toNanos();
            if (hasAllFilters && !route.links().hasIngressFilter(each.hostIndex())) {
                found.put(each.hostIndex(), each.hostLink());
            }
        }
        names = found;
    }
}
