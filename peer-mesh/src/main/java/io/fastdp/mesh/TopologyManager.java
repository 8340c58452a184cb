package io.fastdp.mesh;

import io.fastdp.mesh.connection.MeshScheduler;
import io.fastdp.mesh.connection.RateLimit;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.gossip.Gossiper;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.mesh.topology.ConnectionSummary;
import io.fastdp.mesh.topology.DescriptionChange;
import io.fastdp.mesh.topology.PeerDescription;
import io.fastdp.mesh.topology.PeerRemoval;
import io.fastdp.mesh.topology.PeerSummary;
import io.fastdp.mesh.topology.Routes;
import io.fastdp.mesh.topology.Topology;
import io.fastdp.mesh.topology.TopologyMerge;
import io.fastdp.mesh.wire.ProtocolException;
import io.fastdp.mesh.wire.TopologyCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains this peer's copy of the mesh topology: which peers exist and how they are connected. No other class changes
 * the topology. It handles topology gossip, announces local changes, recalculates routes and removes unreachable peers.
 * It also resolves collisions of short ids, the 12 bits that stand for a peer in a VXLAN tunnel id. Confined to the
 * mesh's event loop, except for {@link #view}.
 */
final class TopologyManager implements Gossiper {
    static final String CHANNEL = "topology";

    private static final Duration RECALCULATION_DELAY = Duration.ofMillis(100);
    private static final Duration COLLECTION_DELAY = Duration.ofSeconds(1);
    private static final Duration ANNOUNCEMENT_DELAY = Duration.ofSeconds(1);

    /**
     * How many established connections are announced at once, since no frame uses them before both ends know. Further
     * ones are announced together, so that a node that connects to hundreds at a time does not flood them.
     */
    private static final int PROMPT_ANNOUNCEMENTS = 10;

    /** See {@link #settlingTime}. */
    private static final Duration SETTLING_FOR_EACH = Duration.ofMillis(10);

    private static final Duration LONGEST_SETTLING = Duration.ofSeconds(5);

    private static final Logger log = LoggerFactory.getLogger(TopologyManager.class);

    private final PeerName self;
    private final RandomGenerator random;
    private final Dependencies dependencies;
    private final CoalescedTask recalculation;
    private final CoalescedTask collection;
    private final CoalescedTask announcement;
    private final RateLimit prompt;
    private final MeshScheduler scheduler;
    private final Set<PeerName> toAnnounce = new TreeSet<>();
    private final Set<PeerName> toPassOn = new TreeSet<>();

    /** The peers whose connections to this one have changed since version {@link #announced}. */
    private final Set<PeerName> changed = new TreeSet<>();

    /** The UIDs of peers that broadcast their changes. After a restart a peer may run a version that does not. */
    private final Map<PeerName, PeerUid> broadcasting = new HashMap<>();

    private final List<Runnable> waitingForRoutes = new ArrayList<>();
    private long announced = DescriptionChange.WHOLE;
    private Duration settlingTime = SETTLING_FOR_EACH;
    private Duration settledAt = Duration.ZERO;
    private Topology topology;
    private volatile MeshView view;

    /**
     * The parts of the mesh that this class uses.
     *
     * @param referredTo the peers that a local connection in any state leads to
     * @param announce sends topology data to a random part of the neighbours
     * @param broadcast sends a change of the own description to all peers
     * @param sender sends our description to one neighbour, in full or as a change, whichever it supports
     * @param recalculated called after each calculation of routes, to look for targets
     */
    record Dependencies(
            Supplier<Set<PeerName>> referredTo,
            Consumer<GossipData> announce,
            Consumer<DescriptionChange> broadcast,
            DescriptionSender sender,
            Runnable recalculated,
            Consumer<MeshEvent> events) {}

    interface DescriptionSender {
        void send(PeerName neighbour, GossipData whole, DescriptionChange change);
    }

    TopologyManager(PeerSummary self, MeshScheduler scheduler, RandomGenerator random, Dependencies dependencies) {
        this.self = self.name();
        this.scheduler = scheduler;
        this.random = random;
        this.dependencies = dependencies;
        this.topology = Topology.of(self);
        this.view = new MeshView(this.self, topology, Routes.of(topology), topology.shortIds(), 0);
        this.recalculation = new CoalescedTask(scheduler, RECALCULATION_DELAY, this::recalculate);
        this.collection = new CoalescedTask(scheduler, COLLECTION_DELAY, this::collect);
        this.announcement = new CoalescedTask(scheduler, ANNOUNCEMENT_DELAY, this::announceNow);
        this.prompt = new RateLimit(PROMPT_ANNOUNCEMENTS, ANNOUNCEMENT_DELAY, scheduler.uptime());
    }

    /** The newest published view; from any thread. */
    MeshView view() {
        return view;
    }

    Topology topology() {
        return topology;
    }

    Routes routes() {
        return view.routes();
    }

    PeerSummary selfSummary() {
        return topology.self().summary();
    }

    void stop() {
        recalculation.cancel();
        collection.cancel();
        announcement.cancel();
        waitingForRoutes.clear();
    }

    /**
     * Runs this at once, or after a pending calculation of routes, on which the choice of neighbours for gossip
     * depends.
     */
    void whenRoutesAreCurrent(Runnable send) {
        if (recalculation.isPending()) {
            waitingForRoutes.add(send);
        } else {
            send.run();
        }
    }

    /**
     * How long to wait after a change for peers to connect directly, which avoids fetching or relaying what they then
     * exchange themselves. Both cost in proportion to the largest description, and so does the wait: 2 s in a full mesh
     * of 200.
     */
    Duration settlingTime() {
        return settlingTime;
    }

    /** Whether routes have changed within the {@link #settlingTime}. */
    boolean isSettling() {
        return scheduler.uptime().compareTo(settledAt) < 0;
    }

