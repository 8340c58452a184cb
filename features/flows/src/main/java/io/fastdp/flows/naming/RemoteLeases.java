package io.fastdp.flows.naming;

import com.google.common.base.Preconditions;
import io.fastdp.flows.count.Interval;
import io.fastdp.mesh.peer.PeerName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * A copy of another node's leases, in this node's time. It is used only for times up to which that node has confirmed it,
 * so neither late gossip nor a wrong clock can attribute an address to its previous holder. Thread-safe; never blocks.
 */
public final class RemoteLeases {
    private final PeerName node;
    private final Transport transport;
    private final LongSupplier clock;
    private final Map<Long, Lease> leases = new HashMap<>();
    private LocalLeases.Request next = new LocalLeases.Request("", 0);
    private long confirmedAt;
    private boolean isAsking;

    /** Sends {@link LocalLeases#KIND}. The result is empty if the node keeps no leases, and fails if it may answer later. */
    public interface Transport {
        CompletableFuture<Optional<LocalLeases.Changes>> ask(PeerName node, LocalLeases.Request request);
    }

    /** The leases, which are complete up to a time. */
    record Copy(List<Lease> leases, long confirmedAt) {}

    RemoteLeases(PeerName node, Transport transport, LongSupplier clock) {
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
        long sent = clock.getAsLong();
        return transport
                .ask(node, next)
                .thenCompose(reply -> apply(reply.orElse(new LocalLeases.Changes("", 0, List.of(), false)), sent));
    }

    private synchronized CompletableFuture<Boolean> apply(LocalLeases.Changes changes, long sent) {
        long received = clock.getAsLong();
        if (!changes.epoch().equals(next.epoch())) {
            leases.clear();
            confirmedAt = 0;
            next = new LocalLeases.Request(changes.epoch(), 0);
        }
        leases.values().removeIf(each -> each.isExpired(received));
        for (Lease each : changes.leases()) {
            Preconditions.checkState(each.version() > next.version() && leases.size() <= Lease.MAX_PER_NODE);
            // The node has answered at some time between request and response, so each period is widened by that much.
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
