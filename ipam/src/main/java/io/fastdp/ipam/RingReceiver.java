package io.fastdp.ipam;

import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.address.Spans;
import io.fastdp.ipam.ring.MergeResult;
import io.fastdp.ipam.ring.MergeResult.Cause;
import io.fastdp.ipam.ring.MergeResult.Refused;
import io.fastdp.ipam.ring.MergeResult.Repair;
import io.fastdp.ipam.ring.MergeResult.Updated;
import io.fastdp.ipam.ring.Ring;
import io.fastdp.ipam.ring.RingEntry;
import io.fastdp.ipam.ring.SplitBrainResolution;
import io.fastdp.ipam.ring.SplitBrainResolution.AdoptTheirs;
import io.fastdp.ipam.ring.SplitBrainResolution.KeepOurs;
import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.peer.PeerName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Handles a copy of the address ring (the map of which peer owns which IP range) received from another peer. It merges
 * the copy, rejects it, or resolves a split brain between two rings that were created independently.
 *
 * <p>Only the owner of a range may give it away. If a third peer's copy says that a range has become ours, we therefore
 * do not allocate from the range until its former owner confirms that. A faulty peer thus cannot cause duplicate
 * addresses.
 */
final class RingReceiver {
    private final AddressLedger ledger;
    private final PeerDirectory peers;
    private final AllocatorOutbox outbox;
    private final ElectionDriver election;
    private final SpaceExchange exchange;
    /** Whether a peer has sent its ring in the query round that follows a start with outdated records. */
    private final Predicate<PeerName> heard;

    /** The ranges of abandoned rings, for the report. */
    private final Set<String> losing = new TreeSet<>();

    RingReceiver(
            AddressLedger ledger,
            PeerDirectory peers,
            AllocatorOutbox outbox,
            ElectionDriver election,
            SpaceExchange exchange,
            Predicate<PeerName> heard) {
        this.ledger = ledger;
        this.peers = peers;
        this.outbox = outbox;
        this.election = election;
        this.exchange = exchange;
        this.heard = heard;
    }

    List<String> losing() {
        return List.copyOf(losing);
    }

    /** Handles a received ring; {@code source} is its sender, if known. */
    void take(Optional<PeerName> source, Ring received, Instant now) {
        Optional<PeerName> direct = source.filter(received.self()::equals);
        Ring before = ledger.ring();
        MergeResult merge = merge(received, ledger::usesIn);
        if (merge instanceof Refused refused) {
            merge = refused(refused, received, now);
        }
        if (merge instanceof Updated updated) {
            adopt(before, updated, direct, now);
        }
        if (!ledger.ring().isEmpty()) {
            direct.ifPresent(peer -> confirm(peer, received));
            if (received.seeds().equals(ledger.ring().seeds()) && !peers.runsWeaveNet(received.self())) {
                ledger.splitBrainPeers().share(received);
            }
        }
    }

    private MergeResult merge(Ring received, Predicate<Span> allocatedHere) {
        return ledger.isOutdated()
                ? ledger.ring().mergeIntoOld(received, allocatedHere, peers::nickName)
                : ledger.ring().merge(received, allocatedHere, peers::nickName);
    }

    private void adopt(Ring before, Updated updated, Optional<PeerName> direct, Instant now) {
        for (Repair repair : updated.repairs()) {
            outbox.info(repair.toString());
        }
        boolean first = before.isEmpty();
        boolean fresh = first
                && isUntouched(updated.ring())
                && election.accepted(updated.ring().seeds());
        ledger.adopt(updated.ring());
        long owned = Spans.size(ledger.ring().ownedSpans());
        if (first) {
            outbox.info("joined the ring seeded by " + ledger.ring().seeds() + "; " + owned + " IPs of it are ours");
        }
        if (first && owned > 0 && !fresh) {
            // An earlier run of this peer was in the ring, and may have given away ranges after this copy was made.
            ledger.markOutdated(now);
            outbox.info("no local record of these IPs exists: they are held back until all other owners have answered");
        } else if (!first) {
            withholdGains(before, updated.gained(), direct, now);
        }
        if (ledger.strays().stream()
                .anyMatch(stray -> !before.ownerOf(stray).equals(ledger.ring().ownerOf(stray)))) {
            exchange.askForStrays(now);
        }
        Set<PeerName> owners = ledger.ring().shares().keySet();
        peers.forgetUnless(owners::contains);
        election.end();
    }

    private boolean isUntouched(Ring ring) {
        return ring.entries().stream()
                .filter(entry -> entry.peer().equals(ring.self()))
                .allMatch(entry -> entry.version() == 0);
    }

