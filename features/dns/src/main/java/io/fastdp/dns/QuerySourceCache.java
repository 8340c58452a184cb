package io.fastdp.dns;

import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.AddressChanges;
import java.net.InetAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the containers behind source addresses until a link or an address changes on the host or in a container. If the
 * kernel does not report such changes, it remembers nothing. Thread-safe; never blocks on the kernel.
 */
final class QuerySourceCache implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QuerySourceCache.class);

    private @Nullable AddressChanges changes;
    private Map<InetAddress, QuerySource> entries = new ConcurrentHashMap<>();

    QuerySourceCache(NetlinkKernel kernel) {
        try {
            changes = AddressChanges.open(kernel);
        } catch (NetlinkException e) {
            disable(e);
        }
    }

    /**
     * Returns the entries that are valid now. The caller may add what it reads from the kernel afterwards. Each change replaces the
     * map, so a result that a change has overtaken is never used.
     */
    synchronized Map<InetAddress, QuerySource> current() {
        try {
            if (changes != null && !changes.poll()) {
                return entries;
            }
        } catch (NetlinkException e) {
            disable(e);
        }
        clear();
        return entries;
    }

    synchronized void clear() {
        entries = new ConcurrentHashMap<>();
    }

    private void disable(NetlinkException reason) {
        LOG.info(
                "The name server identifies the client of each query anew, which is slower, because it cannot watch the containers' addresses: {}",
                reason.getMessage());
        close();
    }

    @Override
    public synchronized void close() {
        if (changes != null) {
            changes.close();
            changes = null;
        }
    }
}
