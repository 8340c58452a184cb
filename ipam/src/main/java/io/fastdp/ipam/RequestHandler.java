package io.fastdp.ipam;

import io.fastdp.ipam.AllocatorEvent.Allocate;
import io.fastdp.ipam.AllocatorEvent.Claim;
import io.fastdp.ipam.AllocatorEvent.ContainerObserved;
import io.fastdp.ipam.AllocatorEvent.Delete;
import io.fastdp.ipam.AllocatorEvent.Free;
import io.fastdp.ipam.AllocatorEvent.HandOver;
import io.fastdp.ipam.AllocatorEvent.ListContainers;
import io.fastdp.ipam.AllocatorEvent.ListPart;
import io.fastdp.ipam.AllocatorEvent.Lookup;
import io.fastdp.ipam.AllocatorEvent.Prime;
import io.fastdp.ipam.AllocatorEvent.Request;
import io.fastdp.ipam.AllocatorReply.Addresses;
import io.fastdp.ipam.AllocatorReply.Cancelled;
import io.fastdp.ipam.AllocatorReply.Done;
import io.fastdp.ipam.AllocatorReply.Failed;
import io.fastdp.ipam.AllocatorReply.Listing;
import io.fastdp.ipam.PendingRequests.WaitingClaim;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.ring.Ring;
import io.fastdp.mesh.peer.PeerName;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Handles client requests to allocate, claim, release and list addresses. A request that cannot be answered at once is
 * queued and retried. Not thread-safe.
 */
final class RequestHandler {
    /** The maximum number of identifiers in one page of a listing, so that a page takes at most a millisecond. */
    static final int MAX_PAGE_SIZE = 1024;

    private final AddressLedger ledger;
    private final PeerDirectory peers;
    private final AllocatorOutbox outbox;
    private final SpaceExchange exchange;
    private final ElectionDriver election;
    private final DeadContainers containers;
    private final AllocationRequestHandler allocations;
    private final ClaimRequestHandler claims;
    private final PendingRequests pending = new PendingRequests();
    private boolean shutDown;

    /** The log line of a release, formatted only if it is written. */
    private record Freed(long address, String identifier) implements Supplier<String> {
        @Override
        public String get() {
            return "Freed " + Ipv4.format(address) + " for " + identifier;
        }
    }

    RequestHandler(
            AddressLedger ledger,
            PeerDirectory peers,
            AllocatorOutbox outbox,
            SpaceExchange exchange,
            ElectionDriver election,
            DeadContainers containers,
            AllocationRequestHandler allocations,
            ClaimRequestHandler claims) {
        this.ledger = ledger;
        this.peers = peers;
        this.outbox = outbox;
        this.exchange = exchange;
        this.election = election;
        this.containers = containers;
        this.allocations = allocations;
        this.claims = claims;
    }

    PendingRequests pending() {
        return pending;
    }

    boolean isShutDown() {
        return shutDown;
    }

    void unlessShutDown(Request request, Runnable action) {
        if (shutDown) {
            outbox.reply(request.request(), new Cancelled());
        } else {
            action.run();
        }
    }

    void handle(Request request, Instant now) {
        if (shutDown) {
            outbox.reply(request.request(), new Cancelled());
        } else if (request instanceof Allocate allocate) {
            containers.forget(allocate.identifier());
            if (!allocations.attempt(allocate, now)) {
                pending.add(allocate);
            }
        } else if (request instanceof Claim claim) {
            containers.forget(claim.identifier());
            claim(claim, now);
        } else if (request instanceof Free free) {
            free(free, now);
        } else if (request instanceof Delete delete) {
            delete(delete, now);
        } else if (request instanceof Lookup lookup) {
            lookup(lookup);
        } else if (request instanceof ListPart list) {
            outbox.reply(list.request(), listing(list.from()));
        } else if (request instanceof ListContainers list) {
            outbox.reply(list.request(), trackedContainers());
        } else if (request instanceof ContainerObserved observed) {
            observe(observed, now);
        } else if (request instanceof Prime prime) {
            if (!isPrimed(prime)) {
                election.need();
                if (!isPrimed(prime)) {
                    pending.add(prime);
                }
            }
        } else if (request instanceof HandOver handOver) {
            handOver(handOver);
        } else {
            throw new IllegalArgumentException("unknown case: " + request);
        }
    }

    /** Tries the waiting requests again; {@code counts} as in {@link ClaimRequestHandler#attempt}. */
    void retry(Instant now, boolean counts) {
        pending.retry(
                claim -> claims.attempt(claim, now, counts),
                allocate -> allocations.attempt(allocate, now),
                this::isPrimed);
    }

    private void claim(Claim claim, Instant now) {
        WaitingClaim waiting = new WaitingClaim(claim);
        if (!claims.refuseDuplicate(waiting, pending.claims()) && !claims.attempt(waiting, now, false)) {
            pending.add(waiting);
        }
    }

    private boolean isPrimed(Prime prime) {
        if (ledger.ring().isEmpty()) {
            return false;
        }
        outbox.reply(prime.request(), new Done());
        return true;
    }

    private void free(Free free, Instant now) {
        long number = Ipv4.toLong(free.address());
        if (ledger.release(free.identifier(), number, now)) {
            exchange.vacated(number, now);
            outbox.debug(new Freed(number, free.identifier()));
            outbox.reply(free.request(), new Done());
            offerFree(now);
        } else if (withdrawClaims(free.identifier(), Span.ofAddress(number))) {
            outbox.reply(free.request(), new Done());
        } else {
            outbox.reply(
                    free.request(),
                    new Failed("Free: address " + Ipv4.format(number) + " not found for " + free.identifier()));
        }
    }

