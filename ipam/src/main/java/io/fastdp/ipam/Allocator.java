package io.fastdp.ipam;

import io.fastdp.ipam.AllocatorEffect.Persist;
import io.fastdp.ipam.AllocatorEffect.Publish;
import io.fastdp.ipam.AllocatorEvent.Allocate;
import io.fastdp.ipam.AllocatorEvent.CallerGone;
import io.fastdp.ipam.AllocatorEvent.ContainerDestroyed;
import io.fastdp.ipam.AllocatorEvent.ContainerDied;
import io.fastdp.ipam.AllocatorEvent.ContainerStarted;
import io.fastdp.ipam.AllocatorEvent.ContainersRunning;
import io.fastdp.ipam.AllocatorEvent.MessageReceived;
import io.fastdp.ipam.AllocatorEvent.OriginalPeers;
import io.fastdp.ipam.AllocatorEvent.PeersExpected;
import io.fastdp.ipam.AllocatorEvent.PeersReachable;
import io.fastdp.ipam.AllocatorEvent.Request;
import io.fastdp.ipam.AllocatorEvent.Start;
import io.fastdp.ipam.AllocatorEvent.StateReceived;
import io.fastdp.ipam.AllocatorEvent.Tick;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.gossip.AllocationMessage.Denied;
import io.fastdp.ipam.gossip.AllocationMessage.RingUpdate;
import io.fastdp.ipam.gossip.AllocationMessage.SpaceRequest;
import io.fastdp.ipam.gossip.AllocationState;
import io.fastdp.ipam.gossip.Departed;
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
 * Passes each event to its part; {@link Allocations} chooses a new address. Passive and confined to one thread:
 * {@link #handle} takes one event after the other and returns the required actions.
 *
 * <p>After each event the invariants are checked: ring and space agree, and each address in use has one owner. If one
 * is broken, {@link #handle} throws and none of the event's effects are returned. The allocator must then be replaced
 * by one that starts from the last saved state.
 */
public final class Allocator {
    private final AllocatorConfig config;
    private final AllocatorOutbox outbox = new AllocatorOutbox();
    private final Ledger ledger;
    private final PeerDirectory peers;
    private final ElectionDriver election;
    private final SpaceExchange exchange;
    private final TakeOvers takeOvers;
    private final RingIntake intake;
    private final StateQuestions questions;
    private final Clashes clashes;
    private final DeadContainers containers;
    private final StartUp startUp;
    private final Requests requests;
    private final StatusBuilder view;
    private final SteadyTime time = new SteadyTime();
    private Departed told = Departed.NONE;
    private AllocatorMemory memory = AllocatorMemory.NONE;
    /** The change count at which {@link #memory} was built. */
    private int remembered;

    private AllocatorMemory savedMemory = AllocatorMemory.NONE;

    private Allocator(AllocatorConfig config, DoubleSupplier random) {
        this.config = config;
        this.ledger = new Ledger(config.universe(), config.self().name());
        this.peers = new PeerDirectory(config.self());
        this.election = new ElectionDriver(config, ledger, outbox);
        this.exchange = new SpaceExchange(ledger, peers, outbox, random);
        this.takeOvers = new TakeOvers(ledger, peers, outbox, exchange);
        this.intake = new RingIntake(ledger, peers, outbox, election, exchange, takeOvers::hasHeard);
        this.questions = new StateQuestions(ledger, peers, outbox);
        this.clashes = new Clashes(ledger, peers, outbox);
        this.containers = new DeadContainers(ledger, outbox, exchange);
        this.startUp = new StartUp(config, ledger, outbox, election, takeOvers, exchange);
        Allocations allocations = new Allocations(config, ledger, outbox, exchange, election);
        AddressClaims claims = new AddressClaims(config, ledger, peers, outbox, exchange, election, containers::isDead);
        this.requests = new Requests(ledger, peers, outbox, exchange, election, containers, allocations, claims);
        this.view = new StatusBuilder(config, ledger, peers, election, requests.pending());
    }

    /**
     * An allocator that awaits {@link AllocatorEvent.Start}.
     *
     * @param random uniform numbers, 0 inclusive to 1 exclusive
     */
    public static Allocator open(AllocatorConfig config, DoubleSupplier random) {
        return new Allocator(config, random);
    }

    /**
     * Takes in one event.
     *
     * @param now the time of day, which is sent to other peers; timeouts here are not affected when the clock is set
     * @return what to do, in order
     * @throws RuntimeException an invariant broke, or would have
     */
    public List<AllocatorEffect> handle(AllocatorEvent event, Instant now) {
        pass(event, time.at(now), now.getEpochSecond());
        Optional<String> fault = ledger.fault();
        if (fault.isPresent()) {
            throw new IllegalStateException("records contradict each other: " + fault.get());
        }
        List<AllocatorEffect> effects = new ArrayList<>(4);
        finish(event, effects, now);
        return effects;
    }

    /** Passes the event to its part; at steady time {@code now}, while the clock shows {@code clock} seconds. */
    private void pass(AllocatorEvent event, Instant now, long clock) {
        if (event instanceof AllocatorEvent.TakeOver takeOver) {
            requests.unlessShutDown(takeOver, () -> takeOvers.takeOver(takeOver.request(), takeOver.peer()));
        } else if (event instanceof AllocatorEvent.PeerDeclaredGone gone) {
            requests.unlessShutDown(
                    gone, () -> takeOvers.declareGone(gone.request(), gone.peer(), gone.remaining(), now));
        } else if (event instanceof Request request) {
            requests.handle(request, now);
        } else if (event instanceof StateReceived received) {
            take(received.source(), received.state(), false, now);
        } else if (event instanceof MessageReceived received) {
            message(received, now);
        } else if (event instanceof Tick) {
            tick(now, clock);
        } else if (event instanceof Start start) {
            startUp.start(start, now);
        } else {
            notice(event, now);
        }
        if (ledger.takeRegrouped()) {
            clashes.prune(now);
            exchange.grantWanted(now);
            requests.retry(now, false);
            ledger.takeRegrouped();
        }
    }

    private void notice(AllocatorEvent event, Instant now) {
        if (event instanceof PeersReachable reachable) {
            Set<PeerName> before = peers.reachable();
            takeOvers.meet(reachable.peers(), now);
            if (!before.containsAll(reachable.peers())) {
                exchange.askForStrays(now);
                if (!requests.pending().isEmpty()) {
                    requests.retry(now, false);
                }
            }
        } else if (event instanceof OriginalPeers originals) {
            peers.originals(originals.peers());
        } else if (event instanceof PeersExpected expected) {
            election.expect(expected.peers());
            takeOvers.expect(expected.peers());
        } else if (event instanceof CallerGone gone) {
            requests.cancel(gone.request());
        } else if (event instanceof ContainerStarted started) {
            containers.alive(started.identifier());
        } else if (event instanceof ContainerDied died) {
            containers.died(died.identifier(), now);
            requests.cancel(died.identifier());
        } else if (event instanceof ContainerDestroyed destroyed) {
            containers.destroyed(destroyed.identifier(), now);
        } else if (event instanceof ContainersRunning running) {
            containers.prune(running.identifiers(), now);
        } else {
            throw new IllegalArgumentException("unknown case: " + event);
        }
    }

    private void tick(Instant now, long clock) {
        containers.tick(now);
        clashes.prune(now);
        if (requests.isShutDown()) {
            return;
        }
        election.tick();
        takeOvers.tick(now, clock);
        exchange.tick(now);
        requests.retry(now, true);
    }

    private void message(MessageReceived received, Instant now) {
        PeerName source = received.source();
        if (received.message() instanceof RingUpdate update) {
            take(Optional.of(source), update.state(), true, now);
            exchange.answered(source, now);
        } else if (received.message() instanceof SpaceRequest request) {
            requested(source, request.range(), now);
        } else if (received.message() instanceof Denied denied) {
            exchange.answered(source, now);
            requests.denied(source, denied.range());
            clashes.denied(source, denied.range());
            if (questions.noted(source, denied.range())) {
                answer(source, questions.isTaking(source), now);
            }
        } else {
            throw new IllegalArgumentException("unknown case: " + received.message());
        }
    }

    private void requested(PeerName source, Span range, Instant now) {
        boolean stranger = source.equals(ledger.self()) || source.isUnknown();
        if (requests.isShutDown() || stranger || ledger.ring().isEmpty()) {
            return;
        }
        exchange.requested(source, range, now);
        clashes.asked(source, range, now);
        boolean mayMislead = takeOvers.isReclaiming() || ledger.hasStrays();
        if (!mayMislead || peers.isOriginal(source)) {
            // Otherwise the peer could take this for the answer to a question about our state.
            outbox.update(source);
        }
    }

    /** Answers a peer's question about our state, unless it has to wait. */
    private void answer(PeerName asker, boolean taking, Instant now) {
        if (!(taking && takeOvers.defersTo(asker, now)) && questions.mayAnswer(asker, taking)) {
            outbox.update(asker);
        }
    }

    private long freeAt(PeerName peer) {
        return ledger.ring().freeAtOthers(ledger.universe()).getOrDefault(peer, 0L);
    }

    private void take(Optional<PeerName> source, AllocationState state, boolean alone, Instant now) {
        peers.learn(state.nickNames());
        takeOvers.hear(state.departed(), now);
        Optional<Ring> ring = state.ring().filter(received -> !received.isEmpty());
        if (ring.isPresent()) {
            if (requests.isShutDown()) {
                return;
            }
            long free = source.map(this::freeAt).orElse(0L);
            intake.take(source, ring.get(), now);
            source.filter(peer -> freeAt(peer) > free).ifPresent(exchange::gained);
            if (alone && source.isPresent() && ring.get().self().equals(source.get())) {
                takeOvers.heard(source.get(), now);
                takeOvers.conclude(now);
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
        boolean news = ledger.takeRingNews();
        // An address that is given at once changes no other part.
        boolean tells = news || outbox.tellsState();
        boolean others = tells || !(event instanceof Allocate);
        if (others) {
            news |= takeNews(tells || event instanceof Tick);
        }
        List<AllocatorChange> changes = ledger.takeChanges();
        if (others && !memory().equals(savedMemory)) {
            changes.add(new AllocatorChange.MemoryChanged(memory));
            savedMemory = memory;
        }
        if (!changes.isEmpty()) {
            effects.add(new Persist(changes));
        }
        Optional<AllocationState> state = news || outbox.tellsState() ? Optional.of(state(now)) : Optional.empty();
        if (state.isPresent()) {
            effects.add(new Publish(state.get()));
        }
        outbox.drainTo(effects, state);
    }

    /** Whether there is something new to tell other peers; {@code free} if our free addresses count as such. */
    private boolean takeNews(boolean free) {
        if (free) {
            ledger.reportFree();
        }
        Departed before = told;
        told = takeOvers.departed();
        boolean news = !told.equals(before);
        news |= ledger.takeRingNews();
        news |= election.takeNews();
        news |= peers.takeNews();
        return news;
    }

    /** Built again only after a change. */
    private AllocatorMemory memory() {
        int changes = ledger.changes()
                + exchange.wanted().changes()
                + takeOvers.gonePeers().changes();
        Set<PeerName> holders = ledger.rivals().holdersWithoutSpace(ledger.ring());
        if (changes != remembered
                || !holders.equals(memory.holders())
                || !election.ballot().equals(memory.ballot())) {
            remembered = changes;
            memory = new AllocatorMemory(
                    election.ballot(),
                    ledger.saveableDoubts(),
                    ledger.rivals().names(),
                    exchange.wanted().lasting(),
                    takeOvers.gonePeers().gone(),
                    takeOvers.gonePeers().remaining(),
                    holders,
                    ledger.rivals().lost());
        }
        return memory;
    }

    private AllocationState state(Instant now) {
        long clock = now.getEpochSecond();
        if (!ledger.ring().isEmpty()) {
            return AllocationState.of(clock, peers.nickNames(), ledger.ring()).telling(told);
        }
        return election.votes()
                ? AllocationState.electing(clock, peers.nickNames(), election.claims())
                : AllocationState.observing(clock, peers.nickNames());
    }

    /** The state for reports and status pages. */
    public AllocatorStatus status() {
        return view.status(clashes.found(), intake.losing(), takeOvers.unclaimed());
    }

    /** All that must survive a restart. Valid until the next event. */
    public AllocatorSnapshot snapshot() {
        return new AllocatorSnapshot(ledger.ring(), ledger.holdings(), memory());
    }

    /** The ring as it stands. */
    public Ring ring() {
        return ledger.ring();
    }

    @Override
    public String toString() {
        return "allocator of " + config.self() + ", " + ledger.space();
    }

    /**
     * Time that never goes back, derived from a clock that may be set. A tick every five seconds bounds the time between
     * two events, so a longer step of the clock is cut. Confined.
     */
    static final class SteadyTime {
        /** The longest step: less than the timeouts that keep addresses from being handed out twice. */
        private static final Duration LONGEST = Duration.ofSeconds(10);

        private Instant shown = Instant.EPOCH;
        private Instant steady = Instant.EPOCH;

        /** Our time when the clock shows {@code now}. */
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
