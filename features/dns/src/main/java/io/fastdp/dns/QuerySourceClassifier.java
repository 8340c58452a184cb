package io.fastdp.dns;

import io.fastdp.base.concurrent.Threads;
import io.fastdp.controller.config.DnsOptions;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.RouteNetlink;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Classifies the DNS client behind a query's source address: this host, a container or virtual machine on it, or a
 * remote host. Thread-safe. Netlink requests run on the thread {@code fastdp-askers}, so that the DNS server never
 * blocks on them.
 */
final class QuerySourceClassifier implements AutoCloseable {
    private static final int MAX_QUEUED = 1024;

    /** Bridge ports and routes can change while the host's addresses stay the same, so they are reread this often. */
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(QuerySourceClassifier.class);

    private final NetlinkKernel kernel;
    private final DnsOptions options;
    private final QuerySourceCache cache;
    private final ExecutorService thread = Threads.pool("fastdp-askers", 1, MAX_QUEUED);
    private volatile HostNetworks networks = HostNetworks.UNKNOWN;

    /** Guarded by this, like the fields below. */
    private @Nullable RouteNetlink route;

    private final ContainerSubnetLookup containers = new ContainerSubnetLookup();
    private long refreshDue = System.nanoTime();
    private boolean hasWarned;

    QuerySourceClassifier(NetlinkKernel kernel, DnsOptions options) {
        this.kernel = kernel;
        this.options = options;
        this.cache = new QuerySourceCache(kernel);
    }

    /**
     * Identifies the client asynchronously. The future fails if too many queries are queued.
     *
     * @param withSubnets whether the answer depends on the client's subnets
     */
    CompletableFuture<QuerySource> identify(InetAddress source, boolean withSubnets) {
        HostNetworks known = networks;
        if (known.isOwn(source) || (!withSubnets && known.isLocal(source))) {
            return CompletableFuture.completedFuture(QuerySource.LOCAL);
        }
        Map<InetAddress, QuerySource> containersNow = cache.current();
        QuerySource cached = containersNow.get(source);
        if (cached != null) {
            return CompletableFuture.completedFuture(cached);
        }
        long arrival = System.nanoTime();
        try {
            return CompletableFuture.supplyAsync(
                    () -> {
                        QuerySource found = find(source, withSubnets, arrival);
                        if (found.isAttached()) {
                            containersNow.put(source, found);
                        }
                        return found;
                    },
                    thread);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private synchronized QuerySource find(InetAddress source, boolean withSubnets, long arrival) {
        HostNetworks now = networks();
        if (!now.isLocal(source)) {
            return QuerySource.REMOTE;
        }
        try {
            return withSubnets
                    ? new QuerySource(true, containers.subnets(route(), source, arrival), now.exposed())
                    : QuerySource.LOCAL;
        } catch (NetlinkException e) {
            warn(e);
            return QuerySource.LOCAL;
        }
    }

    /** The host's current networks, or the last known ones if netlink fails. Blocks on netlink. */
    synchronized HostNetworks networks() {
        cache.current(); // This is called every second, which keeps notifications from piling up between queries.

        try {
            if (System.nanoTime() - refreshDue >= 0
                    || !route().addresses().list().equals(networks.addresses())) {
                HostNetworks before = networks;
                networks = HostNetworks.read(route(), options.bridge(), options.dockerBridge());
                if (!networks.equals(before)) {
                    cache.clear();
                }
                refreshDue = System.nanoTime() + REFRESH_INTERVAL.toNanos();
            }
        } catch (NetlinkException e) {
            warn(e);
        }
        return networks;
    }

    private RouteNetlink route() throws NetlinkException {
        if (route == null) {
            route = RouteNetlink.open(kernel);
        }
        return route;
    }

    private void warn(NetlinkException reason) {
        if (!hasWarned && !thread.isShutdown()) {
            LOG.warn("The name server cannot identify the sender of a query: {}", reason.getMessage());
        }
        hasWarned = true;
    }

    @Override
    public synchronized void close() {
        thread.shutdownNow();
        cache.close();
        if (route != null) {
            route.close();
        }
    }
}
