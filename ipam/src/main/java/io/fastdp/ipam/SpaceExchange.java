package io.fastdp.ipam;

import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.gossip.AllocationMessage.Denied;
import io.fastdp.ipam.gossip.AllocationMessage.SpaceRequest;
import io.fastdp.ipam.ring.Ring;
import io.fastdp.mesh.peer.PeerName;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.DoubleSupplier;

/** Requests free address space from other peers, and donates local space to peers that request it. Not thread-safe. */
final class SpaceExchange {
    /** How long to wait for an answer: a bit less than a tick, so that each tick can ask again. */
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(4);
    /** How long other peers are asked first after a peer did not answer or gave nothing. */
    private static final Duration BACKOFF = Duration.ofSeconds(60);

    /** Up to this many free addresses count as scarce: one usable address, plus the network and broadcast addresses. */
    private static final int SCARCE = 3;

    private final AddressLedger ledger;
    private final PeerDirectory peers;
    private final AllocatorOutbox outbox;
    private final DoubleSupplier random;
    /**
     * Peers that gave nothing or did not answer, and when. A peer that withholds its space gives nothing, although the
     * ring shows that space as free.
     */
    private final Map<PeerName, Instant> unproductivePeers = new HashMap<>();

    private final Map<Span, Asked> asked = new HashMap<>();
    private final RequestedAddresses wanted = new RequestedAddresses();

    /** A pending request; {@code free} is how many addresses of the range were free here when it was sent. */
    private record Asked(PeerName peer, Instant when, long free) {}

    SpaceExchange(AddressLedger ledger, PeerDirectory peers, AllocatorOutbox outbox, DoubleSupplier random) {
        this.ledger = ledger;
        this.peers = peers;
        this.outbox = outbox;
        this.random = random;
    }

    /**
     * Requests space from a peer that has free addresses in the span, chosen at random and weighted by its free count.
     * Excluded addresses are left out of the request, since a peer that does not exclude them would donate them.
     */
    void ask(Span range, Instant now) {
        // A request for a single address means a claim.
        List<Span> parts =
                ledger.usable(range).stream().filter(part -> part.size() > 1).toList();
        if (parts.stream().anyMatch(part -> pendingPeer(part, now).isPresent())) {
            return;
        }
        SortedMap<PeerName, Long> offers = new TreeMap<>();
        parts.forEach(
                part -> ledger.ring().freeAtOthers(part).forEach((peer, free) -> offers.merge(peer, free, Math::max)));
        // One peer is asked for all parts, so that peers which give nothing still take turns.
        for (PeerName peer : draw(offers)) {
            boolean isAsked = false;
            for (Span part : parts) {
                if (ledger.ring().freeAtOthers(part).containsKey(peer) && askPeer(peer, part, now)) {
                    outbox.debug(() -> "Decided to ask peer " + peer + " for space in range " + part);
                    isAsked = true;
                }
            }
            if (isAsked) {
                return;
            }
        }
    }

    /** Requests this span from this peer, and returns whether the peer is reachable. */
    boolean askPeer(PeerName peer, Span range, Instant now) {
        if (!peers.isReachable(peer) || peer.isUnknown()) {
            return false;
        }
        if (!pendingPeer(range, now).equals(Optional.of(peer))) {
            asked.put(range, new Asked(peer, now, ledger.space().freeIn(range)));
            outbox.unicast(peer, new SpaceRequest(range));
        }
        return true;
    }

    /**
     * Tells the owner of an address that this peer neither uses it nor waits for it. The owner cannot tell a refused claim
     * from an address in use, and would otherwise hand the address over as soon as it is free.
     */
    void withdraw(long address) {
        ledger.ring()
                .ownerOf(address)
                .filter(owner -> !owner.equals(ledger.self()) && !ledger.isStray(address))
                .filter(owner -> peers.isReachable(owner) && !peers.runsWeaveNet(owner))
                .ifPresent(owner -> outbox.unicast(owner, new SpaceRequest(new Span(address, address))));
    }

    /**
     * Ends the pending requests to a peer whose answer has been handled. If it gave nothing, others are asked first.
     */
    void answered(PeerName peer, Instant now) {
        asked.entrySet().removeIf(entry -> {
            Asked request = entry.getValue();
            if (!request.peer().equals(peer)) {
                return false;
            }
            if (ledger.space().freeIn(entry.getKey()) > request.free()) {
                unproductivePeers.remove(peer);
            } else if (entry.getKey().size() > 1) {
                // The denial of a single address says nothing about the rest.
                unproductivePeers.put(peer, now);
            }
            return true;
        });
    }

    /** The peer that was asked for this span and may still answer. */
    private Optional<PeerName> pendingPeer(Span range, Instant now) {
        return Optional.ofNullable(asked.get(range))
                .filter(request -> now.isBefore(request.when().plus(REPLY_TIMEOUT)) && !now.isBefore(request.when()))
                .map(Asked::peer);
    }

