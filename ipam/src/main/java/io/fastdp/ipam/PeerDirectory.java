package io.fastdp.ipam;

import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tracks the peers that the allocator knows: their nicknames, and which of them are reachable in the mesh. Not
 * thread-safe.
 */
final class PeerDirectory {
    /** More peers than any cluster has; further names come from a faulty peer and are ignored. */
    private static final int MAX_PEERS = 20_000;

    /** A peer unreachable for this long counts as unreachable since the start. */
    private static final Duration UNREACHABLE_HISTORY = Duration.ofHours(1);

    /** How long a restored nickname is not gossiped: a running peer reports its own by then, and may have changed it. */
    private static final Duration RESTORED_DELAY = Duration.ofSeconds(30);

    private final PeerId self;
    private final TreeMap<PeerName, String> nickNames = new TreeMap<>();
    /** The nicknames from before a restart that are not in {@link #nickNames} yet. */
    private final TreeMap<PeerName, String> restored = new TreeMap<>();

    private Set<PeerName> reachable = Set.of();
    private Set<PeerName> weaveNetPeers = Set.of();
    /** When each unreachable peer was last reachable, if it ever was. */
    private final Map<PeerName, Instant> lost = new HashMap<>();

    private Optional<Instant> begun = Optional.empty();
    private boolean changed = true;

    PeerDirectory(PeerId self) {
        this.self = self;
        nickNames.put(self.name(), self.nickName());
    }

    Map<PeerName, String> nickNames() {
        return nickNames;
    }

    String nickName(PeerName peer) {
        return nickNames.getOrDefault(peer, restored.getOrDefault(peer, ""));
    }

    /** Name and nickname, for log lines. */
    PeerId id(PeerName peer) {
        return new PeerId(peer, nickName(peer));
    }

    void learn(Map<PeerName, String> heard) {
        heard.forEach((peer, nickName) -> {
            restored.remove(peer);
            boolean room = nickNames.size() < MAX_PEERS || nickNames.containsKey(peer);
            if (room && !peer.equals(self.name()) && !nickName.equals(nickNames.put(peer, nickName))) {
                changed = true;
            }
        });
    }

    void restore(Map<PeerName, String> saved, Predicate<PeerName> keep) {
        saved.forEach((peer, nickName) -> {
            if (keep.test(peer) && !nickNames.containsKey(peer)) {
                restored.put(peer, nickName);
            }
        });
    }

    /** Begins to gossip the restored nicknames of the peers that stay away, so that new peers learn them too. */
    void announceRestored(Instant now) {
        Map<PeerName, String> missing = new TreeMap<>(restored);
        missing.keySet().removeIf(peer -> !isMissing(peer, RESTORED_DELAY, now));
        learn(missing);
    }

    void forgetUnless(Predicate<PeerName> keep) {
        restored.keySet().removeIf(keep.negate());
        changed |= nickNames.keySet().removeIf(peer -> !isReachable(peer) && !keep.test(peer));
    }

    /** Whether the nicknames have changed since the last call. */
    boolean takeChanged() {
        boolean was = changed;
        changed = false;
        return was;
    }

    void reachable(Set<PeerName> peers, Instant now) {
        begun = begun.or(() -> Optional.of(now));
        reachable.forEach(peer -> lost.put(peer, now));
        reachable = Set.copyOf(peers);
        lost.keySet().removeAll(reachable);
        lost.values().removeIf(since -> !now.isBefore(since.plus(UNREACHABLE_HISTORY)));
    }

    /** Whether a peer has been unreachable for this time, which is at most {@link #UNREACHABLE_HISTORY}. */
    boolean isMissing(PeerName peer, Duration time, Instant now) {
        Optional<Instant> since = Optional.ofNullable(lost.get(peer)).or(() -> begun);
        return !isReachable(peer)
                && since.filter(then -> !now.isBefore(then.plus(time))).isPresent();
    }

    Set<PeerName> reachable() {
        return reachable;
    }

    /** Whether a peer is reachable in the mesh; true for this peer. */
    boolean isReachable(PeerName peer) {
        return peer.equals(self.name()) || reachable.contains(peer);
    }

    void weaveNetPeers(Set<PeerName> peers) {
        weaveNetPeers = Set.copyOf(peers);
    }

    boolean runsWeaveNet(PeerName peer) {
        return weaveNetPeers.contains(peer);
    }

    /** The known peer with this name; else the only peer with this nickname; else any peer with this name. */
    Optional<PeerName> find(String text) {
        Optional<PeerName> byName = parse(text);
        List<PeerName> byNickName = Stream.concat(nickNames.entrySet().stream(), restored.entrySet().stream())
                .filter(entry -> entry.getValue().equals(text))
                .map(Map.Entry::getKey)
                .distinct()
                .toList();
        boolean isKnown = byName.filter(peer -> !nickName(peer).isEmpty()).isPresent();
        return byNickName.size() == 1 && !isKnown ? Optional.of(byNickName.get(0)) : byName;
    }

    private static Optional<PeerName> parse(String text) {
        try {
            return Optional.of(PeerName.parse(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
