package io.fastdp.controller.endpoints;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The replicated state from which agents know which peer hosts each MAC address: the newest {@link EndpointClaim} of each peer
 * on each address. Immutable. Merging is commutative, associative and idempotent, so peers that have received the same
 * claims in any order agree on every endpoint's location.
 */
public final class EndpointClaims {
    /** No claims. */
    public static final EndpointClaims NONE = new EndpointClaims(Map.of(), 0, 0);

    /** How long a withdrawal is kept, so that an older claim that arrives late does not revive the address. */
    static final Duration WITHDRAWAL_RETENTION = Duration.ofMinutes(10);

    /** The maximum number of claims, withdrawals included. It fits the agent's small heap. */
    static final int MAX_CLAIMS = 100_000;

    /** The maximum number of claims of one peer, far more than one node has containers. */
    static final int MAX_CLAIMS_PER_PEER = 32_768;

    /** How long the claims of a peer outside the mesh are kept, as it may return. */
    static final Duration CLAIM_RETENTION = Duration.ofHours(1);

    /** Never modified, so a new value can share the maps of all unchanged peers. */
    private final Map<PeerName, Map<MacAddress, EndpointClaim>> byPeer;

    private final int size;
    private final long generation;

    private EndpointClaims(Map<PeerName, Map<MacAddress, EndpointClaim>> byPeer, int size, long generation) {
        this.byPeer = byPeer;
        this.size = size;
        this.generation = generation;
    }

    /**
     * The outcome of a merge.
     *
     * @param claims all claims
     * @param news the claims that were new
     */
    public record Merge(EndpointClaims claims, List<EndpointClaim> news) {
        /** Copies the list. */
        public Merge {
            news = List.copyOf(news);
        }
    }

    /** Adds received claims, up to limits that bound the memory a hostile peer can take. */
    public Merge merge(Collection<EndpointClaim> received) {
        List<EndpointClaim> news = new ArrayList<>();
        Draft draft = new Draft();
        for (EndpointClaim claim : received) {
            if (draft.add(claim)) {
                news.add(claim);
            }
        }
        return news.isEmpty() ? new Merge(this, news) : new Merge(draft.finish(), news);
    }

    /** A changed copy of these claims, with new maps for the changed peers only. */
    private final class Draft {
        private final Map<PeerName, Map<MacAddress, EndpointClaim>> all = new HashMap<>(byPeer);
        private final Set<PeerName> copied = new HashSet<>();
        private int count = size;

        /** Adds a claim; returns false if it is not new, or there is no room for it. */
        boolean add(EndpointClaim claim) {
            Map<MacAddress, EndpointClaim> ofPeer = all.getOrDefault(claim.peer(), Map.of());
            EndpointClaim known = ofPeer.get(claim.mac());
            boolean accepted =
                    known == null ? count < MAX_CLAIMS && ofPeer.size() < MAX_CLAIMS_PER_PEER : claim.supersedes(known);
            if (accepted) {
                if (copied.add(claim.peer())) {
                    ofPeer = new HashMap<>(ofPeer);
                    all.put(claim.peer(), ofPeer);
                }
                ofPeer.put(claim.mac(), claim);
                count += known == null ? 1 : 0;
            }
            return accepted;
        }

        void remove(PeerName peer, Predicate<EndpointClaim> outdated) {
            Map<MacAddress, EndpointClaim> ofPeer = all.getOrDefault(peer, Map.of());
            if (ofPeer.values().stream().noneMatch(outdated)) {
                return;
            }
            Map<MacAddress, EndpointClaim> rest = new HashMap<>(ofPeer);
            rest.values().removeIf(outdated);
            count -= ofPeer.size() - rest.size();
            if (rest.isEmpty()) {
                all.remove(peer);
            } else {
                all.put(peer, rest);
            }
        }

        EndpointClaims finish() {
            return new EndpointClaims(all, count, generation + 1);
        }
    }

    /** The claims of one peer, which must not be modified. The same object is returned until they change. */
    public Map<MacAddress, EndpointClaim> of(PeerName peer) {
        return byPeer.getOrDefault(peer, Map.of());
    }