    void met(PeerSummary peer) {
        replace(topology.withMet(peer));
        ensureShortId();
    }

    /** Notes that this run of a known peer broadcasts its changes. */
    void broadcastsChanges(PeerSummary peer) {
        if (isCurrentRun(peer.name(), peer.uid())) {
            broadcasting.put(peer.name(), peer.uid());
        }
    }

    /** Whether the known description is of a run that broadcasts its changes, or our own. */
    boolean broadcastsChanges(PeerName peer) {
        return peer.equals(self) || isCurrentRun(peer, broadcasting.get(peer));
    }

    private boolean isCurrentRun(PeerName peer, @Nullable PeerUid run) {
        return topology.peer(peer)
                .filter(known -> known.summary().uid().equals(run))
                .isPresent();
    }

    void connectionAdded(ConnectionSummary connection) {
        changed.add(connection.remote());
        replace(topology.withConnection(connection));
        recalculation.request();
        announce(Set.of(self, connection.remote()));
    }

    void connectionEstablished(PeerName remote) {
        changed.add(remote);
        replace(topology.withEstablished(remote));
        recalculation.request();
        announce(Set.of(self));
        if (prompt.acquire(scheduler.uptime()).isZero()) {
            dependencies.sender().send(remote, data(toAnnounce), ownChange());
            announcement.runNow();
        }
    }

    /** Removes unreachable peers at once, so that gossip does not add them again. */
    void connectionRemoved(PeerName remote) {
        changed.add(remote);
        replace(topology.withoutConnection(remote));
        collect();
        recalculation.request();
        announce(Set.of(self));
    }

    void collect() {
        PeerRemoval removal = topology.collect(dependencies.referredTo().get());
        if (removal.removed().isEmpty()) {
            return;
        }
        replace(removal.topology());
        recalculation.request();
        for (PeerDescription peer : removal.removed()) {
            broadcasting.remove(peer.name());
            log.info("Removed unreachable peer {}", peer.summary().id());
            dependencies.events().accept(new MeshEvent.PeerLost(peer.summary().id()));
        }
        ensureShortId();
    }

    private void ensureShortId() {
        if (!topology.lostShortId()) {
            return;
        }
        Topology chosen = topology.withFreshShortId(random);
        if (!chosen.equals(topology)) {
            replace(chosen);
            recalculation.request();
            announce(Set.of(self));
        }
    }

    private void replace(Topology next) {
        boolean remapped = next.shortIds().remaps(topology.shortIds());
        topology = next;
        if (remapped) {
            // Packets with that short id belong to another peer, so the old table must not stay in use for 100 ms.
            recalculation.runNow();
        }
    }

    private void recalculate() {
        view = new MeshView(self, topology, routes().next(topology), topology.shortIds(), view.generation() + 1);
        int most = topology.peers().stream()
                .mapToInt(peer -> peer.connections().size())
                .max()
                .orElseThrow();
        settlingTime = Collections.min(List.of(SETTLING_FOR_EACH.multipliedBy(Math.max(1, most)), LONGEST_SETTLING));
        settledAt = scheduler.uptime().plus(settlingTime);
        dependencies.events().accept(new MeshEvent.ViewChanged(view));
        List<Runnable> ready = List.copyOf(waitingForRoutes);
        waitingForRoutes.clear();
        ready.forEach(Runnable::run);
        describing(toPassOn).ifPresent(dependencies.announce());
        toPassOn.clear();
        dependencies.recalculated().run();
    }

    private void announce(Set<PeerName> names) {
        toAnnounce.addAll(names);
        announcement.request();
    }

    private void announceNow() {
        dependencies.announce().accept(data(toAnnounce));
        toAnnounce.clear();
        if (selfSummary().version() != announced) {
            dependencies.broadcast().accept(ownChange());
            announced = selfSummary().version();
            changed.clear();
        }
    }

    private DescriptionChange ownChange() {
        return DescriptionChange.of(topology.self(), announced, changed);
    }

    /**
     * Merges descriptions from another channel, and gossips the new ones to neighbours that do not use that channel.
     */
    void take(List<PeerDescription> descriptions) {
        toPassOn.addAll(merge(descriptions).improved());
    }

    @Override
    public void onUnicast(PeerName source, byte[] payload) throws ProtocolException {
        throw new ProtocolException("unexpected topology gossip unicast from " + source);
    }

    @Override
    public Optional<GossipData> onBroadcast(PeerName source, byte[] payload) throws ProtocolException {
        return describing(merge(TopologyCodec.decode(payload)).received());
    }

    @Override
    public Optional<GossipData> onGossip(byte[] payload) throws ProtocolException {
        return describing(merge(TopologyCodec.decode(payload)).improved());
    }

    @Override
    public Optional<GossipData> complete() {
        return Optional.of(new TopologyGossipData(topology.names(), this::topology, compared -> true));
    }

    private Optional<GossipData> describing(Set<PeerName> names) {
        return names.isEmpty() ? Optional.empty() : Optional.of(data(names));
    }

    private GossipData data(Set<PeerName> names) {
        return new TopologyGossipData(names, this::topology, this::broadcastsChanges);
    }

    private TopologyMerge merge(List<PeerDescription> descriptions) {
        TopologyMerge merged = topology.merge(descriptions);
        replace(merged.topology());
        if (merged.ownVersionRaised()) {
            // Peers that know our previous process cannot apply a delta.
            announced = DescriptionChange.WHOLE;
            recalculation.request();
            announce(Set.of(self));
        }
        if (merged.shortIdLost()) {
            ensureShortId();
        }
        if (!merged.improved().isEmpty()) {
            recalculation.request();
        }
        collection.request();
        return merged;
    }
}
