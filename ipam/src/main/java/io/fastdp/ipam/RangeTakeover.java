package io.fastdp.ipam;

import io.fastdp.ipam.AllocatorReply.Done;
import io.fastdp.ipam.AllocatorReply.Failed;
import io.fastdp.ipam.AllocatorReply.TakenOver;
import io.fastdp.ipam.address.Spans;
import io.fastdp.ipam.gossip.AllocationMessage.RingUpdate;
import io.fastdp.ipam.gossip.AllocationState;
import io.fastdp.ipam.gossip.DepartureNotice;
import io.fastdp.ipam.ring.Ring;
import io.fastdp.mesh.peer.PeerName;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Takes over the IP address ranges of peers that were declared permanently gone. Such a peer may have given a range
 * away before it died. This class therefore first asks every peer that may know about those ranges for its copy of the
 * ring (the map of range owners). This is called a query round. A query round also confirms our own ranges after a
 * restart with outdated or missing records.
 *
 * <p>If several peers want to take over the same ranges, the one with the lowest name wins, even without the lock that
 * agents on Kubernetes take first. Suppose that A and B compete, and A has the lower name. B answers A's query and
 * restarts its own round. A does not answer B until A has finished, so B then sees what A has taken over.
 *
 * <p>Peers gossip which peers they have declared gone. Otherwise, if two peers died and each survivor knew of only one,
 * every survivor would wait forever for the other dead peer to answer. We accept such a report only if we need an
 * answer from the reported peer and it has been unreachable for a while. The report lapses when that peer is reachable
 * again.
 */
final class RangeTakeover {
    /**
     * An upper bound of message delay. Answers count only after this time, so that an older message is not mistaken for
     * one.
     */
    static final Duration GRACE = Duration.ofSeconds(12);

    /** Peers that have not answered this long after {@link #GRACE} are logged: two ticks. */
    private static final Duration WARNING_DELAY = Duration.ofSeconds(10);

    /** How long a peer must be unreachable before a report that it is gone is accepted: a restart takes less. */
    private static final Duration MIN_UNREACHABLE_TIME = Duration.ofSeconds(30);

    /** How often peers that have answered are asked again: they may have restarted and lost a declaration. */
    private static final Duration REQUERY_INTERVAL = Duration.ofMinutes(1);

    private final AddressLedger ledger;
    private final PeerDirectory peers;
    private final AllocatorOutbox outbox;
    private final SpaceExchange exchange;
    private final DepartedPeers departedPeers = new DepartedPeers();
    private final Set<PeerName> heard = new HashSet<>();
    private Set<PeerName> logged = Set.of();
    private DepartureNotice departed = DepartureNotice.NONE;
    /** The change count and the reachable peers for which {@link #departed} was built. */
    private int announcedChanges;

    private Set<PeerName> reachable = Set.of();
    private Instant nextRequery = Instant.MIN;
    private Optional<Instant> since = Optional.empty();
    /** Whether the current query round is for a takeover. */
    private boolean taking;

    private int expected = 1;

    RangeTakeover(AddressLedger ledger, PeerDirectory peers, AllocatorOutbox outbox, SpaceExchange exchange) {
        this.ledger = ledger;
        this.peers = peers;
        this.outbox = outbox;
        this.exchange = exchange;
    }

    DepartedPeers departedPeers() {
        return departedPeers;
    }

    /** The peers that were declared gone and own space. */
    Set<PeerName> unclaimed() {
        return departedPeers.gone().stream().filter(this::ownsSpace).collect(Collectors.toSet());
    }

    void expect(int count) {
        expected = count;
    }

    void restore(AllocatorMetadata saved, Instant now) {
        departedPeers.restore(saved, this::ownsSpace, now);
    }

    /** Takes over a peer's space immediately, at an operator's request. */
    void takeOver(long request, String text) {
        Optional<PeerName> found = peers.find(text);
        long taken = 0;
        if (found.isEmpty()) {
            outbox.warn("attempt to take over range from unknown peer '" + text + "'");
        } else if (found.get().equals(ledger.self())) {
            outbox.warn("attempt to take over range from ourself");
        } else {
            departedPeers.remove(found.get());
            taken = takeOver(found.get());
            outbox.info(taken + " IPs taken over from " + peers.id(found.get()) + " at an operator's request");
        }
        outbox.reply(request, new TakenOver(taken));
    }

    private long takeOver(PeerName peer) {
        forget(peer);
        Ring before = ledger.ring();
        Ring after = before.transfer(peer, ledger.self(), Ring.TAKE_OVER_STEP);
        departedPeers.takenOver(peer);
        if (after.equals(before)) {
            return 0;
        }
        ledger.adopt(after);
        outbox.broadcast();
        return Spans.size(Spans.subtract(after.ownedSpans(), before.ownedSpans()));
    }

