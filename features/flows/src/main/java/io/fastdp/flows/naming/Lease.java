package io.fastdp.flows.naming;

import io.fastdp.base.json.JsonRecord;
import io.fastdp.flows.count.Interval;
import io.fastdp.flows.history.FlowEnd;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;

/**
 * The period in which one container had an address. Immutable.
 *
 * @param id unique on its node
 * @param version grows with every change of any lease of the node
 * @param period in the node's own time; it ends at {@link #OPEN} while the container has the address
 * @param container identifies the attachment across restarts of the agent
 * @param holder absent until the container has been looked up
 */
public record Lease(
        long id, long version, InetAddress address, Interval period, String container, Optional<FlowEnd> holder)
        implements JsonRecord {
    /** Later than any time, and exact in JSON. */
    static final long OPEN = 1L << 52;

    /** How long a lease is kept after its end. It exceeds the time for which the kernel keeps counts. */
    static final Duration RETENTION = Duration.ofMinutes(20);

    static final int MAX_PER_NODE = 8192;

    public Lease {
        holder = holder.map(
                it -> it.size() <= FlowEnd.MAX_SIZE ? it.shared() : FlowEnd.at(FlowEnd.Kind.UNKNOWN, "", address));
    }

    boolean isOpen() {
        return period.end() == OPEN;
    }

    boolean isExpired(long now) {
        return period.end() < now - RETENTION.toMillis();
    }

    Lease changed(long nextVersion, Interval nextPeriod, Optional<FlowEnd> nextHolder) {
        return new Lease(id, nextVersion, address, nextPeriod, container, nextHolder);
    }
}
