package io.fastdp.controller.endpoints;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import com.google.common.primitives.UnsignedLongs;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * The replicated state from which agents know which peer hosts each MAC address: the newest {@link EndpointClaim} of each peer
 * on each address. Immutable. Merging is commutative, associative and idempotent, so peers that have received the same
 * claims in any order agree on every endpoint's location.
 */
public final class EndpointClaims {
    /** No claims. */
    public static final EndpointClaims NONE = new EndpointClaims(Map.of(), ClaimIndex.EMPTY, 0, 0);

    /** How long a withdrawal is kept, so that an older claim that arrives late does not revive the address. */
    static final Duration WITHDRAWAL_RETENTION = Duration.ofMinutes(10);

    /** The maximum number of claims. Beside Kubernetes' 150,000 pods, it leaves room for nodes and withdrawals. */
    static final int MAX_CLAIMS = 300_000;

    /** The maximum number of claims of one peer, far more than one node has containers. */
    static final int MAX_CLAIMS_PER_PEER = 32_768;

    /** How long the claims of a peer outside the mesh are kept, as it may return. */
    static final Duration CLAIM_RETENTION = Duration.ofHours(1);

    private static final long ABOUT_PEER = MacAddress.ZERO.toLong();

    /** Never modified, so a new value can share the claims of all unchanged peers. */
    private final Map<PeerName, PeerClaims> byPeer;

    /** Has all claims but those about peers. */
    private final ClaimIndex index;

    private final int size;
    private final long generation;

    private EndpointClaims(Map<PeerName, PeerClaims> byPeer, ClaimIndex index, int size, long generation) {
        this.byPeer = byPeer;
        this.index = index;
        this.size = size;
        this.generation = generation;
    }

    /**
     * The outcome of a merge.
     *
     * @param claims all claims
     * @param news the claims that were new
     * @param refused the peers for some of whose claims there was no room
     */
    public record Merge(EndpointClaims claims, List<EndpointClaim> news, Set<PeerName> refused) {
        /** Copies the collections. */
        public Merge {
            news = List.copyOf(news);
            refused = Set.copyOf(refused);
        }
    }

    /** Adds received claims, up to limits that bound the memory a hostile peer can take. */
    public Merge merge(Collection<EndpointClaim> received) {
        return makeRoom(received).merge(received, MAX_CLAIMS, MAX_CLAIMS_PER_PEER);
    }

    /** Adds claims that this node has made, for which there is always room. */
    Merge mergeOwn(Collection<EndpointClaim> made) {
        return makeRoom(made).merge(made, Integer.MAX_VALUE, Integer.MAX_VALUE);
    }

    /**
     * Forgets the withdrawals of the peers whose shares are nearly full. Otherwise one container that keeps changing its
     * addresses would leave no room for the others on its node. A peer corrects a late claim that revives an address.
     */
    private EndpointClaims makeRoom(Collection<EndpointClaim> added) {
        Map<PeerName, PeerClaims> changed = new HashMap<>();
        for (EndpointClaim claim : added) {
            PeerClaims stored = packed(claim.peer());
            if (stored.size() >= MAX_CLAIMS_PER_PEER / 4 * 3 && stored.hasWithdrawals()) {
                int aboutPeer = stored.position(ABOUT_PEER);
                changed.computeIfAbsent(
                        claim.peer(),
                        peer -> stored.without(position -> position != aboutPeer && !stored.isPresent(position)));
            }
        }
        return replace(changed);
    }

    private Merge merge(Collection<EndpointClaim> received, int limit, int limitPerPeer) {
        List<EndpointClaim> news = new ArrayList<>();
        Set<PeerName> refused = new HashSet<>();
        Map<PeerName, Map<MacAddress, EndpointClaim>> accepted = new HashMap<>();
        Multiset<PeerName> added = HashMultiset.create();
        for (EndpointClaim claim : received) {
            PeerClaims stored = packed(claim.peer());
            EndpointClaim known = accepted.getOrDefault(claim.peer(), Map.of()).get(claim.mac());
            known = known == null ? stored.get(claim.mac()) : known;
            if (known == null) {
                int ofPeer = stored.size() + added.count(claim.peer());
                // This keeps the withdrawals that makeRoom() has forgotten from returning through gossip for ever.
                if (!claim.present() && !claim.isAboutPeer() && ofPeer >= limitPerPeer / 2) {
                    continue;
                }
                if (size + added.size() >= limit || ofPeer >= limitPerPeer) {
                    refused.add(claim.peer());
                    continue;
                }
                added.add(claim.peer());
            } else if (!claim.supersedes(known)) {
                continue;
            }
            accepted.computeIfAbsent(claim.peer(), peer -> new HashMap<>()).put(claim.mac(), claim);
            news.add(claim);
        }
        Map<PeerName, PeerClaims> changed = new HashMap<>();
        accepted.forEach((peer, claims) -> changed.put(peer, packed(peer).with(claims.values())));
        return new Merge(replace(changed), news, refused);
    }