    /** Declares a peer gone; its space is taken over when that is safe. */
    void declareGone(long request, String text, Set<PeerName> existing, Instant now) {
        Optional<PeerName> found = peers.find(text);
        if (found.isEmpty() || found.get().equals(ledger.self())) {
            String who = found.isEmpty() ? "unknown peer '" + text + "'" : "ourself";
            outbox.warn("attempt to declare gone " + who);
            outbox.reply(request, new Failed("cannot declare gone " + who));
            return;
        }
        if (departedPeers.add(found.get(), existing.isEmpty() ? present() : existing, now)) {
            outbox.info("peer " + peers.id(found.get())
                    + " is declared gone; its IPs are taken over once it is unreachable"
                    + " and all other peers have answered");
            outbox.broadcast();
        }
        forget(found.get());
        restart(now);
        outbox.reply(request, new Done());
    }

    /** Another peer reports that these are gone. */
    void recordReport(DepartureNotice notice, Instant now) {
        if (!notice.gone().isEmpty()) {
            notice.gone().forEach(peer -> departedPeers.recordReport(peer, notice));
            notice.gone().stream().filter(peer -> !peers.isReachable(peer)).forEach(departedPeers::hearOf);
            evaluateReports(now);
        }
    }

    /** The declarations to gossip. This is called on every event, so the result is rebuilt only after a change. */
    DepartureNotice departed() {
        if (departedPeers.changes() != announcedChanges || !peers.reachable().equals(reachable)) {
            announcedChanges = departedPeers.changes();
            reachable = peers.reachable();
            departed = departedPeers.toAnnounce(peers::isReachable);
        }
        return departed;
    }

    private void evaluateReports(Instant now) {
        for (PeerName peer : departedPeers.reported()) {
            boolean missed = mayTake(peer)
                    || departedPeers.remaining().contains(peer)
                    || ledger.splitBrainPeers().names().contains(peer);
            if (!missed || peers.isReachable(peer)) {
                departedPeers.reject(peer);
            } else if (peers.isMissing(peer, MIN_UNREACHABLE_TIME, now)) {
                departedPeers.accept(peer, now);
                forget(peer);
                restart(now);
                outbox.info("peer " + peers.id(peer)
                        + " is declared gone on another node and is unreachable from this one;"
                        + " its IPs are taken over once all other peers have answered");
            }
        }
    }

    private void forget(PeerName peer) {
        ledger.giveUp(peer);
        ledger.splitBrainPeers().forget(peer);
        exchange.wanted().forget(peer);
    }

    /** Whether a peer that takes over space has to wait for our answer. */
    boolean defersTo(PeerName asker, Instant now) {
        if (!taking) {
            return false;
        }
        if (asker.compareTo(ledger.self()) < 0) {
            restart(now);
            return false;
        }
        return true;
    }

    /** Records that a peer has sent its ring directly, not through relays that could have changed it. */
    void heard(PeerName peer, Instant now) {
        if (hasRoundLasted(GRACE, now)) {
            heard.add(peer);
        }
    }

    /** Whether a peer has sent its ring in the current query round. */
    boolean hasHeard(PeerName peer) {
        return heard.contains(peer);
    }

    private boolean hasRoundLasted(Duration time, Instant now) {
        return since.isPresent() && !now.isBefore(since.get().plus(time));
    }

    private void restart(Instant now) {
        heard.clear();
        since = Optional.of(now);
    }

    /** Updates the set of reachable peers. A peer whose space was taken over joins like a new one. */
    void meet(Set<PeerName> reachable, Instant now) {
        ledger.splitBrainPeers().see(this::mayArrive, now);
        peers.reachable(reachable, now);
        departedPeers.meet(reachable);
        resumeSplitBrainWait(now);
    }

    /**
     * Resumes waiting for split-brain peers that are reachable again, except those declared gone, which may only appear
     * reachable.
     */
    private void resumeSplitBrainWait(Instant now) {
        ledger.splitBrainPeers()
                .recall(peer -> mayArrive(peer) && !departedPeers.gone().contains(peer), now);
    }

    /** Whether we want to take over space, and others may want to as well. */
    boolean isReclaiming() {
        return departedPeers.gone().stream().anyMatch(this::mayTake);
    }

    /**
     * Our own space must be confirmed first, and split-brain peers must have requested the addresses that they use: one
     * that also wants to take over space might not answer us while we want to.
     */
    private boolean wantsToTake() {
        return isReclaiming()
                && !ledger.isUnconfirmed()
                && ledger.splitBrainPeers().isEmpty();
    }

    private boolean mayTake(PeerName peer) {
        return !peers.isReachable(peer) && ownsSpace(peer);
    }

    private boolean ownsSpace(PeerName peer) {
        return ledger.ring().entries().stream().anyMatch(entry -> entry.peer().equals(peer));
    }

    /** Queries the peers that have not answered, and concludes the round when all have. */
    void tick(Instant now, long clock) {
        dropDeclarations(now);
        evaluateReports(now);
        expireSplitBrainWait(now);
        boolean needed = !ledger.ring().isEmpty() && (isReclaiming() || ledger.isUnconfirmed());
        if (!needed) {
            ask(ledger.splitBrainPeers().names(), clock);
            since = Optional.empty();
            taking = false;
            return;
        }
        if (since.isEmpty() || (wantsToTake() && !taking)) {
            restart(now);
        }
        taking = wantsToTake();
        if (!conclude(now)) {
            logSilentPeers(now);
            query(now, clock);
        }
    }