    /**
     * The claims needed to announce {@code wanted}: new ones for present endpoints, and withdrawals for endpoints that
     * are gone. Each is newer than every known claim on its address.
     *
     * @param self this node's peer name
     * @param wanted this node's endpoints and their IP addresses
     * @param mtu the MTU that this node's paths allow, if known
     * @param epochMillis wall-clock time
     */
    public List<EndpointClaim> claimsToAnnounce(
            PeerName self, Map<MacAddress, ImmutableSet<InetAddress>> wanted, OptionalInt mtu, long epochMillis) {
        Map<MacAddress, Long> newest = newestVersions(self, wanted.keySet());
        List<EndpointClaim> made = new ArrayList<>();
        Map<MacAddress, ImmutableSet<InetAddress>> present = new LinkedHashMap<>(wanted);
        present.put(MacAddress.ZERO, EndpointClaim.encodeMtu(mtu));
        present.forEach((mac, addresses) -> {
            EndpointClaim known = of(self).get(mac);
            boolean isCurrent = known != null
                    && known.present()
                    && known.addresses().equals(addresses)
                    && Long.compareUnsigned(known.version(), newest.getOrDefault(mac, 0L)) >= 0;
            if (!isCurrent) {
                made.add(new EndpointClaim(self, mac, next(newest, mac, epochMillis), true, addresses));
            }
        });
        for (EndpointClaim claim : of(self).values()) {
            if (claim.present() && !present.containsKey(claim.mac())) {
                made.add(new EndpointClaim(
                        self, claim.mac(), next(newest, claim.mac(), epochMillis), false, ImmutableSet.of()));
            }
        }
        return made;
    }

    /** The withdrawals with which this peer leaves the network permanently. */
    public List<EndpointClaim> withdrawAll(PeerName self, long epochMillis) {
        Map<MacAddress, Long> newest = newestVersions(self, Set.of());
        List<EndpointClaim> made = new ArrayList<>();
        for (EndpointClaim claim : of(self).values()) {
            if (claim.present()) {
                made.add(new EndpointClaim(
                        self, claim.mac(), next(newest, claim.mac(), epochMillis), false, ImmutableSet.of()));
            }
        }
        return made;
    }

    /**
     * The newest known version for these addresses and those that we have claimed, which a new claim must exceed.
     * Claims about other peers as a whole do not compete.
     */
    private Map<MacAddress, Long> newestVersions(PeerName self, Set<MacAddress> macs) {
        Map<MacAddress, Long> newest = new HashMap<>();
        forEachClaimOn(Sets.union(macs, of(self).keySet()).immutableCopy(), claim -> {
            if (claim.peer().equals(self) || !claim.isAboutPeer()) {
                newest.merge(claim.mac(), claim.version(), (a, b) -> Long.compareUnsigned(a, b) >= 0 ? a : b);
            }
        });
        return newest;
    }

    private static long next(Map<MacAddress, Long> newest, MacAddress mac, long epochMillis) {
        long byClock = EndpointClaim.versionAt(epochMillis);
        Long known = newest.get(mac);
        return known == null || Long.compareUnsigned(byClock, known) > 0 ? byClock : known + 1;
    }

    /**
     * Whether a claim is an expired withdrawal that replaces nothing. If it were accepted, peers would gossip it back
     * and forth forever.
     */
    boolean isExpiredWithdrawal(EndpointClaim claim, long epochMillis) {
        return !claim.present()
                && epochMillis - claim.epochMillis() > WITHDRAWAL_RETENTION.toMillis()
                && !of(claim.peer()).containsKey(claim.mac());
    }

    /** Removes expired withdrawals, and expired claims of peers that have left the mesh. */
    EndpointClaims without(Predicate<PeerName> unknown, long epochMillis) {
        Draft draft = new Draft();
        for (PeerName peer : byPeer.keySet()) {
            boolean away = unknown.test(peer);
            draft.remove(peer, claim -> {
                long age = epochMillis - claim.epochMillis();
                return age > WITHDRAWAL_RETENTION.toMillis()
                        && (!claim.present() || (away && age > CLAIM_RETENTION.toMillis()));
            });
        }
        return draft.count == size ? this : draft.finish();
    }

