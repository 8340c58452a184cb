package io.fastdp.kubernetes.peers;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The list of the fastdp agents (peers) of a Kubernetes cluster, as stored in annotations of the ConfigMap {@code
 * weave-net}. The list also holds locks. Before a peer takes over the IP addresses of a peer whose node was deleted, it
 * puts a lock on that peer, so that no other peer does the same. Immutable.
 *
 * @param peers the peers of the cluster, in the order in which they joined
 * @param locks maps the {@link #key annotation key} of each locked peer to the name of the peer that holds the lock
 */
public record PeerList(List<ListedPeer> peers, SortedMap<String, String> locks) {
    /** The empty list. */
    public static final PeerList EMPTY = new PeerList(List.of(), Collections.emptySortedMap());

    /** Copies the collections. */
    public PeerList {
        peers = List.copyOf(peers);
        locks = Collections.unmodifiableSortedMap(new TreeMap<>(locks));
    }

    /**
     * The annotation name for a peer. Colons are not allowed there, so every character except letters, digits and
     * {@code -_./} becomes {@code _}.
     */
    public static String key(String peerName) {
        return peerName.replaceAll("[^A-Za-z0-9\\-_./]", "_");
    }

    /** Whether a peer of this name is a member. */
    public boolean contains(String peerName) {
        return peers.stream().anyMatch(peer -> peer.peerName().equals(peerName));
    }

    /** Whether a member runs on this node. */
    public boolean hasNode(String nodeName) {
        return peers.stream().anyMatch(peer -> peer.nodeName().equals(nodeName));
    }

    /** The holder of the lock on a peer, if there is one. */
    Optional<String> lockOn(String peerName) {
        return Optional.ofNullable(locks.get(key(peerName)));
    }

    /** This list with a new member; an existing one gets the new node. */
    public PeerList with(ListedPeer joining) {
        List<ListedPeer> all = new ArrayList<>(peers);
        all.removeIf(peer -> peer.peerName().equals(joining.peerName()));
        all.add(joining);
        return peers.contains(joining) ? this : new PeerList(all, locks);
    }

    /** This list with a lock on a peer for a new holder, which replaces a former one. */
    PeerList withLock(String peerName, String holder) {
        SortedMap<String, String> all = new TreeMap<>(locks);
        all.put(key(peerName), holder);
        return new PeerList(peers, all);
    }

    /** This list without the locks of a holder. */
    PeerList withoutLocksOf(String holder) {
        SortedMap<String, String> kept = new TreeMap<>(locks);
        kept.values().removeIf(holder::equals);
        return new PeerList(peers, kept);
    }

    /** This list without a member, the locks it holds, and the lock on it. */
    public PeerList without(String peerName) {
        SortedMap<String, String> kept = new TreeMap<>(locks);
        kept.values().removeIf(peerName::equals);
        kept.remove(key(peerName));
        return new PeerList(
                peers.stream().filter(peer -> !peer.peerName().equals(peerName)).toList(), kept);
    }
}
