package io.fastdp.ipam.service;

import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.gossip.AllocationCodec;
import io.fastdp.ipam.gossip.AllocationState;
import io.fastdp.ipam.ring.Ring;
import io.fastdp.ipam.service.BatchProcessor.Job;
import io.fastdp.mesh.gossip.ComparedGossiper;
import io.fastdp.mesh.gossip.Delivery;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.wire.ProtocolException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes gossip between the IP address allocator and the other peers, on the gossip channel (named topic) {@code
 * IPallocation}. It decodes received payloads and queues them for the allocator. It encodes the allocator's latest
 * state whenever the mesh sends a message.
 *
 * <p>A malformed payload closes the connection on which it arrived. So does a state that the allocator refuses, but
 * only after the allocator has processed it.
 *
 * <p>Thread-safe: the mesh calls the gossip methods on its event loop, and the allocator's thread calls {@link
 * #publish}.
 */
final class AllocationGossip implements ComparedGossiper {
    /** Name of the channel. */
    static final String CHANNEL = "IPallocation";

    /**
     * Messages that may wait for the allocator. Dropped ones are repeated by the periodic gossip, or asked for again.
     */
    static final int MAX_WAITING = 256;

    private static final Logger LOG = LoggerFactory.getLogger(AllocationGossip.class);

    private final Consumer<Job> inbox;
    private final ClockSkewDetector clocks;
    private final AtomicReference<@Nullable Published> published = new AtomicReference<>();
    private final AtomicReference<@Nullable RingComparison> comparison = new AtomicReference<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private final GossipData whole = new NewestState(Set.of(SHARED));

    /**
     * Creates a gossiper that has no state to send yet.
     *
     * @param inbox takes messages as they arrive; must not block
     * @param clocks receives the timestamp of each received state
     */
    AllocationGossip(Consumer<Job> inbox, ClockSkewDetector clocks) {
        this.inbox = inbox;
        this.clocks = clocks;
    }

    /** Sends this state from here on. */
    void publish(AllocationState state) {
        published.set(new Published(state));
    }

    /**
     * Holds the allocator's free addresses back until its ring has been compared with those of other peers.
     *
     * @param others how many other peers are expected
     */
    RingComparison beginComparison(int others) {
        inbox.accept(Job.ours(new AllocatorEvent.ComparingRing(true)));
        RingComparison begun = new RingComparison(others, () -> {
            comparison.set(null);
            inbox.accept(Job.ours(new AllocatorEvent.ComparingRing(false)));
        });
        comparison.set(begun);
        return begun;
    }

    @Override
    public void onOffer(PeerName neighbour, Map<PeerName, Long> offered) {
        RingComparison running = comparison.get();
        Long digest = offered.get(SHARED);
        if (running != null && digest != null) {
            running.offered(neighbour, digest, digests().getOrDefault(SHARED, 0L));
        }
    }

    /** What to send: the state that is published at the moment of sending. */
    GossipData newest() {
        return whole;
    }

    /** Makes room for another message after one was handled. */
    void taken() {
        waiting.decrementAndGet();
    }

    @Override
    public void onUnicast(PeerName source, byte[] payload, Delivery delivery) throws ProtocolException {
        var message = AllocationCodec.decodeMessage(payload);
        deliver(new Job(new AllocatorEvent.MessageReceived(source, message), delivery, false));
    }

    @Override
    public void onBroadcast(PeerName source, byte[] payload, Delivery delivery) throws ProtocolException {
        receive(Optional.of(source), payload, delivery);
    }

    @Override
    public void onGossip(byte[] payload, Delivery delivery) throws ProtocolException {
        receive(Optional.empty(), payload, delivery);
    }

    private void receive(Optional<PeerName> source, byte[] payload, Delivery delivery) throws ProtocolException {
        AllocationState state = AllocationCodec.decodeState(payload);
        clocks.observe(source, state.now());
        boolean isQueued =
                deliver(new Job(new AllocatorEvent.StateReceived(source, state), delivery, source.isPresent()));
        RingComparison running = comparison.get();
        if (isQueued && running != null) {
            state.ring()
                    .filter(ring -> !ring.isEmpty())
                    .ifPresent(ring ->
                            running.received(ring.self(), StateDigests.of(state).getOrDefault(SHARED, 0L)));
        }
    }

