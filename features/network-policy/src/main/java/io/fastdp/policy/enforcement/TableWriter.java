package io.fastdp.policy.enforcement;

import io.fastdp.base.retry.RetryTimer;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.nft.NftEvent;
import io.fastdp.netlink.nft.RefusedChangeException;
import io.fastdp.policy.PolicyState;
import io.fastdp.policy.PolicyState.Desired;
import io.fastdp.policy.RejectedPolicySearch;
import io.fastdp.policy.conntrack.ConntrackCleaner;
import io.fastdp.policy.model.NamespacedName;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compiles network policies and writes the resulting nftables tables. If the kernel rejects the tables, this class
 * finds the offending policies by bisection. It then enforces all other policies, and blocks the connections of the
 * pods that the offending ones isolate. Confined to one thread.
 */
final class TableWriter {
    private static final Duration INITIAL_BACKOFF = Duration.ofSeconds(10);
    private static final Duration MAX_BACKOFF = Duration.ofMinutes(5);
    private static final Logger LOG = LoggerFactory.getLogger(TableWriter.class);

    private final PolicyState state;
    private final PolicyTables tables;
    private final ConntrackCleaner connections;
    private final Supplier<Duration> clock;
    private final RetryTimer backoff = new RetryTimer(INITIAL_BACKOFF, MAX_BACKOFF);
    private final Set<InetAddress> released = new HashSet<>();
    private Set<NamespacedName> refused = Set.of();
    private Set<NamespacedName> reported = Set.of();
    private long changes;
    private long refusals;
    private boolean hasForeignChanges;
    private long repairs;

    TableWriter(PolicyState state, PolicyTables tables, ConntrackCleaner connections, Supplier<Duration> clock) {
        this.state = state;
        this.tables = tables;
        this.connections = connections;
        this.clock = clock;
    }

    /**
     * Writes the tables for the current state.
     *
     * @throws NetlinkException the kernel is unchanged
     */
    void write() throws NetlinkException {
        try {
            attempt(refused);
        } catch (RefusedChangeException e) {
            refusals++;
            search(e);
        }
        connections.end(released);
        released.clear();
    }

    private void attempt(Set<NamespacedName> without) throws NetlinkException {
        Desired desired = state.compile(without);
        released.addAll(desired.released());
        tables.write(desired.tables());
        changes++;
    }

    private void search(RefusedChangeException reason) throws NetlinkException {
        Set<NamespacedName> all = state.inUse();
        if (all.isEmpty() || !isAccepted(all)) {
            throw reason; // no policy is the cause
        }
        RejectedPolicySearch search = RejectedPolicySearch.of(all, refused);
        while (!search.isOver()) {
            search = search.after(isAccepted(search.without()));
        }
        attempt(search.refused());
        refused = search.refused();
        backoff.attempted(clock.get());
        if (!reported.equals(refused)) {
            reported = refused;
            LOG.error(
                    "The kernel rejects the rules of network policies {}, so pods that they isolate have no connections: {}",
                    refused,
                    reason.getMessage());
        }
    }

    private boolean isAccepted(Set<NamespacedName> without) throws NetlinkException {
        try {
            attempt(without);
            return true;
        } catch (RefusedChangeException e) {
            refusals++;
            return false;
        }
    }

    /** Lets a changed policy be tried again at the next write if it was refused. */
    void changed(NamespacedName policy) {
        if (refused.contains(policy)) {
            refused = refused.stream().filter(each -> !each.equals(policy)).collect(Collectors.toUnmodifiableSet());
        }
    }

    /**
     * Retries all rejected policies in one attempt when that is due, because the kernel may only have been short of
     * memory. If it rejects them again, the tables stay as they are and the backoff grows.
     */
    void retry() throws NetlinkException {
        Duration now = clock.get();
        if (refused.isEmpty() || !backoff.isDue(now)) {
            return;
        }
        backoff.attempted(now);
        if (!isAccepted(Set.of())) {
            return;
        }
        LOG.info("The kernel now accepts the rules of network policies {}", refused);
        backoff.succeeded();
        refused = Set.of();
        reported = Set.of();
    }

    /** Handles nftables change notifications, to detect changes by other programs. */
    void onNftEvents(List<NftEvent> events) {
        for (NftEvent event : events) {
            if (event instanceof NftEvent.EventsLost) {
                hasForeignChanges = true;
            } else if (event instanceof NftEvent.Changed changed
                    && changed.requester() != tables.portId()
                    && changed.tables().stream().anyMatch(PolicyState.TABLES::contains)) {
                hasForeignChanges = true;
                LOG.warn("{} has changed the network policy tables", changed.program());
            }
        }
    }

    boolean hasForeignChanges() {
        return hasForeignChanges;
    }

    /** Undoes the changes by other programs if this agent enforces the policies, and otherwise ignores them. */
    void repair(boolean isEnforcing) throws NetlinkException {
        if (hasForeignChanges && isEnforcing && tables.repair()) {
            repairs++;
            LOG.warn("Restored the network policy tables");
        }
        hasForeignChanges = false;
    }

    /** How often the tables were restored. */
    long repairs() {
        return repairs;
    }

    /** The policies whose tables the kernel refuses. */
    Set<NamespacedName> refused() {
        return refused;
    }

    /** The number of accepted batches. */
    long changes() {
        return changes;
    }

    /** The number of refused batches. */
    long refusals() {
        return refusals;
    }
}
