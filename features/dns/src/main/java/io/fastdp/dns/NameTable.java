package io.fastdp.dns;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import io.fastdp.base.text.DomainNames;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.gossip.Gossiper;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.wire.ProtocolException;
import java.net.Inet4Address;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The cluster-wide table of container DNS names. Each node (peer) registers the names of its own containers, and learns
 * the others by gossip on the channel {@code nameserver}. Thread-safe; does not block.
 *
 * <p>When a peer is no longer connected to the cluster, its names still resolve for {@link #GRACE}, so that its agent
 * can restart. This node stops gossiping those names at once, however, so that the names of a lost peer expire on all
 * nodes.
 */
public final class NameTable implements Gossiper {
    static final String CHANNEL = "nameserver";
    static final Duration GRACE = Duration.ofSeconds(30);
    static final Duration TOMBSTONE_LIFETIME = Duration.ofMinutes(30);

    /** Once the table has this many entries, new ones from other peers are ignored. */
    static final int MAX_ENTRIES = 200_000;

    /** Bounds the list of {@link #takeAdditions}, which may have no caller. */
    private static final int MAX_ADDITIONS = 10_000;

    /** Stands for the container of a reserved address. */
    private static final String RESERVED = "reserved";

    private static final Pattern SHORT_ID = Pattern.compile("[0-9a-f]{12}\\..*");

    /**
     * Orders the names of an address for PTR answers. The container's name comes first: it is usually longer than its
     * aliases.
     */
    private static final Comparator<String> PTR_PREFERENCE = Comparator.comparing(
                    (String name) -> SHORT_ID.matcher(name).matches())
            .thenComparingInt(name -> -name.length())
            .thenComparing(Comparator.naturalOrder());

    private final PeerName self;
    private final InstantSource clock;
    private final Predicate<PeerName> isInMesh;
    private final Map<PeerName, Origin> origins = new HashMap<>();
    private final SetMultimap<String, NameEntry> byName = HashMultimap.create();

    /** The keys of {@link #byName}, sorted so that the names under one domain are adjacent. */
    private final NavigableSet<String> bySuffix = new TreeSet<>(NameTable::compareFromTheEnd);

    private final SetMultimap<Inet4Address, NameEntry> byAddress = HashMultimap.create();

    /** The live entries that this node has registered. */
    private final SetMultimap<String, NameEntry> ownByContainer = HashMultimap.create();

    private final Map<Inet4Address, NameEntry> reserved = new HashMap<>();
    private Consumer<GossipData> broadcast = data -> {};
    private int size;
    private Map<NameEntry, Optional<NameEntry>> ownChanges = new HashMap<>();

    /** See {@link #takeAdditions}. */
    private Optional<List<NameEntry>> additions = Optional.empty();

    /** The entries of one peer, by their keys. */
    private static final class Origin {
        private final Map<NameEntry, NameEntry> entries = new HashMap<>();
        private boolean wasInMesh;
        private Instant lastSeen;

        /**
         * Whether the peer may have restarted and lost these entries: it was out of the mesh, or an older version was
         * received.
         */
        private boolean mayBeBehind;

        Origin(Instant now) {
            lastSeen = now;
        }
    }

    NameTable(PeerName self, InstantSource clock, Predicate<PeerName> isInMesh) {
        this.self = self;
        this.clock = clock;
        this.isInMesh = peer -> peer.equals(self) || isInMesh.test(peer);
    }

    private static int compareFromTheEnd(String one, String other) {
        for (int i = 1; i <= Math.min(one.length(), other.length()); i++) {
            int order = Character.compare(one.charAt(one.length() - i), other.charAt(other.length() - i));
            if (order != 0) {
                return order;
            }
        }
        return Integer.compare(one.length(), other.length());
    }

    /** Restores the entries that this node saved before a restart. */
    synchronized void restore(List<NameEntry> saved) {
        saved.stream().filter(each -> !isExpired(each)).forEach(this::put);
    }

    /** Sets the channel on which changes to this node's names are broadcast. */
    synchronized void broadcastOn(Consumer<GossipData> channel) {
        broadcast = channel;
    }

    /** Registers a name, which must be {@linkplain DomainNames#isValid valid}. */
    public synchronized void add(String hostname, String container, Inet4Address address) {
        NameEntry key = new NameEntry(hostname, self, container, address, 0, 0);
        NameEntry known = origin(self).entries.get(key);
        if (known == null || !known.isLive()) {
            publish(List.of(known == null ? key : key.with(known.version() + 1, 0)));
        }
    }

    /** Sets or removes the name of an address that all nodes have reserved. It is neither gossiped nor saved here. */
    public synchronized void setReserved(Inet4Address address, Optional<String> hostname) {
        Optional.ofNullable(reserved.remove(address)).ifPresent(this::unindex);
        hostname.map(name -> new NameEntry(name, self, RESERVED, address, 0, 0)).ifPresent(entry -> {
            reserved.put(address, entry);
            index(entry);
        });
    }

    /** Removes the matching names of this node. It tests all of them. */
    public synchronized void remove(Predicate<NameEntry> which) {
        remove(ownByContainer.values(), which);
    }

    /** Removes the matching names of one container of this node. */
    public synchronized void remove(String container, Predicate<NameEntry> which) {
        remove(ownByContainer.get(container), which);
    }

    /** Removes the names of this node that have all of the given parts. */
    public synchronized void remove(
            Optional<String> container, Optional<Inet4Address> address, Optional<String> hostname) {
        List<Collection<NameEntry>> matches = new ArrayList<>();
        container.ifPresent(it -> matches.add(ownByContainer.get(it)));
        address.ifPresent(it -> matches.add(byAddress.get(it)));
        hostname.ifPresent(it -> matches.add(byName.get(DomainNames.canonical(it))));
        remove(
                matches.stream().min(Comparator.comparingInt(Collection::size)).orElse(ownByContainer.values()),
                each -> ownByContainer.containsEntry(each.container(), each)
                        && matches.stream().allMatch(match -> match.contains(each)));
    }

    private void remove(Collection<NameEntry> candidates, Predicate<NameEntry> which) {
        publish(candidates.stream()
                .filter(which)
                .map(each -> each.with(each.version() + 1, now()))
                .toList());
    }

    private void publish(List<NameEntry> changed) {
        if (!changed.isEmpty()) {
            changed.forEach(this::put);
            broadcast.accept(new EntryBatch(changed, clock));
        }
    }

    /** The names that this node has registered for a container. */
    public synchronized List<NameEntry> own(String container) {
        return List.copyOf(ownByContainer.get(container));
    }

    /** The number of names that this node has registered. */
    synchronized int ownCount() {
        return ownByContainer.size();
    }

    /** Whether the table has entries of another peer that has been seen in the mesh. */
    synchronized boolean hasPeersNames() {
        return origins.entrySet().stream()
                .anyMatch(each -> !each.getKey().equals(self)
                        && each.getValue().wasInMesh
                        && !each.getValue().entries.isEmpty());
    }

    /** Returns this node's entries and tombstones that have changed since the last call, by key. Expired ones are empty. */
    synchronized Map<NameEntry, Optional<NameEntry>> takeOwnChanges() {
        Map<NameEntry, Optional<NameEntry>> taken = ownChanges;
        ownChanges = new HashMap<>();
        return taken;
    }

    /**
     * Returns the live entries of all peers that were added since the last call. The result is empty if that list would not
     * describe all changes, for example after a removal.
     */
    synchronized Optional<List<NameEntry>> takeAdditions() {
        Optional<List<NameEntry>> taken = additions;
        additions = Optional.of(new ArrayList<>());
        return taken;
    }

    /** The canonical names of all live entries. */
    synchronized List<String> liveNames() {
        return List.copyOf(byName.keySet());
    }

    /** The addresses of all live entries. */
    synchronized List<Inet4Address> liveAddresses() {
        return List.copyOf(byAddress.keySet());
    }

    /** The addresses of a name, in no order. */
    public List<Inet4Address> addresses(String hostname) {
        return entries(hostname).stream().map(NameEntry::address).distinct().toList();
    }

    /** The entries to answer with for a name, in no order. */
    synchronized List<NameEntry> entries(String hostname) {
        List<NameEntry> entries = new ArrayList<>(byName.get(DomainNames.canonical(hostname)));
        entries.removeIf(each -> !isAnswered(each));
        return entries;
    }

    /** Whether a live entry has a name below this one. */
    synchronized boolean hasNamesBelow(String hostname) {
        String suffix = "." + DomainNames.canonical(hostname);
        String next = bySuffix.ceiling(suffix);
        return next != null && next.endsWith(suffix);
    }

    public synchronized Optional<String> nameOf(Inet4Address address) {
        return byAddress.get(address).stream()
                .filter(this::isAnswered)
                .map(NameEntry::hostname)
                .min(PTR_PREFERENCE);
    }

    private boolean isAnswered(NameEntry entry) {
        Origin origin = origin(entry.origin());
        origin.wasInMesh = origin.wasInMesh || isInMesh.test(entry.origin());
        return origin.wasInMesh;
    }

    /** The number of live entries. */
    synchronized int live() {
        return byName.size();
    }

    /** Whether the table is full, so that new names of other peers are ignored. */
    synchronized boolean isFull() {
        return size >= MAX_ENTRIES;
    }

    /** All entries including tombstones, sorted by name. */
    public List<NameEntry> all() {
        List<NameEntry> all;
        synchronized (this) {
            all = new ArrayList<>(of(peer -> true));
            all.addAll(reserved.values());
        }
        return all.stream()
                .sorted(Comparator.comparing((NameEntry each) -> DomainNames.canonical(each.hostname()))
                        .thenComparing(NameEntry.ORDER))
                .toList();
    }

    private synchronized List<NameEntry> of(Predicate<PeerName> peers) {
        return Maps.filterKeys(origins, peers::test).values().stream()
                .flatMap(origin -> origin.entries.values().stream())
                .toList();
    }

    /** Removes the names of peers that left the mesh more than {@link #GRACE} ago. Call it about once a second. */
    synchronized void expirePeers() {
        Instant now = clock.instant();
        for (PeerName peer : List.copyOf(origins.keySet())) {
            Origin origin = origin(peer);
            if (isInMesh.test(peer)) {
                origin.wasInMesh = true;
                origin.lastSeen = now;
            } else if (Duration.between(origin.lastSeen, now).abs().compareTo(GRACE) > 0) {
                List.copyOf(origin.entries.values()).forEach(this::drop);
                origins.remove(peer);
            } else {
                origin.mayBeBehind = true;
            }
        }
    }

    /**
     * The entries to resend to peers that may have restarted with an outdated or missing state file, once per
     * occurrence. A peer corrects its entries when it receives them, which periodic gossip alone would delay by half a
     * minute.
     */
    synchronized Optional<GossipData> takeEntriesToResend() {
        List<NameEntry> entries = new ArrayList<>();
        origins.forEach((peer, origin) -> {
            if (origin.mayBeBehind && isInMesh.test(peer)) {
                origin.mayBeBehind = false;
                entries.addAll(origin.entries.values());
            }
        });
        return data(entries);
    }

    /** Removes expired tombstones. */
    synchronized void expireTombstones() {
        of(peer -> true).stream().filter(this::isExpired).forEach(this::drop);
    }

    private boolean isExpired(NameEntry entry) {
        return !entry.isLive() && now() - entry.tombstone() > TOMBSTONE_LIFETIME.toSeconds();
    }

    private long now() {
        return clock.instant().getEpochSecond();
    }

    private Origin origin(PeerName peer) {
        return origins.computeIfAbsent(peer, any -> new Origin(clock.instant()));
    }

    private void put(NameEntry entry) {
        drop(entry);
        NameEntry key = entry.key();
        origin(entry.origin()).entries.put(key, entry);
        size++;
        if (entry.isLive()) {
            index(entry);
        }
        if (entry.origin().equals(self)) {
            ownChanges.put(key, Optional.of(entry));
            if (entry.isLive()) {
                ownByContainer.put(entry.container(), entry);
            }
        }
    }

    private void index(NameEntry entry) {
        String name = DomainNames.canonical(entry.hostname());
        byName.put(name, entry);
        bySuffix.add(name);
        byAddress.put(entry.address(), entry);
        additions = additions.filter(list -> list.size() < MAX_ADDITIONS);
        additions.ifPresent(list -> list.add(entry));
    }

    private void drop(NameEntry entry) {
        NameEntry known = origin(entry.origin()).entries.remove(entry.key());
        if (known != null) {
            size--;
            if (known.isLive()) {
                unindex(known);
            }
            if (known.origin().equals(self)) {
                ownChanges.put(known.key(), Optional.empty());
                ownByContainer.remove(known.container(), known);
            }
        }
    }

    private void unindex(NameEntry entry) {
        String name = DomainNames.canonical(entry.hostname());
        byName.remove(name, entry);
        if (!byName.containsKey(name)) {
            bySuffix.remove(name);
        }
        byAddress.remove(entry.address(), entry);
        additions = Optional.empty();
    }

    @Override
    public void onUnicast(PeerName source, byte[] payload) {}

    /** Relays the whole broadcast, because peers further away may lack entries that this one already has. */
    @Override
    public Optional<GossipData> onBroadcast(PeerName source, byte[] payload) throws ProtocolException {
        List<NameEntry> received = NameGossipCodec.decode(payload);
        merge(received);
        return data(received);
    }

    @Override
    public Optional<GossipData> onGossip(byte[] payload) throws ProtocolException {
        return data(merge(NameGossipCodec.decode(payload)).stream()
                .filter(each -> isInMesh.test(each.origin()))
                .toList());
    }

    @Override
    public Optional<GossipData> complete() {
        return data(of(isInMesh));
    }

    private Optional<GossipData> data(List<NameEntry> entries) {
        return entries.isEmpty() ? Optional.empty() : Optional.of(new EntryBatch(entries, clock));
    }

    /**
     * Merges received entries and returns the new ones. Wrong entries in this node's name are corrected by a broadcast.
     */
    private synchronized List<NameEntry> merge(List<NameEntry> received) {
        List<NameEntry> added = new ArrayList<>();
        Map<NameEntry, NameEntry> corrected = new HashMap<>();
        for (NameEntry entry : received) {
            NameEntry known = origins.containsKey(entry.origin())
                    ? origin(entry.origin()).entries.get(entry.key())
                    : null;
            if (known != null && known.supersedes(entry) && !entry.origin().equals(self)) {
                origin(entry.origin()).mayBeBehind = true;
            }
            if (known == null ? isFull() || isExpired(entry) : !entry.supersedes(known)) {
                continue;
            }
            boolean isLiveHere = known != null && known.isLive();
            if (entry.origin().equals(self) && entry.isLive() != isLiveHere) {
                corrected.put(entry.key(), entry.with(entry.version() + 1, isLiveHere ? 0 : now()));
            } else {
                put(entry);
                added.add(entry);
            }
        }
        publish(List.copyOf(corrected.values()));
        return added;
    }

    /** Entries queued for gossip to neighbours. */
    private record EntryBatch(List<NameEntry> entries, InstantSource clock) implements GossipData {
        @Override
        public List<byte[]> encode() {
            return NameGossipCodec.encode(
                    newest(entries.stream()), clock.instant().getEpochSecond());
        }

        @Override
        public GossipData merge(GossipData later) {
            return later instanceof EntryBatch other
                    ? new EntryBatch(newest(Stream.concat(entries.stream(), other.entries.stream())), clock)
                    : this;
        }

        private static List<NameEntry> newest(Stream<NameEntry> all) {
            return List.copyOf(all.collect(Collectors.toMap(
                            NameEntry::key, each -> each, (one, other) -> other.supersedes(one) ? other : one))
                    .values());
        }
    }
}
