package io.fastdp.ipam;

import io.fastdp.ipam.AllocatorReply.Done;
import io.fastdp.ipam.AllocatorReply.Failed;
import io.fastdp.ipam.AllocatorReply.TakenOver;
import io.fastdp.ipam.address.Spans;
import io.fastdp.ipam.gossip.AllocationMessage.RingUpdate;
import io.fastdp.ipam.gossip.AllocationState;
import io.fastdp.ipam.gossip.Departed;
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
 * Takes over the space of peers that were declared gone, once every other peer that may know a part of it has answered:
 * then no grant of the dead peer is unknown here. The same answers settle doubts about our own space after a restart
 * with old records or none.
 *
 * <p>If several peers want to take over the same space, only one does, also without the lock that agents on Kubernetes
 * take first. A peer that wants to, and is asked for its state
 * by another such peer, starts its inquiry again if the other one has the lower name, and does not answer if it has the
 * higher one. So the higher one gets the answer of the lower one only after that has finished, and sees what was taken
 * over.
 *
 * <p>Our state contains the peers that were declared gone here: otherwise two peers that were each told of a different
 * one would wait for it for ever. Such a report is accepted only about a peer whose answer is needed here and that has
 * been unreachable for a while, and only until it is reachable.
 */
final class TakeOvers {
    /**
     * Messages take less time than this. Answers count only after it, so that an older message is not taken for one.
     */
    static final Duration GRACE = Duration.ofSeconds(12);

    /** Peers that have not answered this long after {@link #GRACE} are logged: two ticks. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /** How long a peer must be unreachable before a report that it is gone is accepted: a restart takes less. */
    private static final Duration ABSENCE = Duration.ofSeconds(30);

    /** How often peers that have answered are asked again: they may have restarted and lost a declaration. */
    private static final Duration AGAIN = Duration.ofMinutes(1);

    private final Ledger ledger;
    private final PeerDirectory peers;
    private final AllocatorOutbox outbox;
    private final SpaceExchange exchange;
    private final GonePeers gonePeers = new GonePeers();
    private final Set<PeerName> heard = new HashSet<>();
    private Set<PeerName> named = Set.of();
    private Departed departed = Departed.NONE;
    /** The change count and the reachable peers for which {@link #departed} was built. */
    private int told;

    private Set<PeerName> reachable = Set.of();
    private Instant again = Instant.MIN;
    private Optional<Instant> since = Optional.empty();
    /** Whether the current inquiry is for taking over space. */
    private boolean taking;

    private int expected = 1;

    TakeOvers(Ledger ledger, PeerDirectory peers, AllocatorOutbox outbox, SpaceExchange exchange) {
        this.ledger = ledger;
        this.peers = peers;
        this.outbox = outbox;
        this.exchange = exchange;
    }

    GonePeers gonePeers() {
        return gonePeers;
    }

    /** The peers that were declared gone and own space. */
    Set<PeerName> unclaimed() {
        return gonePeers.gone().stream().filter(this::ownsSpace).collect(Collectors.toSet());
    }

    void expect(int count) {
        expected = count;
    }

    void restore(AllocatorMemory saved, Instant now) {
        gonePeers.restore(saved, this::ownsSpace, now);
    }

    /** An operator's order: takes over at once. */
    void takeOver(long request, String text) {
        Optional<PeerName> found = peers.find(text);
        long taken = 0;
        if (found.isEmpty()) {
            outbox.warn("attempt to take over range from unknown peer '" + text + "'");
        } else if (found.get().equals(ledger.self())) {
            outbox.warn("attempt to take over range from ourself");
        } else {
            gonePeers.remove(found.get());
            taken = takeOver(found.get());
            outbox.info(taken + " IPs taken over from " + peers.id(found.get()) + ", as an operator has ordered");
        }
        outbox.reply(request, new TakenOver(taken));
    }

    private long takeOver(PeerName peer) {
        forget(peer);
        Ring before = ledger.ring();
        Ring after = before.transfer(peer, ledger.self(), Ring.TAKE_OVER_STEP);
        gonePeers.takenOver(peer);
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
        if (gonePeers.add(found.get(), existing.isEmpty() ? present() : existing, now)) {
            outbox.info("peer " + peers.id(found.get())
                    + " is declared gone; its IPs are taken over once it is out of reach and all others have answered");
        }
        forget(found.get());
        restart(now);
        outbox.reply(request, new Done());
    }