    private List<PeerName> draw(SortedMap<PeerName, Long> offers) {
        Map<PeerName, Double> weights = new HashMap<>();
        offers.forEach((peer, free) -> weights.put(peer, free * random.getAsDouble()));
        List<PeerName> order = new ArrayList<>(offers.keySet());
        order.sort(Comparator.comparing((PeerName peer) -> unproductivePeers.getOrDefault(peer, Instant.MIN))
                .thenComparing(Comparator.comparingDouble((PeerName peer) -> weights.getOrDefault(peer, 0.0))
                        .reversed()));
        return order;
    }

    /** Answers a request for space with a part of the free addresses, or with a denial. The ring must not be empty. */
    void requested(PeerName peer, Span range, Instant now) {
        if (range.isEmpty()) {
            wanted.forget(range.start(), peer);
            return;
        }
        outbox.debug(() -> "Peer " + peer + " asked me for space");
        boolean single = range.size() == 1;
        Optional<Span> donation = ledger.donation(range);
        boolean held = ledger.isComparing()
                || ledger.unconfirmedRanges().touchesStale(range)
                || !(single || ledger.splitBrainPeers().isEmpty());
        if (donation.isPresent()) {
            give(donation.get(), peer);
        } else if (!held) {
            outbox.debug(() -> "No space to give to peer " + peer);
            outbox.unicast(peer, new Denied(range));
        } else if (single && !peers.runsWeaveNet(peer)) {
            // Denying an empty range tells the peer that its request is recorded and undecided.
            outbox.unicast(peer, new Denied(new Span(range.start(), range.start())));
        }
        if (single && donation.isEmpty()) {
            want(range.start(), peer, now);
        }
    }

    private void give(Span donation, PeerName peer) {
        Ring granted;
        try {
            granted = ledger.ring().grant(donation, peer);
        } catch (IllegalArgumentException e) {
            // The version of the entry is at its maximum, so other peers would ignore the change.
            outbox.warn("Cannot give " + donation + " to " + peer + ": " + e.getMessage());
            return;
        }
        outbox.debug(() -> "Giving range " + donation + " to " + peer);
        ledger.adopt(granted);
        outbox.broadcast();
    }

    private void want(long address, PeerName peer, Instant now) {
        // The address is in use at the requester if that is a split-brain peer, or if it asks us for an address that we
        // do not own.
        boolean used = ledger.splitBrainPeers().isKnown(peer) || !ledger.ring().isOwner(ledger.self(), address);
        wanted.note(address, peer, used, now);
    }

    /** The single addresses that other peers requested and did not get. */
    RequestedAddresses wanted() {
        return wanted;
    }

    /** Grants a released address to a peer that has requested it, or stops requesting it if another peer owns it. */
    void vacated(long address, Instant now) {
        withdraw(address);
        if (wanted.contains(address)) {
            grantWanted(now);
        }
    }

    /** Broadcasts the ring when scarce addresses become free: while there were none, waiting peers did not ask here. */
    void broadcastIfScarce() {
        long free = !ledger.hasExclusions()
                ? ledger.space().size() - ledger.space().used()
                : ledger.usableFreeIn(ledger.universe());
        if (free > 0 && free <= SCARCE) {
            outbox.broadcast();
        }
    }

    /** A peer reports more free addresses than before, so it may be asked again. */
    void gained(PeerName peer) {
        unproductivePeers.remove(peer);
    }

    /** Gives requested addresses that have become free to the peers that use them, ahead of other requests. */
    void grantWanted(Instant now) {
        if (wanted.isEmpty() || ledger.isComparing()) {
            return;
        }
        wanted.prune((address, peer) -> ledger.ring().isOwner(peer, address), now);
        for (long address : wanted.addresses()) {
            if (ledger.space().isFree(address)) {
                // Even if that peer is unreachable: its containers go on running.
                give(Span.ofAddress(address), wanted.takeLatest(address));
            }
        }
    }

    void tick(Instant now) {
        unproductivePeers.values().removeIf(since -> !now.isBefore(since.plus(BACKOFF)));
        for (Asked request : asked.values()) {
            if (!now.isBefore(request.when().plus(REPLY_TIMEOUT))) {
                unproductivePeers.put(request.peer(), now);
            }
        }
        asked.values().removeIf(request -> !now.isBefore(request.when().plus(REPLY_TIMEOUT)));
        // A peer repeats a request only to the owner. One that it sent ahead of our takeover must last until then.
        wanted.tick((address, peer) -> peers.isReachable(peer) && ledger.ring().isOwner(ledger.self(), address));
        grantWanted(now);
        askForStrays(now);
    }

    /** Asks the owners of addresses in use here for each of them. */
    void askForStrays(Instant now) {
        for (long stray : ledger.strays()) {
            ledger.ring().ownerOf(stray).ifPresent(owner -> askPeer(owner, Span.ofAddress(stray), now));
        }
    }
}
