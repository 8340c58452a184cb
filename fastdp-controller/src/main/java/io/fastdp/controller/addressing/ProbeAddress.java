package io.fastdp.controller.addressing;

import io.fastdp.ipam.AddressAssignments;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorReply;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.service.AddressControl;
import io.fastdp.netlink.route.IpPrefix;
import java.net.Inet4Address;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the container address from which this node sends the probes of direct routing. The allocator records it under
 * {@link AddressAssignments#PROBE}, so it survives restarts. Thread-safe; no method blocks.
 *
 * <p>The address is requested only once the peers have divided the range, because an earlier request would start their
 * election. It is replaced if it turns out to lie in a Service range, or to be in use on the peer that owns it.
 */
public final class ProbeAddress {
    /** The interval at which the request is repeated. That retries a failure, and notices a release by an operator. */
    static final Duration REQUEST_INTERVAL = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(ProbeAddress.class);

    private final AddressControl allocator;
    private final Supplier<? extends Collection<IpPrefix>> serviceRanges;
    private final Supplier<Duration> clock;
    private Optional<Inet4Address> address = Optional.empty();
    private @Nullable CompletableFuture<AllocatorReply> pending;
    private Duration nextRequest = Duration.ZERO;
    private String loggedFailure = "";

    public ProbeAddress(
            AddressControl allocator,
            Supplier<? extends Collection<IpPrefix>> serviceRanges,
            Supplier<Duration> clock) {
        this.allocator = allocator;
        this.serviceRanges = serviceRanges;
        this.clock = clock;
    }

    /** Returns the address, or empty if there is none yet. Sends the requests that are due, so call it regularly. */
    public synchronized Optional<Inet4Address> poll() {
        AllocatorStatus status = allocator.status();
        Duration now = clock.get();
        if (pending == null && !status.entries().isEmpty() && now.compareTo(nextRequest) >= 0) {
            nextRequest = now.plus(REQUEST_INTERVAL);
            pending = allocator.ask(
                    n -> new AllocatorEvent.Allocate(n, AddressAssignments.PROBE, Optional.empty(), false));
        }
        CompletableFuture<AllocatorReply> request = pending;
        if (request != null && request.isDone()) {
            pending = null;
            accept(request.exceptionally(e -> new AllocatorReply.Failed(e.toString()))
                    .join());
        }
        if (pending == null && address.isPresent() && isUnusable(address.get(), status)) {
            release();
        }
        return address;
    }

    /** Returns the address to the allocator, also one that an earlier agent has allocated. */
    public synchronized void release() {
        address = Optional.empty();
        allocator.release(AddressAssignments.PROBE);
    }

    private void accept(AllocatorReply reply) {
        if (reply instanceof AllocatorReply.Addresses allocated) {
            address = Optional.of(allocated.addresses().getFirst().address());
        } else if (reply instanceof AllocatorReply.Failed failed
                && !failed.text().equals(loggedFailure)) {
            loggedFailure = failed.text();
            LOG.warn("Unable to allocate an address for the probes of direct routing; retrying: {}", failed.text());
        }
    }

    private boolean isUnusable(Inet4Address current, AllocatorStatus status) {
        return serviceRanges.get().stream().anyMatch(range -> range.contains(current))
                || status.problems().conflicts().stream()
                        .anyMatch(conflict -> conflict.isOwnedByOther()
                                && conflict.address().address().equals(current));
    }
}