    /** Logs the peers that have not answered, once. */
    private void logSilentPeers(Instant now) {
        Set<PeerName> silent = required();
        silent.removeAll(heard);
        boolean overdue = hasRoundLasted(GRACE.plus(WARNING_DELAY), now);
        if (overdue && !silent.isEmpty() && !silent.equals(logged)) {
            logged = silent;
            String what = isReclaiming() ? "IPs of peers that are gone are taken over" : "IPs held back are handed out";
            outbox.warn("no answer yet from " + silent.stream().map(peers::id).toList() + ", needed before " + what);
        }
    }

    /**
     * Drops the declarations about peers that are still reachable after the time that the mesh needs to detect a
     * failure.
     */
    private void dropDeclarations(Instant now) {
        for (PeerName peer : departedPeers.overdue(now)) {
            if (peers.isReachable(peer)) {
                outbox.warn("peer " + peers.id(peer) + " was declared gone, but is reachable; it keeps its IPs");
                departedPeers.remove(peer);
            }
        }
        for (PeerName peer : departedPeers.expired(now)) {
            if (!ledger.ring().isEmpty() && !ownsSpace(peer)) {
                departedPeers.remove(peer);
            }
        }
    }

    private void expireSplitBrainWait(Instant now) {
        ledger.splitBrainPeers().see(this::mayArrive, now);
        resumeSplitBrainWait(now);
        for (PeerName splitBrainPeer : ledger.splitBrainPeers().overdue(now)) {
            String why =
                    peers.isReachable(splitBrainPeer) ? "runs Weave Net, which never changes rings" : "is unreachable";
            outbox.warn("peer " + splitBrainPeer + " of another ring " + why
                    + "; addresses in use there may also be allocated here");
            ledger.giveUp(splitBrainPeer);
        }
    }

    /** A Weave Net peer never leaves its ring, so it counts as unreachable. */
    private boolean mayArrive(PeerName splitBrainPeer) {
        return peers.isReachable(splitBrainPeer) && !peers.runsWeaveNet(splitBrainPeer);
    }

    private Set<PeerName> required() {
        Set<PeerName> required = new TreeSet<>(ledger.ring().shares().keySet());
        if (taking) {
            required.addAll(departedPeers.remaining());
        }
        required.addAll(present());
        required.removeAll(departedPeers.gone());
        required.remove(ledger.self());
        required.remove(PeerName.UNKNOWN);
        return required;
    }

    /** The reachable peers that take part in address allocation. */
    private Set<PeerName> present() {
        return peers.nickNames().keySet().stream().filter(peers::isReachable).collect(Collectors.toSet());
    }

    private void query(Instant now, long clock) {
        boolean overdue = hasRoundLasted(GRACE, now);
        Set<PeerName> asked = overdue ? required() : new TreeSet<>();
        if (overdue && !now.isBefore(nextRequery)) {
            nextRequery = now.plus(REQUERY_INTERVAL);
        } else {
            asked.removeAll(heard);
        }
        asked.addAll(ledger.splitBrainPeers().names());
        // Also peers that have answered: perhaps before they gave us this range.
        ledger.unconfirmedRanges().ranges().forEach(range -> asked.add(range.from()));
        asked.remove(PeerName.UNKNOWN);
        ask(asked, clock);
    }

    private void ask(Set<PeerName> asked, long clock) {
        // Our nickname in a query means that we want to take over space. Queries without one are answered even by peers
        // that want to take over space themselves.
        Map<PeerName, String> names = taking ? Map.of(ledger.self(), peers.nickName(ledger.self())) : Map.of();
        AllocationState query = AllocationState.observing(clock, names);
        AllocationState withDepartures = query.withDepartures(departed());
        asked.stream()
                .filter(peers::isReachable)
                .forEach(peer ->
                        outbox.unicast(peer, new RingUpdate(peers.runsWeaveNet(peer) ? query : withDepartures)));
    }

    /** Confirms our ranges and takes over space if all peers have answered. Returns whether the query round is over. */
    boolean conclude(Instant now) {
        Set<PeerName> required = required();
        boolean early = !hasRoundLasted(GRACE, now) || (wantsToTake() && !taking);
        if (early || !heard.containsAll(required)) {
            return false;
        }
        boolean alone =
                required.isEmpty() && (expected > 1 || !peers.reachable().isEmpty());
        Instant begun = since.orElseThrow();
        if (!alone && ledger.isUnconfirmed()) {
            ledger.markCurrent();
            ledger.unconfirmedRanges().settle(range -> !range.since().isAfter(begun));
            ledger.settle();
            outbox.info("the other owners have confirmed this peer's ranges");
        }
        for (PeerName peer : List.copyOf(departedPeers.gone())) {
            if (taking && mayTake(peer) && !ledger.isUnconfirmed()) {
                long taken = takeOver(peer);
                outbox.info(taken + " IPs taken over from " + peers.id(peer) + ", which was declared gone");
            }
        }
        since = Optional.empty();
        heard.clear();
        logged = Set.of();
        return true;
    }
}
