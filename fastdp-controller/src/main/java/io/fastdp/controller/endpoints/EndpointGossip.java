package io.fastdp.controller.endpoints;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import io.fastdp.base.log.TableOverflow;
import io.fastdp.mesh.gossip.ComparedGossiper;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.wire.ProtocolException;
import io.fastdp.netlink.MacAddress;
import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells other peers which endpoints (MAC addresses with their IP addresses) are on this node's bridge, and receives
 * their announcements. The messages travel by the mesh's gossip protocol, on the channel (named topic) {@code
 * fastdp-endpoints}. Peers that do not know this channel relay its messages unchanged.
 *
 * <p>Thread-safe, since each update replaces one immutable value. The mesh's thread calls the methods of {@link
 * ComparedGossiper}, the agent's main loop calls {@link #announce}, and the thread that measures path MTUs calls {@link
 * #announceMtu}.
 */
public final class EndpointGossip implements ComparedGossiper {
    /** Name of the channel. */
    public static final String CHANNEL = "fastdp-endpoints";

    /** The maximum clock skew. Claims from further in the future are ignored, because they could never be replaced. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofDays(1);

    private static final Logger LOG = LoggerFactory.getLogger(EndpointGossip.class);

    private final PeerName self;
    private final InstantSource clock;
    private final Consumer<EndpointClaims> listener;
    private final AtomicReference<EndpointClaims> claims;
    private final AtomicReference<Optional<LocalState>> local = new AtomicReference<>(Optional.empty());
    private final AtomicBoolean warned = new AtomicBoolean();
    private final TableOverflow overflow;
    private volatile OptionalInt mtu;
    private volatile Set<MacAddress> inherited = Set.of();

    /** The last digest of each peer's claims. Confined to the mesh loop. */
    private Map<PeerName, Digest> digests = Map.of();

    /** This node's endpoints, and the channel that broadcasts them. */
    private record LocalState(GossipChannel channel, Map<MacAddress, ImmutableSet<InetAddress>> endpoints) {}

    private record Digest(Map<MacAddress, EndpointClaim> of, long value) {}

    /**
     * Starts with the claims that the previous agent saved.
     *
     * @param self this node's peer name
     * @param known saved claims
     * @param clock wall clock, for versions
     * @param listener gets the claims after each change, on the thread that made it; must not block
     */
    public EndpointGossip(PeerName self, EndpointClaims known, InstantSource clock, Consumer<EndpointClaims> listener) {
        this.self = self;
        this.claims = new AtomicReference<>(known);
        this.mtu = known.mtu(self);
        this.clock = clock;
        this.listener = listener;
        this.overflow = new TableOverflow(
                "endpoints",
                EndpointClaims.MAX_CLAIMS + " in all and " + EndpointClaims.MAX_CLAIMS_PER_PEER + " per node",
                clock);
    }

    /** The current claims. */
    public EndpointClaims claims() {
        return requireNonNull(claims.get());
    }

    public TableOverflow overflow() {
        return overflow;
    }

    /**
     * Replaces the guests that only an earlier agent has seen arrive here. They may have left since, so this node's claims on them do not outrank later
     * ones of other nodes. Call this before the first {@link #announce}.
     */
    public void setInherited(Set<MacAddress> guests) {
        inherited = Set.copyOf(guests);
        reassert();
    }

    /**
     * Replaces this node's endpoints by these, and broadcasts the changes.
     *
     * @param channel broadcasts the claims
     */
    public synchronized void announce(GossipChannel channel, Map<MacAddress, ImmutableSet<InetAddress>> endpoints) {
        Optional<LocalState> before =
                local.getAndSet(Optional.of(new LocalState(channel, ImmutableMap.copyOf(endpoints))));
        reassert(requireNonNull(before).map(LocalState::endpoints).orElse(Map.of()));
    }

    /**
     * Broadcasts the MTU that this node's paths allow, if it has changed.
     *
     * @param octets the largest container packet
     */
    public void announceMtu(int octets) {
        OptionalInt announced = OptionalInt.of(octets);
        mtu = announced;
        if (!claims().mtu(self).equals(announced)) {
            reassert();
        }
    }

    /** Broadcasts that this node leaves permanently. */
    public void leave(GossipChannel channel) {
        local.set(Optional.empty());
        publish(channel, claims().withdrawAll(self, clock.millis()));
    }

    /** Removes expired withdrawals, and expired claims of peers that have left the mesh. */
    public void prune(Predicate<PeerName> unknown) {
        long now = clock.millis();
        claims.updateAndGet(
                known -> requireNonNull(known).without(peer -> !peer.equals(self) && unknown.test(peer), now));
    }

    @Override
    public void onUnicast(PeerName source, byte[] payload) {
        receive(payload);
    }

    @Override
    public Optional<GossipData> onBroadcast(PeerName source, byte[] payload) {
        return onGossip(payload);
    }

    @Override
    public Optional<GossipData> onGossip(byte[] payload) {
        List<EndpointClaim> news = receive(payload);
        return news.isEmpty() ? Optional.empty() : Optional.of(new ClaimBatch(news));
    }

