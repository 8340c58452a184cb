package io.fastdp.flows.naming;

import io.fastdp.base.json.JsonRecord;
import io.fastdp.flows.count.Interval;
import io.fastdp.flows.history.FlowEnd;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;

/**
 * A record that one container held an IP address for a period. Immutable.
 *
 * @param id unique among the leases of its node
 * @param version the node's change counter at the last change of this lease
 * @param period on the node's monotonic clock; it ends at {@link #OPEN} while the container has the address
 * @param container identifies the attachment across restarts of the agent
 * @param holder the container's workload or name; absent until it has been looked up
 */
public record Lease(
        long id, long version, InetAddress address, Interval period, String container, Optional<FlowEnd> holder)
        implements JsonRecord {
    /** The end of a lease that has not ended. It is later than any real time, and a JSON number holds it exactly. */
    static final long OPEN = 1L << 52;

    /** How long a lease is kept after its end. It exceeds the time for which the kernel keeps counts. */
    static final Duration RETENTION = Duration.ofMinutes(20);

    static final int MAX_PER_NODE = 8192;

    public Lease {
        holder = holder.map(
                it -> it.size() <= FlowEnd.MAX_SIZE ? it.shared() : FlowEnd.at(FlowEnd.Kind.UNKNOWN, "", address));
    }

    public boolean isOpen() {
        return period.end() == OPEN;
    }

    boolean isExpired(long now) {
        return period.end() < now - RETENTION.toMillis();
    }

    Lease changed(long nextVersion, Interval nextPeriod, Optional<FlowEnd> nextHolder) {
        return new Lease(id, nextVersion, address, nextPeriod, container, nextHolder);
    }
}