    /** Returns a copy in which some peers have other claims. */
    private EndpointClaims replace(Map<PeerName, PeerClaims> changed) {
        if (changed.isEmpty()) {
            return this;
        }
        Map<PeerName, PeerClaims> all = new HashMap<>(byPeer);
        ClaimIndex.Editor editor = index.edit();
        int count = size;
        for (Map.Entry<PeerName, PeerClaims> each : changed.entrySet()) {
            PeerName peer = each.getKey();
            PeerClaims before = packed(peer);
            PeerClaims after = each.getValue();
            after.forEachDifference(before, mac -> {
                if (mac != ABOUT_PEER && before.position(mac) < 0) {
                    editor.add(mac, peer);
                } else if (mac != ABOUT_PEER && after.position(mac) < 0) {
                    editor.remove(mac, peer);
                }
            });
            count += after.size() - before.size();
            all.compute(peer, (any, old) -> after.isEmpty() ? null : after);
        }
        return new EndpointClaims(all, editor.finish(), count, generation + 1);
    }

    private PeerClaims packed(PeerName peer) {
        return byPeer.getOrDefault(peer, PeerClaims.NONE);
    }

    /** The claims of one peer, which cannot be modified. The same object is returned until they change. */
    public Map<MacAddress, EndpointClaim> of(PeerName peer) {
        return packed(peer);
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
        return claimsToAnnounce(self, wanted, mtu, epochMillis, Set.of(), Map.of());
    }

    /**
     * The same, but the claims on {@linkplain EndpointGossip#setInherited inherited} addresses only follow this node's earlier ones.
     *
     * @param announced endpoints whose claims are known to have these addresses, so that they need not be decoded
     */
    List<EndpointClaim> claimsToAnnounce(
            PeerName self,
            Map<MacAddress, ImmutableSet<InetAddress>> wanted,
            OptionalInt mtu,
            long epochMillis,
            Set<MacAddress> inherited,
            Map<MacAddress, ImmutableSet<InetAddress>> announced) {
        List<EndpointClaim> made = new ArrayList<>();
        Map<MacAddress, ImmutableSet<InetAddress>> present = new LinkedHashMap<>();
        wanted.forEach((mac, addresses) -> {
            if (!addresses.equals(announced.get(mac)) || !isNewest(self, mac)) {
                present.put(mac, addresses);
            }
        });
        present.put(MacAddress.ZERO, EndpointClaim.encodeMtu(mtu));
        present.forEach((mac, all) -> {
            ImmutableSet<InetAddress> addresses = all.size() <= ClaimCodec.MAX_ADDRESSES
                    ? all
                    : ImmutableSet.copyOf(Iterables.limit(all, ClaimCodec.MAX_ADDRESSES));
            EndpointClaim known = of(self).get(mac);
            boolean isCurrent = known != null
                    && known.present()
                    && known.addresses().equals(addresses)
                    && (inherited.contains(mac)
                            || Long.compareUnsigned(known.version(), newestVersion(self, mac)) >= 0);
            boolean wasYielded = inherited.contains(mac)
                    && known != null
                    && !known.present()
                    && locate(mac).isPresent();
            if (!isCurrent && !wasYielded) {
                long own = known == null ? 0 : known.version();
                long version = inherited.contains(mac) ? own + 1 : nextVersion(self, mac, epochMillis);
                made.add(new EndpointClaim(self, mac, version, true, addresses));
            }
        });
        for (MacAddress mac : of(self).keySet()) {
            if (mac.isZero() || wanted.containsKey(mac) || !isClaimedBy(self, mac)) {
                continue;
            }
            // The bridge's first list may lack a guest. After a withdrawal, the next claim would be the newest.
            if (!inherited.contains(mac) || !locate(mac).equals(Optional.of(self))) {
                made.add(new EndpointClaim(self, mac, nextVersion(self, mac, epochMillis), false, ImmutableSet.of()));
            }
        }
        return made;
    }

    /** The withdrawals with which this peer leaves the network permanently. */
    public List<EndpointClaim> withdrawAll(PeerName self, long epochMillis) {
        List<EndpointClaim> made = new ArrayList<>();
        for (EndpointClaim claim : of(self).values()) {
            if (claim.present()) {
                made.add(new EndpointClaim(
                        self, claim.mac(), nextVersion(self, claim.mac(), epochMillis), false, ImmutableSet.of()));
            }
        }
        return made;
    }

    /** Whether this node claims an address, and no claim of another is newer. It decodes nothing. */
    private boolean isNewest(PeerName self, MacAddress mac) {
        PeerClaims own = packed(self);
        int position = own.position(mac.toLong());
        return position >= 0 && own.isPresent(position) && own.version(position) == newestVersion(self, mac);
    }

    /**
     * The newest known version on an address, which a new claim must exceed; 0 if there is none. Claims about other peers
     * as a whole do not compete.
     */
    private long newestVersion(PeerName self, MacAddress mac) {
        long newest = 0;
        for (PeerName peer : mac.isZero() ? List.of(self) : index.claimants(mac.toLong())) {
            int position = packed(peer).position(mac.toLong());
            newest = position < 0
                    ? newest
                    : UnsignedLongs.max(newest, packed(peer).version(position));
        }
        return newest;
    }

