package io.fastdp.ipam;

import io.fastdp.ipam.AllocatorEffect.Persist;
import io.fastdp.ipam.AllocatorEffect.Publish;
import io.fastdp.ipam.AllocatorEvent.Allocate;
import io.fastdp.ipam.AllocatorEvent.CallerGone;
import io.fastdp.ipam.AllocatorEvent.MessageReceived;
import io.fastdp.ipam.AllocatorEvent.NetworksExcluded;
import io.fastdp.ipam.AllocatorEvent.PeersExpected;
import io.fastdp.ipam.AllocatorEvent.PeersReachable;
import io.fastdp.ipam.AllocatorEvent.Request;
import io.fastdp.ipam.AllocatorEvent.Start;
import io.fastdp.ipam.AllocatorEvent.StateReceived;
import io.fastdp.ipam.AllocatorEvent.Tick;
import io.fastdp.ipam.AllocatorEvent.WeaveNetPeers;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.gossip.AllocationMessage.Denied;
import io.fastdp.ipam.gossip.AllocationMessage.RingUpdate;
import io.fastdp.ipam.gossip.AllocationMessage.SpaceRequest;
import io.fastdp.ipam.gossip.AllocationState;
import io.fastdp.ipam.gossip.DepartureNotice;
import io.fastdp.ipam.ring.Ring;
import io.fastdp.mesh.peer.PeerName;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoubleSupplier;

/**
 * The state machine of IP address allocation (IPAM) on one peer. {@link #handle} takes one event at a time, dispatches
 * it to the responsible class, and returns the effects that the caller must carry out; {@link AllocationRequestHandler}
 * chooses new addresses. It does no I/O and is not thread-safe.
 *
 * <p>After each event, the allocator checks two invariants. The addresses that it allocates from must agree with the
 * ring (the map of which peer owns which range), and each address in use must have one owner. If an invariant is
 * broken, {@link #handle} throws and returns none of the event's effects. The allocator must then be replaced by one
 * that starts from the last saved state.
 */
public final class Allocator implements AllocatorLogic {
    private final AllocatorConfig config;
    private final AllocatorOutbox outbox = new AllocatorOutbox();
    private final AddressLedger ledger;
    private final PeerDirectory peers;
    private final ElectionDriver election;
    private final SpaceExchange exchange;
    private final RangeTakeover takeover;
    private final RingReceiver ringReceiver;
    private final StateQueryScheduler queries;
    private final AddressConflictDetector clashes;
    private final AllocatorStartup startup;
    private final RequestHandler requests;
    private final AllocatorStatusBuilder view;
    private final MonotonicTime time = new MonotonicTime();
    private DepartureNotice announced = DepartureNotice.NONE;
    private AllocatorMetadata metadata = AllocatorMetadata.NONE;
    /** The change count at which {@link #metadata} was built. */
    private int metadataChanges;

    private AllocatorMetadata savedMetadata = AllocatorMetadata.NONE;

    private Allocator(AllocatorConfig config, DoubleSupplier random) {
        this.config = config;
        this.ledger = new AddressLedger(config.universe(), config.self().name());
        this.peers = new PeerDirectory(config.self());
        this.election = new ElectionDriver(config, ledger, outbox);
        this.exchange = new SpaceExchange(ledger, peers, outbox, random);
        this.takeover = new RangeTakeover(ledger, peers, outbox, exchange);
        this.ringReceiver = new RingReceiver(ledger, peers, outbox, election, exchange, takeover::hasHeard);
        this.queries = new StateQueryScheduler(ledger, peers, outbox);
        this.clashes = new AddressConflictDetector(ledger, peers, outbox);
        this.startup = new AllocatorStartup(config, ledger, outbox, election, takeover, exchange);
        this.requests = new RequestHandler(config, ledger, peers, outbox, exchange, election, takeover);
        this.view = new AllocatorStatusBuilder(config, ledger, peers, election, requests.pending());
    }

    /**
     * Creates an allocator that waits for {@link AllocatorEvent.Start}.
     *
     * @param random uniform numbers, 0 inclusive to 1 exclusive
     */
    public static Allocator open(AllocatorConfig config, DoubleSupplier random) {
        return new Allocator(config, random);
    }

    /**
     * Handles one event.
     *
     * @param now the time of day, which is sent to other peers; timeouts here are not affected when the clock is set
     * @return the effects to carry out, in order
     * @throws RuntimeException if an invariant is violated, or would have been
     */
    @Override
    public List<AllocatorEffect> handle(AllocatorEvent event, Instant now) {
        pass(event, time.at(now), now.getEpochSecond());
        Optional<String> fault = ledger.fault();
        if (fault.isPresent()) {
            throw new IllegalStateException("inconsistent allocator state: " + fault.get());
        }
        List<AllocatorEffect> effects = new ArrayList<>(4);
        finish(event, effects, now);
        return effects;
    }

