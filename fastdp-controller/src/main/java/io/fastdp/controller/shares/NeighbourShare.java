package io.fastdp.controller.shares;

import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.AttachmentSearch;
import io.fastdp.controller.host.ProtocolCounters;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps a container that scans a subnet from filling the neighbour tables, which all network namespaces share. An
 * unanswered request holds its entry for three seconds, and the kernel has no limit for one interface. So when a table
 * overflows, the containers with many such entries get a timeout that is fifty times shorter. They keep it, because a
 * late answer still resolves the address. Not thread-safe.
 */
final class NeighbourShare implements ShareEnforcer.Share {
    /** The interval between the three requests for an address. */
    private static final int RETRANSMIT_MILLIS = 20;

    /** A container may have this fraction of a table for unresolved addresses. */
    private static final int PARTS = 8;

    /** A search enters every container, so a table that keeps overflowing causes one only at every tenth check. */
    private static final int CHECKS_PER_SEARCH = 10;

    private static final List<String> VERSIONS = List.of("ipv4", "ipv6");

    private final NetlinkKernel kernel;
    private final ExceededShares shares;
    private long overflows = Long.MAX_VALUE;
    private int checksUntilSearch;

    NeighbourShare(NetlinkKernel kernel, ExceededShares shares) {
        this.kernel = kernel;
        this.shares = shares;
    }

    @Override
    public void check() throws IOException {
        long before = overflows;
        Map<String, Long> counters = ProtocolCounters.ofNeighbourTables();
        overflows = counters.getOrDefault("arp_cache table_fulls", 0L)
                + counters.getOrDefault("ndisc_cache table_fulls", 0L);
        if (overflows <= before) {
            checksUntilSearch = 0;
        } else if (--checksUntilSearch < 0) {
            checksUntilSearch = CHECKS_PER_SEARCH;
            search();
        }
    }

    private void search() throws IOException {
        long capacity = Long.MAX_VALUE;
        for (String version : VERSIONS) {
            Optional<String> limit = Sysctl.read(version + "/neigh/default/gc_thresh3");
            capacity = Math.min(capacity, limit.map(Long::parseLong).orElse(capacity));
        }
        long share = capacity / PARTS;
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            List<Link> ports = new ArrayList<>();
            for (Attachment container : shares.containers()) {
                route.links().get(container.hostIndex()).ifPresent(ports::add);
            }
            new AttachmentSearch(route).visitNamespaces(ports, (namespace, here) -> enforce(namespace, here, share));
        }
    }

    private void enforce(NetworkNamespace namespace, List<Link> ports, long share) throws IOException {
        AttachmentSearch.inside(namespace, ports, (port, inside, inner) -> {
            long unresolved = inside.neighbours().of(inner.index()).stream()
                    .filter(each -> each.mac().isEmpty())
                    .count();
            if (unresolved > share) {
                for (String version : VERSIONS) {
                    String setting = version + "/neigh/" + inner.name() + "/retrans_time_ms";
                    namespace.call(() -> Sysctl.write(setting, RETRANSMIT_MILLIS));
                }
                shares.record(port.index(), SharedResource.NEIGHBOURS);
            }
        });
    }
}