    /** The locations of these addresses, by the newest claim on each. Unclaimed addresses are left out. */
    public ImmutableMap<MacAddress, Endpoint> endpoints(Set<MacAddress> macs) {
        Map<MacAddress, EndpointClaim> winners = new HashMap<>();
        forEachClaimOn(macs, claim -> {
            if (claim.present() && !claim.isAboutPeer()) {
                winners.merge(claim.mac(), claim, (a, b) -> a.wins(b) ? a : b);
            }
        });
        ImmutableMap.Builder<MacAddress, Endpoint> endpoints = ImmutableMap.builder();
        winners.forEach((mac, claim) -> endpoints.put(mac, new Endpoint(mac, claim.peer(), claim.addresses())));
        return endpoints.buildOrThrow();
    }

    /** The addresses on which a peer has made a claim or withdrawn one. */
    public Set<MacAddress> addressesOf(PeerName peer) {
        return Collections.unmodifiableSet(of(peer).keySet());
    }

    /** Whether a peer claims that an address is on its bridge. */
    public boolean isClaimedBy(PeerName peer, MacAddress mac) {
        EndpointClaim claim = of(peer).get(mac);
        return claim != null && claim.present();
    }

    /**
     * The claims that {@code before} lacks. If this value was derived from {@code before}, only the claims of changed
     * peers are compared.
     */
    @SuppressWarnings("ReferenceEquality") // the maps of unchanged peers are shared
    public List<EndpointClaim> newSince(EndpointClaims before) {
        List<EndpointClaim> news = new ArrayList<>();
        byPeer.forEach((peer, ofPeer) -> {
            Map<MacAddress, EndpointClaim> earlier = before.of(peer);
            if (ofPeer != earlier) {
                ofPeer.values().stream()
                        .filter(claim -> !claim.equals(earlier.get(claim.mac())))
                        .forEach(news::add);
            }
        });
        return news;
    }

    /** The peers that send claims. */
    public Set<PeerName> announcing() {
        return aboutPeers(true);
    }

    /** The peers that have left permanently. */
    public Set<PeerName> departed() {
        return aboutPeers(false);
    }

    /** The peers of which any claim or withdrawal is stored. */
    public Set<PeerName> knownPeers() {
        return Set.copyOf(byPeer.keySet());
    }

    /** The MTU that a peer's own paths allow; empty if it announced none. */
    public OptionalInt mtu(PeerName peer) {
        EndpointClaim claim = of(peer).get(MacAddress.ZERO);
        return claim == null ? OptionalInt.empty() : claim.mtu();
    }

    private Set<PeerName> aboutPeers(boolean present) {
        ImmutableSet.Builder<PeerName> peers = ImmutableSet.builder();
        byPeer.forEach((peer, ofPeer) -> {
            EndpointClaim claim = ofPeer.get(MacAddress.ZERO);
            if (claim != null && claim.present() == present) {
                peers.add(peer);
            }
        });
        return peers.build();
    }

    private void forEachClaimOn(Set<MacAddress> macs, Consumer<EndpointClaim> use) {
        for (Map<MacAddress, EndpointClaim> ofPeer : byPeer.values()) {
            for (MacAddress mac : macs.size() < ofPeer.size() ? macs : ofPeer.keySet()) {
                EndpointClaim claim = ofPeer.get(mac);
                if (claim != null && macs.contains(mac)) {
                    use.accept(claim);
                }
            }
        }
    }

    /** How many claims there are, withdrawals included. */
    public int size() {
        return size;
    }

    /** All claims, in no order. */
    public Collection<EndpointClaim> all() {
        List<EndpointClaim> all = new ArrayList<>(size);
        byPeer.values().forEach(ofPeer -> all.addAll(ofPeer.values()));
        return Collections.unmodifiableList(all);
    }

    /** Increases with every change, so a value has a higher generation than those it was derived from. */
    public long generation() {
        return generation;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof EndpointClaims that && byPeer.equals(that.byPeer);
    }

    @Override
    public int hashCode() {
        return byPeer.hashCode();
    }

    @Override
    public String toString() {
        return size + " claims, generation " + generation;
    }
}