    /** Returns false if the job was dropped. */
    private boolean deliver(Job job) {
        if (waiting.incrementAndGet() > MAX_WAITING) {
            waiting.decrementAndGet();
            LOG.debug("dropped a message on channel {}: {} are waiting", CHANNEL, MAX_WAITING);
            return false;
        }
        inbox.accept(job);
        return true;
    }

    @Override
    public void onUnicast(PeerName source, byte[] payload) throws ProtocolException {
        onUnicast(source, payload, Job.OURS);
    }

    @Override
    public Optional<GossipData> onBroadcast(PeerName source, byte[] payload) throws ProtocolException {
        onBroadcast(source, payload, Job.OURS);
        return Optional.empty();
    }

    @Override
    public Optional<GossipData> onGossip(byte[] payload) throws ProtocolException {
        onGossip(payload, Job.OURS);
        return Optional.empty();
    }

    @Override
    public Optional<GossipData> complete() {
        return published.get() == null ? Optional.empty() : Optional.of(newest());
    }

    /**
     * Returns a hash of each part of the state, so that a neighbour can fetch only the parts that differ. A state with
     * a ring (the map of range owners) is a single part. During the election of the first owners, each peer's Paxos
     * votes are a separate part, and a peer broadcasts only its own. With the votes of 200 peers, each message would
     * otherwise be 300 kB.
     */
    @Override
    public Map<PeerName, Long> digests() {
        Published state = published.get();
        return state == null ? Map.of() : state.digests();
    }

    @Override
    public Optional<GossipData> parts(Set<PeerName> owners) {
        return Optional.of(new NewestState(owners));
    }

    @Override
    public Optional<GossipData> reminder() {
        return Optional.of(new NewestState(Set.of()));
    }

    /**
     * Encodes the parts of these owners. Without owners the payload carries only the time of day, except that a peer
     * without space sends its ring. The ring does not show that such a peer holds a copy, and the others must wait for
     * its addresses if they abandon that ring.
     */
    private byte[] payload(Published now, Set<PeerName> owners) {
        Optional<Ring> ring = now.state.ring();
        if (owners.isEmpty() && ring.filter(ours -> ours.ownedSpans().isEmpty()).isEmpty()) {
            return AllocationCodec.encodeState(AllocationState.observing(clocks.seconds(), Map.of()));
        }
        return ring.isPresent() || owners.contains(SHARED)
                ? now.payload()
                : AllocationCodec.encodeState(now.state.only(owners));
    }

    /** A state with its encoded form and its digests, which are made at first use. */
    private static final class Published {
        private final AllocationState state;

        private byte @Nullable [] payload;
        private @Nullable Map<PeerName, Long> digests;

        Published(AllocationState state) {
            this.state = state;
        }

        synchronized byte[] payload() {
            if (payload == null) {
                payload = AllocationCodec.encodeState(state);
            }
            return payload;
        }

        synchronized Map<PeerName, Long> digests() {
            if (digests == null) {
                digests = StateDigests.of(state);
            }
            return digests;
        }
    }

    private final class NewestState implements GossipData {
        private final Set<PeerName> owners;

        NewestState(Set<PeerName> owners) {
            this.owners = owners;
        }

        @Override
        public List<byte[]> encode() {
            Published state = published.get();
            return state == null ? List.of() : List.of(payload(state, owners));
        }

        @Override
        public GossipData merge(GossipData later) {
            Set<PeerName> both = new HashSet<>(owners);
            both.addAll(((NewestState) later).owners);
            return new NewestState(both);
        }

        @Override
        public Optional<GossipData> brief(PeerName source) {
            return Optional.of(new NewestState(Set.of(source)));
        }
    }
}