    /** Another peer reports that these are gone. */
    void hear(Departed told, Instant now) {
        if (!told.gone().isEmpty()) {
            told.gone().forEach(peer -> gonePeers.hear(peer, told));
            judge(now);
        }
    }

    /** The peers declared gone, to be told to others. Called at each event, so built again only after a change. */
    Departed departed() {
        if (gonePeers.changes() != told || !peers.reachable().equals(reachable)) {
            told = gonePeers.changes();
            reachable = peers.reachable();
            departed = gonePeers.tell(peers::isReachable);
        }
        return departed;
    }

    private void judge(Instant now) {
        for (PeerName peer : gonePeers.reported()) {
            boolean missed = mayTake(peer)
                    || gonePeers.remaining().contains(peer)
                    || ledger.rivals().names().contains(peer);
            if (!missed || peers.isReachable(peer)) {
                gonePeers.reject(peer);
            } else if (peers.isMissing(peer, ABSENCE, now)) {
                gonePeers.accept(peer, now);
                forget(peer);
                restart(now);
                outbox.info(
                        "peer " + peers.id(peer) + " is declared gone on another node, and out of reach of this one;"
                                + " its IPs are taken over once all others have answered");
            }
        }
    }

    private void forget(PeerName peer) {
        ledger.giveUp(peer);
        ledger.rivals().forget(peer);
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

    /** A peer has sent its ring itself, not through others that could have changed it. */
    void heard(PeerName peer, Instant now) {
        if (since.isPresent() && !now.isBefore(since.get().plus(GRACE))) {
            heard.add(peer);
        }
    }

    /** Whether a peer has sent its ring in the current inquiry. */
    boolean hasHeard(PeerName peer) {
        return heard.contains(peer);
    }

    private void restart(Instant now) {
        heard.clear();
        since = Optional.of(now);
    }

    /** The mesh reaches these peers. One whose space was taken over joins like a new peer. */
    void meet(Set<PeerName> reachable, Instant now) {
        ledger.rivals().see(this::mayArrive, now);
        peers.reachable(reachable, now);
        gonePeers.meet(reachable);
        recallRivals(now);
    }

    /** Awaits rivals again that are reachable again, except those declared gone, which may only seem reachable. */
    private void recallRivals(Instant now) {
        ledger.rivals().recall(peer -> mayArrive(peer) && !gonePeers.gone().contains(peer), now);
    }

    /** Whether we want to take over space, and others may want to as well. */
    boolean isReclaiming() {
        return gonePeers.gone().stream().anyMatch(this::mayTake);
    }

    /**
     * Our own space must be certain first, and the rivals must have requested the addresses that they use: a rival that
     * wants to take over space, too, might not answer us while we want to.
     */
    private boolean wantsToTake() {
        return isReclaiming() && !isInDoubt() && ledger.rivals().isEmpty();
    }

    private boolean isInDoubt() {
        return ledger.isOutdated() || !ledger.heldRanges().ranges().isEmpty();
    }

    private boolean mayTake(PeerName peer) {
        return !peers.isReachable(peer) && ownsSpace(peer);
    }

    private boolean ownsSpace(PeerName peer) {
        return ledger.ring().entries().stream().anyMatch(entry -> entry.peer().equals(peer));
    }

    /** Asks the peers that have not answered; concludes the inquiry when all have. */
    void tick(Instant now, long clock) {
        dropDeclarations(now);
        judge(now);
        abandonRivals(now);
        boolean needed = !ledger.ring().isEmpty() && (isReclaiming() || isInDoubt());
        if (!needed) {
            ask(ledger.rivals().names(), clock);
            since = Optional.empty();
            taking = false;
            return;
        }
        if (since.isEmpty() || (wantsToTake() && !taking)) {
            restart(now);
        }
        taking = wantsToTake();
        if (!conclude(now)) {
            nameSilent(now);
            query(now, clock);
        }
    }

    /** Logs the peers that have not answered, once. */
    private void nameSilent(Instant now) {
        Set<PeerName> silent = required();
        silent.removeAll(heard);
        boolean overdue =
                since.isPresent() && !now.isBefore(since.get().plus(GRACE).plus(PATIENCE));
        if (overdue && !silent.isEmpty() && !silent.equals(named)) {
            named = silent;
            String what = isReclaiming() ? "IPs of peers that are gone are taken over" : "IPs held back are handed out";
            outbox.warn("no answer yet from " + silent.stream().map(peers::id).toList() + ", needed before " + what);
        }
    }

    /** Drops declarations of peers that are still reachable after the time in which the mesh notices their end. */
    private void dropDeclarations(Instant now) {
        for (PeerName peer : gonePeers.overdue(now)) {
            if (peers.isReachable(peer)) {
                outbox.warn("peer " + peers.id(peer) + " was declared gone, but is reachable; its space stays its own");
                gonePeers.remove(peer);
            }
        }
        for (PeerName peer : gonePeers.expired(now)) {
            if (!ledger.ring().isEmpty() && !ownsSpace(peer)) {
                gonePeers.remove(peer);
            }
        }
    }

    private void abandonRivals(Instant now) {
        ledger.rivals().see(this::mayArrive, now);
        recallRivals(now);
        for (PeerName rival : ledger.rivals().overdue(now)) {
            String why = peers.isReachable(rival) ? "runs the original, which keeps to that" : "is out of reach";
            outbox.warn("peer " + rival + " of another ring " + why + "; addresses in use there may be given here");
            ledger.giveUp(rival);
        }
    }

    /** A peer of the original never leaves its ring, so it counts as unreachable. */
    private boolean mayArrive(PeerName rival) {
        return peers.isReachable(rival) && !peers.isOriginal(rival);
    }

    private Set<PeerName> required() {
        Set<PeerName> required = new TreeSet<>(ledger.ring().shares().keySet());
        if (taking) {
            required.addAll(gonePeers.remaining());
        }
        required.addAll(present());
        required.removeAll(gonePeers.gone());
        required.remove(ledger.self());
        required.remove(PeerName.UNKNOWN);
        return required;
    }

    /** The reachable peers that take part in address allocation. */
    private Set<PeerName> present() {
        return peers.nickNames().keySet().stream().filter(peers::isReachable).collect(Collectors.toSet());
    }

    private void query(Instant now, long clock) {
        boolean overdue = since.isPresent() && !now.isBefore(since.get().plus(GRACE));
        Set<PeerName> asked = overdue ? required() : new TreeSet<>();
        if (overdue && !now.isBefore(again)) {
            again = now.plus(AGAIN);
        } else {
            asked.removeAll(heard);
        }
        asked.addAll(ledger.rivals().names());
        // Also peers that have answered: perhaps before they gave us this range.
        ledger.heldRanges().ranges().forEach(doubt -> asked.add(doubt.from()));
        asked.remove(PeerName.UNKNOWN);
        ask(asked, clock);
    }

    private void ask(Set<PeerName> asked, long clock) {
        // Our nickname in a question means that we want to take over space. Questions without one are answered even by
        // peers that want to take over space themselves.
        Map<PeerName, String> names = taking ? Map.of(ledger.self(), peers.nickName(ledger.self())) : Map.of();
        AllocationState question = AllocationState.observing(clock, names);
        AllocationState telling = question.telling(departed());
        asked.stream()
                .filter(peers::isReachable)
                .forEach(peer -> outbox.unicast(peer, new RingUpdate(peers.isOriginal(peer) ? question : telling)));
    }

    /** Draws the conclusions if all have answered; returns whether the inquiry is over. */
    boolean conclude(Instant now) {
        Set<PeerName> required = required();
        boolean early = since.isEmpty() || now.isBefore(since.get().plus(GRACE)) || (wantsToTake() && !taking);
        if (early || !heard.containsAll(required)) {
            return false;
        }
        boolean alone =
                required.isEmpty() && (expected > 1 || !peers.reachable().isEmpty());
        Instant begun = since.get();
        if (!alone && isInDoubt()) {
            ledger.trust();
            ledger.heldRanges().settle(doubt -> !doubt.since().isAfter(begun));
            ledger.settle();
            outbox.info("the other owners agree on what is ours");
        }
        for (PeerName peer : List.copyOf(gonePeers.gone())) {
            if (taking && mayTake(peer) && !isInDoubt()) {
                long taken = takeOver(peer);
                outbox.info(taken + " IPs taken over from " + peers.id(peer) + ", which was declared gone");
            }
        }
        since = Optional.empty();
        heard.clear();
        named = Set.of();
        return true;
    }
}