    private void withholdGains(Ring before, List<Span> gained, Optional<PeerName> direct, Instant now) {
        if (gained.isEmpty()) {
            return;
        }
        for (Ring.Segment segment : before.segments()) {
            PeerName owner = segment.entry().peer();
            List<Span> from = Spans.intersect(gained, List.of(segment.span()));
            // With old records the range may have been ours and given away, unless its owner has answered since.
            boolean forgotten = ledger.isOutdated() && !heard.test(owner);
            if (!from.isEmpty() && (forgotten || !direct.equals(Optional.of(owner)))) {
                ledger.withhold(from, forgotten ? PeerName.UNKNOWN : owner, now);
            }
        }
    }

    /** Releases held ranges that their former owner confirms to be ours. */
    private void confirm(PeerName owner, Ring received) {
        boolean settled = ledger.unconfirmedRanges()
                .settle(range -> range.from().equals(owner) && givesUs(received, range.span()));
        if (settled) {
            ledger.settle();
        }
    }

    private boolean givesUs(Ring received, Span span) {
        return received.universe().equals(ledger.universe())
                && received.seeds().equals(ledger.ring().seeds())
                && Spans.subtract(List.of(span), received.spansOf(ledger.self()))
                        .isEmpty();
    }

    private MergeResult refused(Refused refused, Ring received, Instant now) {
        if (refused.cause() == Cause.OTHER_SEEDS && heal(received, now)) {
            return new MergeResult.Unchanged(ledger.ring());
        }
        if (refused.cause() == Cause.IN_USE && mayYield(received)) {
            MergeResult merge = merge(received, span -> false);
            if (merge instanceof Updated) {
                outbox.warn("accepting the peer's ring, and requesting the addresses in use here: " + refused.text());
                return merge;
            }
        }
        ConnectionFailure failure = switch (refused.cause()) {
            case OTHER_SEEDS -> ConnectionFailure.IPAM_SEEDS;
            case OTHER_UNIVERSE -> ConnectionFailure.IPAM_RANGE;
            case INVALID, IN_USE -> ConnectionFailure.OTHER;
        };
        outbox.refuse(failure, refused.text());
        return refused;
    }

    /**
     * Whether to accept a ring that gives space in use here to another peer: if our records are out of date, if that
     * peer took our space over because we were declared gone, or if the ring has an unknown token in our space, which
     * only we can have set and forgotten. Each address in use is then requested from its new owner, so that none is
     * handed out twice.
     */
    private boolean mayYield(Ring received) {
        return ledger.isOutdated()
                || ledger.unconfirmedRanges().isSavedStateUnconfirmed()
                || received.entries().stream().anyMatch(this::isGivenAway);
    }

    private boolean isGivenAway(RingEntry theirs) {
        RingEntry mine = ledger.ring().entryCovering(theirs.token());
        boolean foreign = mine.peer().equals(ledger.self()) && !theirs.peer().equals(ledger.self());
        return foreign && (theirs.token() != mine.token() || theirs.version() >= mine.version() + Ring.TRANSFER_STEP);
    }

    /** Resolves a split brain between two independently seeded rings, and returns whether that is possible. */
    private boolean heal(Ring received, Instant now) {
        Ring before = ledger.ring();
        if (!received.universe().equals(before.universe()) || received.isEmpty()) {
            return false;
        }
        SplitBrainResolution healing = SplitBrainResolution.between(before, received, peers::runsWeaveNet);
        if (healing instanceof KeepOurs keep) {
            if (received.involves(peers::runsWeaveNet) || peers.runsWeaveNet(received.self())) {
                // A Weave Net peer never adopts our ring, so there is nothing to wait for.
                return false;
            }
            note(keep.losing(), "is abandoned for ours");
            ledger.splitBrainPeers().meet(received, ledger.self(), now);
            outbox.broadcast();
            return true;
        }
        AdoptTheirs giveIn = (AdoptTheirs) healing;
        note(before.segments(), "is abandoned for the one seeded by " + received.seeds());
        ledger.adopt(giveIn.adopted());
        ledger.withhold(giveIn.gained(), PeerName.UNKNOWN, now);
        ledger.splitBrainPeers().leave(before, now);
        exchange.askForStrays(now);
        outbox.broadcast();
        return true;
    }

    private void note(List<Ring.Segment> ranges, String fate) {
        List<String> lines = ranges.stream()
                .map(segment -> segment.span() + " of " + segment.entry().peer())
                .toList();
        if (losing.addAll(lines)) {
            outbox.warn("the ring " + lines + " " + fate);
        }
    }
}