    /** Removes the claims that were granted before there was a ring, and returns whether there were any. */
    private boolean withdrawClaims(String identifier, Span within) {
        return !pending.claims().isEmpty()
                && !pending.takeClaims(waiting -> waiting.isAnswered()
                                && ClaimRequestHandler.identifierOf(waiting.claim())
                                        .equals(identifier)
                                && within.contains(
                                        Ipv4.toLong(waiting.claim().address().address())))
                        .isEmpty();
    }

    private void observe(ContainerObserved observed, Instant now) {
        String identifier = observed.identifier();
        if (observed.running()) {
            containers.forget(identifier);
        } else {
            cancelTracked(identifier);
            if (containers.stopped(identifier, now)) {
                outbox.info("Removed addresses for container " + identifier);
                delete(new Delete(observed.request(), identifier), now);
                return;
            }
        }
        outbox.reply(observed.request(), new Done());
    }

    private Listing trackedContainers() {
        Map<String, List<Cidr>> tracked = new TreeMap<>();
        ledger.assignments().asMap().forEach((identifier, assignment) -> {
            if (assignment.container()) {
                tracked.put(identifier, assignment.addresses());
            }
        });
        return new Listing(tracked, Optional.empty());
    }

    private void delete(Delete delete, Instant now) {
        containers.forget(delete.identifier());
        boolean withdrawn = withdrawClaims(delete.identifier(), ledger.universe());
        List<Cidr> had = ledger.releaseAll(delete.identifier(), now);
        for (Cidr address : had) {
            long number = Ipv4.toLong(address.address());
            exchange.vacated(number, now);
            outbox.debug(new Freed(number, delete.identifier()));
        }
        outbox.reply(
                delete.request(),
                had.isEmpty() && !withdrawn
                        ? new Failed("Delete: no addresses for " + delete.identifier(), true)
                        : new Done());
        if (!had.isEmpty()) {
            offerFree(now);
        }
    }

    /** Offers freed addresses to waiting requests, first here, then at other peers. */
    private void offerFree(Instant now) {
        if (!pending.isEmpty()) {
            retry(now, false);
        }
        exchange.broadcastIfScarce();
    }

    private void lookup(Lookup lookup) {
        Span hosts = allocations.hosts(lookup.subnet());
        outbox.reply(lookup.request(), new Addresses(ledger.assignments().addressesOf(lookup.identifier(), hosts)));
    }

    private Listing listing(String from) {
        Map<String, List<Cidr>> part = new TreeMap<>();
        for (Map.Entry<String, AddressAssignment> entry :
                ledger.assignments().asMap().tailMap(from).entrySet()) {
            if (part.size() == MAX_PAGE_SIZE) {
                return new Listing(part, Optional.of(entry.getKey()));
            }
            part.put(entry.getKey(), entry.getValue().addresses());
        }
        return new Listing(part, Optional.empty());
    }

    /** Cancels a request whose caller has disconnected. */
    void cancel(long request) {
        if (request == Request.NO_REPLY) {
            return;
        }
        pending.takeAllocates(waiting -> waiting.request() == request).forEach(this::cancelled);
        pending.takeClaims(waiting -> waiting.claim().request() == request && !waiting.isAnswered())
                .forEach(this::cancelled);
        pending.takePrimes(waiting -> waiting.request() == request)
                .forEach(waiting -> outbox.reply(waiting.request(), new Cancelled()));
    }

    /** Cancels the requests that depend on the lifecycle of a container that has died. */
    private void cancelTracked(String identifier) {
        pending.takeAllocates(
                        waiting -> waiting.container() && waiting.identifier().equals(identifier))
                .forEach(this::cancelled);
        pending.takeClaims(waiting -> waiting.claim().container()
                        && waiting.claim().identifier().equals(identifier))
                .forEach(this::cancelled);
    }

    private void cancelled(Allocate allocate) {
        outbox.info("[allocator]: Allocate request for " + allocate.identifier() + " cancelled");
        outbox.reply(allocate.request(), new Cancelled());
    }

    private void cancelled(WaitingClaim waiting) {
        outbox.info("[allocator]: Claim request for " + waiting.claim().identifier() + " cancelled");
        if (!waiting.isAnswered()) {
            outbox.reply(waiting.claim().request(), new Cancelled());
        }
    }

    /** Fails the pending claims in a range that its owner reports as fully in use. */
    void denied(PeerName peer, Span range) {
        pending.takeClaims(waiting -> {
                    long number = Ipv4.toLong(waiting.claim().address().address());
                    return range.contains(number) && ledger.ring().isOwner(peer, number);
                })
                .forEach(waiting -> claims.denied(waiting, peer));
    }

    private void handOver(HandOver handOver) {
        outbox.info("Shutdown");
        pending.takeAllocates(waiting -> true).forEach(this::cancelled);
        pending.takeClaims(waiting -> true).forEach(this::cancelled);
        pending.takePrimes(waiting -> true).forEach(waiting -> outbox.reply(waiting.request(), new Cancelled()));
        ledger.clearAssignments();
        if (!ledger.isOutdated() && ledger.unconfirmedRanges().ranges().isEmpty()) {
            Optional<PeerName> heir =
                    ledger.ring().heir(peers::isReachable, peers.nickNames().keySet());
            Ring left = ledger.ring().transfer(ledger.self(), heir.orElse(PeerName.UNKNOWN), Ring.TRANSFER_STEP);
            ledger.adopt(left);
            if (heir.isPresent()) {
                outbox.broadcast();
                outbox.update(heir.get());
            }
        } else {
            outbox.warn(
                    "ownership of this peer's ranges is unconfirmed, so they are not handed over; declare this peer gone instead");
        }
        shutDown = true;
        outbox.reply(handOver.request(), new Done());
    }
}