    /** Dispatches the event. {@code now} is monotonic time, and {@code clock} is the wall clock in seconds. */
    private void pass(AllocatorEvent event, Instant now, long clock) {
        switch (event) {
            case Request request -> requests.handle(request, now);
            case StateReceived received -> take(received.source(), received.state(), false, now);
            case MessageReceived received -> message(received, now);
            case Tick _ -> tick(now, clock);
            case Start start -> {
                startup.start(start, now);
                quarantineIfSeparated();
            }
            case PeersReachable reachable -> meet(reachable.peers(), now);
            case WeaveNetPeers weaveNetPeers -> peers.weaveNetPeers(weaveNetPeers.peers());
            case AllocatorEvent.NickNamesRestored restored ->
                peers.restore(restored.nickNames(), ledger.ring().shares().keySet()::contains);
            case PeersExpected expected -> {
                election.expect(expected.peers());
                takeover.expect(expected.peers());
            }
            case NetworksExcluded excluded -> ledger.exclude(excluded.networks());
            case AllocatorEvent.FixedRangeChanged fixed -> ledger.fix(fixed.range(), fixed.holders());
            case AllocatorEvent.ReuseDelayed reuse -> ledger.recentReleases().setDelay(reuse.delay());
            case AllocatorEvent.ComparingRing comparing -> ledger.setComparing(comparing.inProgress());
            case CallerGone gone -> requests.cancel(gone.request());
        }
        if (ledger.takeSpaceChanged()) {
            clashes.prune(now);
            exchange.grantWanted(now);
            requests.retry(now, false);
            ledger.takeSpaceChanged();
        }
    }

    private void meet(Set<PeerName> reachable, Instant now) {
        Set<PeerName> before = peers.reachable();
        takeover.meet(reachable, now);
        quarantineIfSeparated();
        if (!before.containsAll(reachable)) {
            exchange.askForStrays(now);
            requests.retry(now, false);
        }
    }

    /** Returns whether the owner of some range is unreachable. */
    private boolean quarantineIfSeparated() {
        boolean separated = ledger.ring().entries().stream()
                .anyMatch(entry -> !entry.peer().isUnknown() && !peers.isReachable(entry.peer()));
        if (separated) {
            ledger.quarantine().onPeerUnreachable();
        }
        return separated;
    }

    private void tick(Instant now, long clock) {
        clashes.prune(now);
        if (requests.isShutDown()) {
            return;
        }
        if (!quarantineIfSeparated()) {
            ledger.quarantine().onConnectedTick();
        }
        peers.announceRestored(now);
        election.tick();
        takeover.tick(now, clock);
        exchange.tick(now);
        requests.retry(now, true);
    }

    private void message(MessageReceived received, Instant now) {
        PeerName source = received.source();
        switch (received.message()) {
            case RingUpdate update -> {
                take(Optional.of(source), update.state(), true, now);
                exchange.answered(source, now);
            }
            case SpaceRequest request -> requested(source, request.range(), now);
            case Denied denied -> {
                exchange.answered(source, now);
                requests.denied(source, denied.range());
                clashes.denied(source, denied.range());
                if (queries.noted(source, denied.range())) {
                    answer(source, queries.isTaking(source), now);
                }
            }
        }
    }

    private void requested(PeerName source, Span range, Instant now) {
        boolean invalidSender = source.equals(ledger.self()) || source.isUnknown();
        if (requests.isShutDown() || invalidSender || ledger.ring().isEmpty()) {
            return;
        }
        exchange.requested(source, range, now);
        clashes.asked(source, range, now);
        boolean mayMislead = takeover.isReclaiming() || ledger.hasStrays();
        if (!mayMislead || peers.runsWeaveNet(source)) {
            // Otherwise the peer could mistake this update for the reply to a state query.
            outbox.update(source);
        }
    }

    /** Answers a peer's state query, unless the reply must be deferred. */
    private void answer(PeerName asker, boolean taking, Instant now) {
        if (!(taking && takeover.defersTo(asker, now)) && queries.mayAnswer(asker, taking)) {
            outbox.update(asker);
        }
    }

    private long freeAt(PeerName peer) {
        return ledger.ring().freeAtOthers(ledger.universe()).getOrDefault(peer, 0L);
    }