    @Override
    public Optional<GossipData> complete() {
        List<EndpointClaim> all = claims().all();
        return all.isEmpty() ? Optional.empty() : Optional.of(new ClaimBatch(all));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // unchanged claims are the same object
    public Map<PeerName, Long> digests() {
        EndpointClaims now = claims();
        Map<PeerName, Digest> next = new HashMap<>();
        for (PeerName peer : now.knownPeers()) {
            Digest known = digests.get(peer);
            Map<MacAddress, EndpointClaim> ofPeer = now.of(peer);
            next.put(peer, known != null && known.of() == ofPeer ? known : new Digest(ofPeer, digest(ofPeer.values())));
        }
        digests = next;
        return Maps.transformValues(next, Digest::value);
    }

    @Override
    public Map<PeerName, Long> digestsOf(Set<PeerName> owners) {
        EndpointClaims now = claims();
        return owners.stream()
                .filter(owner -> !now.of(owner).isEmpty())
                .collect(Collectors.toMap(
                        owner -> owner, owner -> digest(now.of(owner).values())));
    }

    /** Leaves out the withdrawals of endpoints, which expire at a different time on each peer. */
    private static long digest(Collection<EndpointClaim> claims) {
        return claims.stream()
                .filter(claim -> claim.present() || claim.isAboutPeer())
                .mapToLong(claim -> ComparedGossiper.digest(
                        ComparedGossiper.digest(0, claim.mac().toLong()), claim.version()))
                .sum();
    }

    @Override
    public Optional<GossipData> parts(Set<PeerName> owners) {
        return Optional.of(new ClaimBatch(claims().ofPeers(owners)));
    }

    /**
     * Merges the claims of a payload. Returns the new ones, plus this node's corrections of claims made in its name.
     */
    private List<EndpointClaim> receive(byte[] payload) {
        List<EndpointClaim> received;
        try {
            received = ClaimCodec.decode(payload);
        } catch (ProtocolException e) {
            // The neighbour may only have relayed the message, so its connection stays.
            if (!warned.getAndSet(true)) {
                LOG.warn("Ignored a message on channel {}: {}", CHANNEL, e.getMessage());
            }
            return List.of();
        }
        long now = clock.millis();
        EndpointClaims known = claims();
        List<EndpointClaim> current = received.stream()
                .filter(claim -> claim.epochMillis() <= now + MAX_CLOCK_SKEW.toMillis()
                        && !known.isExpiredWithdrawal(claim, now))
                .toList();
        List<EndpointClaim> news = new ArrayList<>(mergeAndNotify(stored -> stored.merge(current)));
        if (news.stream().anyMatch(claim -> claim.peer().equals(self))) {
            news.addAll(reassert());
        }
        return Collections.unmodifiableList(news);
    }

    /** Makes and broadcasts the claims that this node's endpoints need, and returns them. */
    private List<EndpointClaim> reassert() {
        return reassert(Map.of());
    }

    /** @param announced the endpoints whose addresses this node's claims are known to have */
    private synchronized List<EndpointClaim> reassert(Map<MacAddress, ImmutableSet<InetAddress>> announced) {
        Optional<LocalState> wanted = requireNonNull(local.get());
        if (wanted.isEmpty()) {
            return List.of();
        }
        List<EndpointClaim> made =
                claims().claimsToAnnounce(self, wanted.get().endpoints(), mtu, clock.millis(), inherited, announced);
        publish(wanted.get().channel(), made);
        return made;
    }

    private void publish(GossipChannel channel, List<EndpointClaim> made) {
        if (!made.isEmpty()) {
            mergeAndNotify(known -> known.mergeOwn(made));
            channel.broadcast(new ClaimBatch(made));
        }
    }

    private List<EndpointClaim> mergeAndNotify(Function<EndpointClaims, EndpointClaims.Merge> change) {
        while (true) {
            EndpointClaims known = claims();
            EndpointClaims.Merge merge = change.apply(known);
            if (claims.compareAndSet(known, merge.claims())) {
                merge.refused()
                        .forEach(peer ->
                                overflow.record("some containers of " + peer + " are unreachable from this node"));
                if (!merge.news().isEmpty()) {
                    listener.accept(merge.claims());
                }
                return merge.news();
            }
        }
    }

    /** Claims queued for gossip to neighbours. */
    private record ClaimBatch(List<EndpointClaim> claims) implements GossipData {
        @Override
        public List<byte[]> encode() {
            return ClaimCodec.encode(claims);
        }

        @Override
        public GossipData merge(GossipData later) {
            Map<EndpointClaim.Key, EndpointClaim> all = new LinkedHashMap<>();
            claims.forEach(claim -> all.put(claim.key(), claim));
            if (later instanceof ClaimBatch batch) {
                batch.claims.forEach(claim -> all.merge(claim.key(), claim, (a, b) -> b.supersedes(a) ? b : a));
            }
            return new ClaimBatch(List.copyOf(all.values()));
        }
    }
}
