package io.fastdp.ipam;

import io.fastdp.ipam.AllocatorEffect.Level;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.address.Span;
import io.fastdp.mesh.peer.PeerName;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/**
 * Detects IP addresses that are in use both on this peer and on another. Not thread-safe.
 *
 * <p>Each address lies in a range that one peer owns. A peer that uses an address outside its own ranges asks the owner
 * to hand it over. These requests reveal a conflict in two ways:
 *
 * <ul>
 *   <li>We request an address, and its owner denies the request because it uses the address itself.
 *   <li>Another peer requests an address that we own and use, and repeats the request on every timer tick. A single
 *       request is no conflict: it may only mean that a client has asked that peer for the address.
 * </ul>
 */
final class AddressConflictDetector {
    /** A peer that keeps requesting an address for this long has it in use. */
    private static final Duration MIN_REQUEST_PERIOD = Duration.ofSeconds(8);

    /** A peer that has not requested the address for this long has released it, or is unreachable. */
    private static final Duration REQUEST_EXPIRY = Duration.ofSeconds(30);

    private final AddressLedger ledger;
    private final PeerDirectory peers;
    private final AllocatorOutbox outbox;
    /** Addresses in use here, and the other peers that own them. */
    private final TreeMap<Long, PeerName> denied = new TreeMap<>();
    /** Addresses owned and used here, and the peers that request them. */
    private final TreeMap<Long, Wanted> wanted = new TreeMap<>();

    private record Wanted(PeerName peer, Instant first, Instant last) {
        boolean isPersistent() {
            return !last.isBefore(first.plus(MIN_REQUEST_PERIOD));
        }
    }

    AddressConflictDetector(AddressLedger ledger, PeerDirectory peers, AllocatorOutbox outbox) {
        this.ledger = ledger;
        this.peers = peers;
        this.outbox = outbox;
    }

    /** Maps each conflicting address to the other peer that uses it. */
    Map<Long, PeerName> found() {
        TreeMap<Long, PeerName> found = new TreeMap<>();
        denied.forEach((address, owner) -> {
            if (isOwnedBy(address, owner)) {
                found.put(address, owner);
            }
        });
        wanted.forEach((address, asking) -> {
            if (asking.isPersistent() && ledger.space().isUsed(address)) {
                found.put(address, asking.peer());
            }
        });
        return found;
    }

    /** Records that the owner of a range uses all of it. */
    void denied(PeerName owner, Span range) {
        for (long stray : ledger.strays()) {
            if (range.contains(stray) && isOwnedBy(stray, owner) && !owner.equals(denied.put(stray, owner))) {
                logConflict(
                        stray,
                        "is owned by other peer " + owner + " (" + peers.nickName(owner) + "), where it is in use too");
            }
        }
    }

    /** Records a peer's request for a range, or its withdrawal. */
    void asked(PeerName peer, Span range, Instant now) {
        long address = range.start();
        if (range.isEmpty()) {
            wanted.computeIfPresent(address, (ignored, before) -> before.peer().equals(peer) ? null : before);
        }
        if (range.size() != 1 || !ledger.space().isUsed(address)) {
            return;
        }
        Wanted before = wanted.getOrDefault(address, new Wanted(peer, now, now));
        boolean again = before.peer().equals(peer);
        Wanted asking = new Wanted(peer, again ? before.first() : now, now);
        wanted.put(address, asking);
        if (asking.isPersistent() && !(again && before.isPersistent())) {
            logConflict(address, "is in use at other peer " + peer + " (" + peers.nickName(peer) + "), too");
        }
    }

    private void logConflict(long address, String where) {
        outbox.log(
                Level.ERROR,
                "[allocator] address " + Ipv4.format(address) + " of "
                        + ledger.assignments().ownerOf(address).orElse("") + " " + where
                        + ": release one of the two");
    }

    /** Removes conflicts that have ended. */
    void prune(Instant now) {
        denied.entrySet().removeIf(clash -> !isOwnedBy(clash.getKey(), clash.getValue()));
        wanted.entrySet()
                .removeIf(asked -> !ledger.space().isUsed(asked.getKey())
                        || !now.isBefore(asked.getValue().last().plus(REQUEST_EXPIRY)));
    }

    /** Whether an address in use here belongs to this other peer. */
    private boolean isOwnedBy(long address, PeerName owner) {
        return ledger.isStray(address) && ledger.ring().isOwner(owner, address);
    }
}