    private void take(Optional<PeerName> source, AllocationState state, boolean alone, Instant now) {
        peers.learn(state.nickNames());
        takeover.recordReport(state.departed(), now);
        Optional<Ring> ring = state.ring().filter(received -> !received.isEmpty());
        if (ring.isPresent()) {
            if (requests.isShutDown()) {
                return;
            }
            long free = source.map(this::freeAt).orElse(0L);
            ringReceiver.take(source, ring.get(), now);
            source.filter(peer -> freeAt(peer) > free).ifPresent(exchange::gained);
            if (alone && source.isPresent() && ring.get().self().equals(source.get())) {
                takeover.heard(source.get(), now);
                takeover.conclude(now);
                if (ring.get().seeds().equals(ledger.ring().seeds())) {
                    ledger.settle(source.get());
                }
            }
        } else if (!ledger.ring().isEmpty()) {
            if (alone) {
                boolean taking = !state.nickNames().isEmpty();
                source.ifPresent(asker -> answer(asker, taking, now));
            } else {
                source.ifPresent(outbox::update);
            }
        } else if (state.claims().isPresent()) {
            election.merge(state.claims().get());
        } else if (source.isPresent() && election.votes()) {
            election.need();
        }
    }

    private void finish(AllocatorEvent event, List<AllocatorEffect> effects, Instant now) {
        boolean changed = ledger.takeRingChanged();
        // An allocation that succeeds at once changes no other state.
        boolean sendsState = changed || outbox.sendsState();
        boolean others = sendsState || !(event instanceof Allocate);
        if (others) {
            changed |= takeChanged(sendsState
                    || event instanceof Tick
                    || event instanceof NetworksExcluded
                    || event instanceof AllocatorEvent.FixedRangeChanged);
        }
        List<AllocatorChange> changes = ledger.takeChanges();
        if (others && !metadata().equals(savedMetadata)) {
            changes.add(new AllocatorChange.MetadataChanged(metadata));
            savedMetadata = metadata;
        }
        if (!changes.isEmpty()) {
            effects.add(new Persist(changes));
        }
        Optional<AllocationState> state = changed || outbox.sendsState() ? Optional.of(state(now)) : Optional.empty();
        if (state.isPresent()) {
            effects.add(new Publish(state.get()));
        }
        outbox.drainTo(effects, state);
    }

    /** Returns whether there is a change to gossip. If {@code free} is true, changed free counts are included. */
    private boolean takeChanged(boolean free) {
        if (free) {
            ledger.reportFree();
        }
        DepartureNotice before = announced;
        announced = takeover.departed();
        boolean changed = !announced.equals(before);
        changed |= ledger.takeRingChanged();
        changed |= election.takeChanged();
        changed |= peers.takeChanged();
        return changed;
    }

    /** Returns the metadata to persist. It is rebuilt only after a change. */
    private AllocatorMetadata metadata() {
        int changes = ledger.changes()
                + exchange.wanted().changes()
                + takeover.departedPeers().changes();
        Set<PeerName> holders = ledger.splitBrainPeers().holdersWithoutSpace(ledger.ring());
        if (changes != metadataChanges
                || !holders.equals(metadata.holders())
                || !election.ballot().equals(metadata.ballot())) {
            metadataChanges = changes;
            metadata = new AllocatorMetadata(
                    election.ballot(),
                    ledger.unconfirmedSpans(),
                    ledger.splitBrainPeers().names(),
                    exchange.wanted().lasting(),
                    takeover.departedPeers().gone(),
                    takeover.departedPeers().remaining(),
                    holders,
                    ledger.splitBrainPeers().lost());
        }
        return metadata;
    }

    private AllocationState state(Instant now) {
        long clock = now.getEpochSecond();
        if (!ledger.ring().isEmpty()) {
            return AllocationState.of(clock, peers.nickNames(), ledger.ring()).withDepartures(announced);
        }
        return election.votes()
                ? AllocationState.electing(clock, peers.nickNames(), election.claims())
                : AllocationState.observing(clock, peers.nickNames());
    }

    /** The state for reports and status pages. */
    @Override
    public AllocatorStatus status() {
        return view.status(clashes.found(), ringReceiver.losing(), takeover);
    }

    /** Returns everything that must survive a restart. The result is valid until the next event. */
    @Override
    public AllocatorSnapshot snapshot() {
        return new AllocatorSnapshot(ledger.ring(), ledger.assignments(), metadata());
    }

    /** Returns the current ring. */
    public Ring ring() {
        return ledger.ring();
    }

    @Override
    public String toString() {
        return "allocator of " + config.self() + ", " + ledger.space();
    }

    /**
     * Derives monotonic time from a wall clock that may be stepped. Ticks arrive every five seconds, so a much longer
     * gap between two events is a clock step and is capped. Not thread-safe.
     */
    static final class MonotonicTime {
        /** The longest step. It is shorter than the timeouts that prevent duplicate addresses. */
        private static final Duration LONGEST = Duration.ofSeconds(10);

        private Instant shown = Instant.EPOCH;
        private Instant steady = Instant.EPOCH;

        /** Returns the monotonic time for the wall-clock time {@code now}. */
        Instant at(Instant now) {
            if (now.isAfter(shown)) {
                Instant most = shown.plus(LONGEST);
                steady = steady.plus(Duration.between(shown, now.isBefore(most) ? now : most));
            }
            shown = now;
            return steady;
        }
    }
}
