package io.fastdp.controller.state;

import com.google.common.collect.Maps;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.MeshEvent;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.Topology;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Remembers which node each peer is: its nickname, and the address of its last connection. The topology forgets a peer as
 * soon as its agent stops, but network policies, commands and messages still refer to its node. The entries are part of
 * the {@link SavedState}. Thread-safe; no method blocks.
 */
public final class KnownPeers {
    private final Supplier<Map<PeerName, InetAddress>> lastAddresses;
    private final Map<PeerName, Entry> byName = new TreeMap<>();
    private Set<PeerName> rangeOwners = Set.of();

    /** A peer's nickname, which is blank if it is unknown, and its address if it has been a neighbour. */
    public record Entry(String nickName, Optional<InetAddress> address) {
        private static final Entry UNKNOWN = new Entry("", Optional.empty());
    }

    /** @param lastAddresses supplies the addresses of the peers to which this agent has been connected */
    KnownPeers(Map<PeerName, Entry> saved, Supplier<Map<PeerName, InetAddress>> lastAddresses) {
        this.lastAddresses = lastAddresses;
        byName.putAll(saved);
    }

    /** Starts with what the previous agent knew, and follows a mesh that has not started yet. */
    public static KnownPeers follow(Mesh mesh, Map<PeerName, Entry> saved) {
        KnownPeers known = new KnownPeers(saved, mesh::lastAddresses);
        mesh.addListener(event -> {
            if (event instanceof MeshEvent.ViewChanged changed) {
                known.onTopology(changed.view().topology());
            }
        });
        return known;
    }

    private synchronized void onTopology(Topology topology) {
        topology.peers().forEach(peer -> rename(peer.name(), peer.summary().nickName()));
    }

    /** Adds the nicknames of range owners that this node has never met, which the allocators gossip. */
    public synchronized void onRing(List<AllocatorStatus.Entry> ring) {
        rangeOwners = ring.stream().map(AllocatorStatus.Entry::peer).collect(Collectors.toSet());
        ring.stream()
                .filter(entry -> nickName(entry.peer()).isEmpty())
                .forEach(entry -> rename(entry.peer(), entry.nickName()));
    }

    private void rename(PeerName peer, String nickName) {
        Entry before = byName.getOrDefault(peer, Entry.UNKNOWN);
        if (!nickName.isEmpty() && !nickName.equals(before.nickName())) {
            byName.put(peer, new Entry(nickName, before.address()));
        }
    }

    /** Forgets the peers that own no address range, unless something else still refers to them. */
    public synchronized void prune(Predicate<PeerName> isInUse) {
        byName.keySet().removeIf(peer -> !rangeOwners.contains(peer) && !isInUse.test(peer));
    }

    /** Returns a blank nickname if the peer is unknown. */
    public synchronized String nickName(PeerName peer) {
        return byName.getOrDefault(peer, Entry.UNKNOWN).nickName();
    }

    /** The nicknames that are known. */
    public synchronized Map<PeerName, String> nickNames() {
        return Map.copyOf(Maps.filterValues(Maps.transformValues(byName, Entry::nickName), it -> !it.isEmpty()));
    }

    /** The last addresses of the present and former neighbours. */
    public synchronized Map<PeerName, InetAddress> addresses() {
        Map<PeerName, InetAddress> addresses = new HashMap<>();
        byName.forEach((peer, entry) -> entry.address().ifPresent(address -> addresses.put(peer, address)));
        addresses.putAll(lastAddresses.get());
        return addresses;
    }

    /** Returns the entries to save, sorted by name. */
    synchronized Map<PeerName, Entry> entries() {
        Map<PeerName, InetAddress> addresses = addresses();
        Map<PeerName, Entry> entries = new TreeMap<>();
        byName.forEach((peer, entry) ->
                entries.put(peer, new Entry(entry.nickName(), Optional.ofNullable(addresses.get(peer)))));
        return entries;
    }
}
