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
import io.fastdp.ipam.AllocatorEvent.PeerDeclaredGone;
import io.fastdp.ipam.AllocatorEvent.Prime;
import io.fastdp.ipam.AllocatorEvent.Request;
import io.fastdp.ipam.AllocatorEvent.TakeOver;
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
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Handles client requests to allocate, claim, release, list and take over addresses. A request that cannot be answered
 * at once is queued and retried. Not thread-safe.
 */
final class RequestHandler {
    /** The maximum number of identifiers in one page of a listing, so that a page takes at most a millisecond. */
    static final int MAX_PAGE_SIZE = 1024;

    private final AddressLedger ledger;
    private final PeerDirectory peers;
    private final AllocatorOutbox outbox;
    private final SpaceExchange exchange;
    private final ElectionDriver election;
    private final RangeTakeover takeover;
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
            AllocatorConfig config,
            AddressLedger ledger,
            PeerDirectory peers,
            AllocatorOutbox outbox,
            SpaceExchange exchange,
            ElectionDriver election,
            RangeTakeover takeover) {
        this.ledger = ledger;
        this.peers = peers;
        this.outbox = outbox;
        this.exchange = exchange;
        this.election = election;
        this.takeover = takeover;
        this.containers = new DeadContainers(ledger, outbox);
        this.allocations = new AllocationRequestHandler(config, ledger, outbox, exchange, election);
        this.claims = new ClaimRequestHandler(config, ledger, peers, outbox, exchange, election, containers::isDead);
    }

    PendingRequests pending() {
        return pending;
    }

    boolean isShutDown() {
        return shutDown;
    }

    void handle(Request request, Instant now) {
        if (shutDown) {
            outbox.reply(request.request(), new Cancelled());
            return;
        }
        switch (request) {
            case Allocate allocate -> allocate(allocate, now);
            case Claim claim -> claim(claim, now);
            case Free free -> free(free, now);
            case Delete delete -> delete(delete, now);
            case Lookup lookup -> lookup(lookup);
            case ListPart list -> outbox.reply(list.request(), listing(list.from()));
            case ListContainers list -> outbox.reply(list.request(), trackedContainers());
            case ContainerObserved observed -> observe(observed, now);
            case Prime prime -> prime(prime);
            case HandOver handOver -> handOver(handOver);
            case TakeOver takeOver -> takeover.takeOver(takeOver.request(), takeOver.peer());
            case PeerDeclaredGone gone -> takeover.declareGone(gone.request(), gone.peer(), gone.remaining(), now);
        }
    }

    /**
     * Tries the waiting requests again, and keeps the unfinished ones. Claims go first, since their addresses may be in
     * use already.
     *
     * @param counts as in {@link ClaimRequestHandler#attempt}
     */
    void retry(Instant now, boolean counts) {
        pending.claims().removeIf(claim -> claims.attempt(claim, now, counts));
        pending.allocates().removeIf(allocate -> allocations.attempt(allocate, now));
        pending.primes().removeIf(this::isPrimed);
    }

    private void allocate(Allocate allocate, Instant now) {
        containers.forget(allocate.identifier());
        if (!allocations.attempt(allocate, now)) {
            pending.allocates().add(allocate);
        }
    }

    private void claim(Claim claim, Instant now) {
        containers.forget(claim.identifier());
        WaitingClaim waiting = new WaitingClaim(claim);
        if (!claims.refuseDuplicate(waiting, pending.claims()) && !claims.attempt(waiting, now, false)) {
            pending.claims().add(waiting);
        }
    }

    private void prime(Prime prime) {
        election.need();
        if (!isPrimed(prime)) {
            pending.primes().add(prime);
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
                && pending.claims()
                        .removeIf(waiting -> waiting.isAnswered()
                                && ClaimRequestHandler.identifierOf(waiting.claim())
                                        .equals(identifier)
                                && within.contains(waiting.address()));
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
        take(pending.allocates(), waiting -> waiting.request() == request).forEach(this::cancelled);
        take(pending.claims(), waiting -> waiting.claim().request() == request && !waiting.isAnswered())
                .forEach(this::cancelled);
        take(pending.primes(), waiting -> waiting.request() == request)
                .forEach(waiting -> outbox.reply(waiting.request(), new Cancelled()));
    }

    /** Cancels the requests that depend on the lifecycle of a container that has died. */
    private void cancelTracked(String identifier) {
        take(pending.allocates(), it -> it.container() && it.identifier().equals(identifier))
                .forEach(this::cancelled);
        take(
                        pending.claims(),
                        it -> it.claim().container() && it.claim().identifier().equals(identifier))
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
        take(
                        pending.claims(),
                        it -> range.contains(it.address()) && ledger.ring().isOwner(peer, it.address()))
                .forEach(waiting -> claims.denied(waiting, peer));
    }

    private void handOver(HandOver handOver) {
        outbox.info("Shutdown");
        take(pending.allocates(), waiting -> true).forEach(this::cancelled);
        take(pending.claims(), waiting -> true).forEach(this::cancelled);
        take(pending.primes(), waiting -> true).forEach(waiting -> outbox.reply(waiting.request(), new Cancelled()));
        ledger.clearAssignments();
        if (!ledger.isUnconfirmed()) {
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

    /** Removes and returns the matching requests. */
    private static <T> List<T> take(List<T> waiting, Predicate<T> which) {
        List<T> taken = waiting.stream().filter(which).toList();
        waiting.removeAll(taken);
        return taken;
    }
}
