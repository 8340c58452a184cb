package io.fastdp.ipam;

import io.fastdp.ipam.AllocatorEffect.Level;
import io.fastdp.ipam.AllocatorEvent.Claim;
import io.fastdp.ipam.AllocatorEvent.Request;
import io.fastdp.ipam.AllocatorReply.Done;
import io.fastdp.ipam.AllocatorReply.Failed;
import io.fastdp.ipam.PendingRequests.WaitingClaim;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.address.Span;
import io.fastdp.mesh.peer.PeerName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Handles claim requests, which assign one specific address to an identifier such as a container id. If another peer
 * owns the address, it is requested from that peer.
 */
record ClaimRequestHandler(
        AllocatorConfig config,
        AddressLedger ledger,
        PeerDirectory peers,
        AllocatorOutbox outbox,
        SpaceExchange exchange,
        ElectionDriver election,
        Predicate<String> dead) {
    /**
     * The identifier of a claim without a container. The address is then recorded with its own text as the identifier.
     */
    private static final String NO_ID = "_";
    /** How many attempts to reach the owner may fail before the claim fails. */
    private static final int MAX_FAILED_SENDS = 5;

    /**
     * Makes one attempt and returns whether the claim is finished. If {@code counts} is true, an unreachable owner
     * counts as a failed attempt.
     */
    boolean attempt(WaitingClaim waiting, Instant now, boolean counts) {
        Claim claim = waiting.claim();
        long number = waiting.address();
        if (!ledger.universe().contains(number)) {
            return outside(waiting, number, now);
        }
        List<Cidr> exclusions = ledger.exclusionsIn(Span.ofAddress(number));
        if (!exclusions.isEmpty() && isNewUse(waiting, number)) {
            return fail(
                    waiting,
                    "address " + claim.address() + " is reserved for Services by " + exclusions
                            + "; choose another address");
        }
        Optional<String> holder = ledger.fixedHolder(claim.address().address());
        if (holder.isPresent() && isNewUse(waiting, number)) {
            return fail(waiting, "address " + claim.address() + " is the fixed address of " + holder.get());
        }
        if (ledger.ring().isEmpty()) {
            return withoutRing(waiting, counts);
        }
        Optional<String> owner = ledger.assignments().ownerOf(number);
        if (owner.isPresent()) {
            return inUse(waiting, number, owner.get(), now);
        }
        PeerName peer = ledger.ring().ownerOf(number).orElse(PeerName.UNKNOWN);
        return peer.equals(ledger.self()) ? ours(waiting, number) : theirs(waiting, number, peer, now, counts);
    }

    /**
     * Whether the claim would put an address into use. The host's own address is exempt, since the operator has fixed
     * it, and a node without that address starts no pods.
     */
    private boolean isNewUse(WaitingClaim waiting, long number) {
        return !waiting.isAnswered()
                && !waiting.claim().identifier().equals(AddressAssignments.HOST)
                && ledger.assignments().ownerOf(number).isEmpty();
    }

    /** The identifier under which the claim's address is recorded. */
    static String identifierOf(Claim claim) {
        return claim.identifier().equals(NO_ID) ? claim.address().address().getHostAddress() : claim.identifier();
    }

    /**
     * Fails a new claim if its address was granted to another identifier whose claim still waits for the ring. Returns
     * whether it did.
     */
    boolean refuseDuplicate(WaitingClaim waiting, List<WaitingClaim> earlier) {
        Claim claim = waiting.claim();
        Optional<String> other = earlier.stream()
                .filter(WaitingClaim::isAnswered)
                .map(WaitingClaim::claim)
                .filter(each -> each.address().address().equals(claim.address().address()))
                .map(ClaimRequestHandler::identifierOf)
                .findFirst()
                .filter(owner -> !isRepeated(claim, owner));
        return other.isPresent() && failInUse(waiting, other.get());
    }

    /** Fails the claim because the peer that owns the address uses it. */
    void denied(WaitingClaim waiting, PeerName owner) {
        fail(waiting, ownedBy(waiting.claim().address(), owner));
        if (!waiting.isAnswered()) {
            exchange.withdraw(waiting.address());
        }
    }

    private boolean outside(WaitingClaim waiting, long number, Instant now) {
        Claim claim = waiting.claim();
        outbox.info("Address " + claim.address() + " claimed by " + claim.identifier() + " - not in our range");
        Optional<String> owner = ledger.assignments().ownerOf(number);
        if (owner.isEmpty()) {
            return record(waiting);
        }
        if (isRepeated(claim, owner.get())) {
            return done(waiting);
        }
        if (dead.test(owner.get())) {
            ledger.release(owner.get(), number, now);
            return record(waiting);
        }
        return fail(waiting, "address " + claim.address() + " already in use by " + owner.get());
    }

    private boolean withoutRing(WaitingClaim waiting, boolean counts) {
        Claim claim = waiting.claim();
        if (waiting.explainOnce()) {
            outbox.info("Claim " + claim.address() + " for " + claim.identifier() + ": is in the range "
                    + config.range() + ", but the allocator is not initialized yet; will try later.");
        }
        if (counts || claim.request() != Request.NO_REPLY) {
            election.need();
        }
        if (claim.noErrorOnUnknown()) {
            replyDone(waiting);
        }
        return false;
    }

    private boolean inUse(WaitingClaim waiting, long number, String owner, Instant now) {
        Claim claim = waiting.claim();
        if (isRepeated(claim, owner)) {
            return done(waiting);
        }
        if (claim.request() == Request.NO_REPLY && ledger.isOutdated()) {
            // Addresses of running containers win over saved ones.
            ledger.release(owner, number, now);
            return record(waiting);
        }
        return failInUse(waiting, owner);
    }

    private static boolean isRepeated(Claim claim, String owner) {
        return claim.identifier().equals(NO_ID) || owner.equals(claim.identifier());
    }

    private boolean failInUse(WaitingClaim waiting, String owner) {
        Cidr address = waiting.claim().address();
        String text = "address " + address;
        return fail(
                waiting,
                owner.equals(address.address().getHostAddress())
                        ? text + " already in use"
                        : text + " is already owned by " + owner);
    }

    private boolean ours(WaitingClaim waiting, long number) {
        if (!ledger.canPlace(number)) {
            return fail(waiting, "Address " + Ipv4.format(number) + " is not free to claim");
        }
        if (!waiting.isAnswered() && !ledger.isAvailable(number)) {
            return false;
        }
        return record(waiting);
    }

    private boolean theirs(WaitingClaim waiting, long number, PeerName owner, Instant now, boolean counts) {
        Claim claim = waiting.claim();
        String reason = "no route to peer " + owner;
        boolean asked = exchange.askPeer(owner, Span.ofAddress(number), now);
        if (!asked && claim.noErrorOnUnknown()) {
            if (waiting.explainOnce()) {
                outbox.info("Claim " + claim.address() + " for " + claim.identifier() + ": " + reason
                        + "; will try later.");
            }
            replyDone(waiting);
        }
        if (waiting.isAnswered()) {
            // The address is in use here already, so it is recorded, and requested from its owner until that peer gives
            // it.
            return record(waiting);
        }
        if (asked) {
            return false;
        }
        boolean exhausted = counts && waiting.failedSend() > MAX_FAILED_SENDS;
        return exhausted && fail(waiting, ownedBy(claim.address(), owner) + " - " + reason);
    }

    private String ownedBy(Cidr address, PeerName owner) {
        return "address " + address + " is owned by other peer " + owner + " (" + peers.nickName(owner) + ")";
    }

    private boolean record(WaitingClaim waiting) {
        Claim claim = waiting.claim();
        String identifier = identifierOf(claim);
        ledger.place(identifier, claim.container(), claim.address());
        outbox.debug(() -> "Claimed " + claim.address() + " for " + identifier);
        return done(waiting);
    }

    private boolean done(WaitingClaim waiting) {
        replyDone(waiting);
        return true;
    }

    private void replyDone(WaitingClaim waiting) {
        if (!waiting.isAnswered()) {
            outbox.reply(waiting.claim().request(), new Done());
            waiting.setAnswered();
        }
    }

    private boolean fail(WaitingClaim waiting, String text) {
        if (waiting.isAnswered()) {
            outbox.log(Level.ERROR, "[allocator] " + text);
        } else {
            outbox.reply(waiting.claim().request(), new Failed(text));
        }
        return true;
    }
}
