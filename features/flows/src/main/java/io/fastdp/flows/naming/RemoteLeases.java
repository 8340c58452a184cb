package io.fastdp.flows.naming;

import com.google.common.base.Preconditions;
import io.fastdp.flows.count.Interval;
import io.fastdp.mesh.peer.PeerName;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A copy of another node's leases, with their times converted to this node's monotonic clock. The copy is used only for
 * connections that began before that node last confirmed it. So neither late gossip nor a wrong clock can attribute a
 * connection to an address's previous holder. Thread-safe; never blocks.
 */
public final class RemoteLeases {
    private final PeerName node;
    private final Transport transport;
    private final Supplier<Duration> clock;
    private final Map<Long, Lease> leases = new HashMap<>();
    private LocalLeases.Request next = new LocalLeases.Request("", 0);
    private long confirmedAt;
    private boolean isAsking;

    /**
     * Sends a request of {@link LocalLeases#KIND}. The result is empty if the node refuses it, as one that records no
     * flows does. It fails if the node has not answered.
     */
    public interface Transport {
        CompletableFuture<Optional<LocalLeases.Changes>> ask(PeerName node, LocalLeases.Request request);
    }

    /** The leases, which include all changes up to the time {@code confirmedAt}. */
    record Copy(List<Lease> leases, long confirmedAt) {}

    RemoteLeases(PeerName node, Transport transport, Supplier<Duration> clock) {
        this.node = node;
        this.transport = transport;
        this.clock = clock;
    }

    synchronized Copy copy() {
        return new Copy(List.copyOf(leases.values()), confirmedAt);
    }

    synchronized boolean isOlderThan(long time) {
        return !isAsking && confirmedAt < time;
    }

    /** Fetches the changes, unless a request is pending. The result never fails. */
    synchronized CompletableFuture<?> refresh() {
        if (isAsking) {
            return CompletableFuture.completedFuture(null);
        }
        isAsking = true;
        return fetch().handle((done, failure) -> {
            synchronized (this) {
                isAsking = false;
            }
            return true;
        });
    }

    private CompletableFuture<Boolean> fetch() {
        long sent = clock.get().toMillis();
        return transport
                .ask(node, next)
                .thenCompose(reply -> apply(reply.orElse(new LocalLeases.Changes("", 0, List.of(), false)), sent));
    }

    private synchronized CompletableFuture<Boolean> apply(LocalLeases.Changes changes, long sent) {
        long received = clock.get().toMillis();
        if (!changes.epoch().equals(next.epoch())) {
            leases.clear();
            confirmedAt = 0;
            next = new LocalLeases.Request(changes.epoch(), 0);
        }
        leases.values().removeIf(each -> each.isExpired(received));
        for (Lease each : changes.leases()) {
            Preconditions.checkState(each.version() > next.version() && leases.size() <= Lease.MAX_PER_NODE);
            // The node read its clock at an unknown moment between the request and the response. So the start is
            // converted with the earliest such moment, and the end with the latest.
            Interval period = new Interval(
                    each.period().start() - changes.now() + sent,
                    each.isOpen() ? Lease.OPEN : each.period().end() - changes.now() + received);
            leases.put(each.id(), new Lease(each.id(), each.version(), each.address(), period, "", each.holder()));
            next = new LocalLeases.Request(changes.epoch(), each.version());
        }
        if (changes.hasMore() && !changes.leases().isEmpty()) {
            return fetch();
        }
        confirmedAt = sent;
        return CompletableFuture.completedFuture(true);
    }
}