    private long nextVersion(PeerName self, MacAddress mac, long epochMillis) {
        long byClock = EndpointClaim.versionAt(epochMillis);
        long known = newestVersion(self, mac);
        return Long.compareUnsigned(byClock, known) > 0 ? byClock : known + 1;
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
        Map<PeerName, PeerClaims> changed = new HashMap<>();
        byPeer.forEach((peer, claims) -> {
            boolean away = unknown.test(peer);
            if (!away && !claims.hasWithdrawals()) {
                return;
            }
            PeerClaims rest = claims.without(position -> {
                long age = epochMillis - EndpointClaim.epochMillis(claims.version(position));
                return age > WITHDRAWAL_RETENTION.toMillis()
                        && (!claims.isPresent(position) || (away && age > CLAIM_RETENTION.toMillis()));
            });
            if (rest.size() < claims.size()) {
                changed.put(peer, rest);
            }
        });
        return replace(changed);
    }

    /** The locations of these addresses. Unclaimed addresses are left out. */
    public ImmutableMap<MacAddress, Endpoint> endpoints(Set<MacAddress> macs) {
        ImmutableMap.Builder<MacAddress, Endpoint> endpoints = ImmutableMap.builder();
        macs.forEach(mac -> locate(mac).ifPresent(peer -> endpoints.put(mac, endpoint(mac, peer))));
        return endpoints.buildOrThrow();
    }

    /** The peer with the newest claim on an address that is not withdrawn. Of equal versions, the lower name wins. */
    Optional<PeerName> locate(MacAddress mac) {
        PeerName winner = null;
        long newest = 0;
        for (PeerName peer : index.claimants(mac.toLong())) {
            PeerClaims claims = packed(peer);
            int position = claims.position(mac.toLong());
            int order = Long.compareUnsigned(claims.version(position), newest);
            if (claims.isPresent(position)
                    && (winner == null || order > 0 || (order == 0 && peer.compareTo(winner) < 0))) {
                winner = peer;
                newest = claims.version(position);
            }
        }
        return Optional.ofNullable(winner);
    }

    /** The endpoint at the peer that {@link #locate} has found. */
    Endpoint endpoint(MacAddress mac, PeerName peer) {
        return new Endpoint(mac, peer, requireNonNull(of(peer).get(mac)).addresses());
    }

    /** The addresses on which any peer has made a claim or withdrawn one. */
    Iterator<MacAddress> addresses() {
        return index.addresses();
    }

    /** The addresses on which a peer has made a claim or withdrawn one. */
    public Set<MacAddress> addressesOf(PeerName peer) {
        return of(peer).keySet();
    }

    /** Whether a peer claims that an address is on its bridge. */
    public boolean isClaimedBy(PeerName peer, MacAddress mac) {
        int position = packed(peer).position(mac.toLong());
        return position >= 0 && packed(peer).isPresent(position);
    }

    /**
     * The claims that {@code before} lacks. If this value was derived from {@code before}, only the claims of changed
     * peers are compared.
     */
    public List<EndpointClaim> newSince(EndpointClaims before) {
        List<EndpointClaim> news = new ArrayList<>();
        forEachDifference(
                before, (peer, mac) -> Optional.ofNullable(of(peer).get(mac)).ifPresent(news::add));
        return news;
    }

    /** Returns a new set of the addresses on which a claim was added, replaced or removed since {@code before}. */
    Set<MacAddress> changedSince(EndpointClaims before) {
        Set<MacAddress> changed = new HashSet<>();
        forEachDifference(before, (peer, mac) -> changed.add(mac));
        return changed;
    }

    @SuppressWarnings("ReferenceEquality") // the claims of unchanged peers are shared
    private void forEachDifference(EndpointClaims before, BiConsumer<PeerName, MacAddress> action) {
        if (this == before) {
            return;
        }
        for (PeerName peer : Sets.union(byPeer.keySet(), before.byPeer.keySet())) {
            PeerClaims now = packed(peer);
            PeerClaims earlier = before.packed(peer);
            if (now != earlier) {
                now.forEachDifference(earlier, mac -> action.accept(peer, MacAddress.of(mac)));
            }
        }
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
        return packed(peer).mtu();
    }

    private Set<PeerName> aboutPeers(boolean present) {
        ImmutableSet.Builder<PeerName> peers = ImmutableSet.builder();
        byPeer.forEach((peer, ofPeer) -> {
            int position = ofPeer.position(ABOUT_PEER);
            if (position >= 0 && ofPeer.isPresent(position) == present) {
                peers.add(peer);
            }
        });
        return peers.build();
    }

    /** How many claims there are, withdrawals included. */
    public int size() {
        return size;
    }

    /** All claims, in no order. */
    public List<EndpointClaim> all() {
        return ofPeers(byPeer.keySet());
    }

    /** The claims of these peers. */
    StoredClaims ofPeers(Set<PeerName> peers) {
        return new StoredClaims(
                peers.stream().filter(byPeer::containsKey).map(this::packed).toList());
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
