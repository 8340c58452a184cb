package io.fastdp.policy.enforcement;

import io.fastdp.netlink.NetlinkException;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accumulates the nftables counters of packets that network policies dropped, by reason. The totals survive a table
 * replacement, which resets the kernel's counters.
 */
final class DropCounters {
    private static final Logger LOG = LoggerFactory.getLogger(DropCounters.class);

    private final PolicyTables tables;
    private final Map<String, Long> total = new TreeMap<>();
    private Map<String, Long> last = Map.of();

    DropCounters(PolicyTables tables) {
        this.tables = tables;
    }

    void poll() {
        Map<String, Long> now;
        try {
            now = tables.refusals();
        } catch (NetlinkException e) {
            LOG.debug("Cannot read the drop counters, will retry: {}", e.getMessage());
            return;
        }
        now.forEach((reason, count) -> {
            long before = last.getOrDefault(reason, 0L);
            total.merge(reason, count < before ? count : count - before, Long::sum);
        });
        last = now;
    }

    Map<String, Long> total() {
        return total;
    }
}
