package io.fastdp.kubernetes.peers;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The state machine of one attempt to reclaim the IP addresses of peers whose Kubernetes nodes were deleted. It follows
 * Weave Net's protocol, which uses the list of peers in the ConfigMap {@code weave-net}. A peer first writes a lock on
 * each deleted peer into that list, and then takes over the addresses of those whose locks it holds. The list is
 * updated with optimistic locking, so exactly one peer takes over each deleted peer. Not thread-safe.
 */
public final class ReclaimRun {
    private static final int ROUNDS_WITHOUT_CHANGE = 3;

    private final String self;
    private final Set<String> orphaned;
    private final Predicate<String> isExempt;
    private final Set<String> takenOver = new HashSet<>();
    private final Set<String> skipped = new HashSet<>();
    private boolean hasFailed;
    private boolean changed;
    private int idleRounds;

    /**
     * Creates an attempt, which the caller drives with {@link #next}.
     *
     * @param before the list as read before the nodes: a peer that joined later may be on a node that is not in {@code
     *     nodes}
     * @param self this peer; any other peer of the same node is a former one
     * @param nodes the names of the existing Node objects
     * @param isExempt peers that must not be taken over now
     */
    public ReclaimRun(PeerList before, ListedPeer self, Set<String> nodes, Predicate<String> isExempt) {
        this.self = self.peerName();
        this.orphaned = before.peers().stream()
                .filter(peer -> !peer.peerName().equals(self.peerName()))
                .filter(peer ->
                        !nodes.contains(peer.nodeName()) || peer.nodeName().equals(self.nodeName()))
                .map(ListedPeer::peerName)
                .collect(Collectors.toUnmodifiableSet());
        this.isExempt = isExempt;
    }

    /** Peers whose nodes were deleted. */
    public Set<String> orphaned() {
        return orphaned;
    }

    /**
     * The next step. Each must be done, or reported as refused or failed, before the next call.
     *
     * @param peerList read after the step before was done
     */
    public Step next(PeerList peerList) {
        if (hasFailed) {
            PeerList free = peerList.withoutLocksOf(self);
            return free.equals(peerList) ? new Step.Done() : new Step.Unlock(free);
        }
        for (ListedPeer peer : peerList.peers()) {
            String name = peer.peerName();
            if (orphaned.contains(name) && !skipped.contains(name) && !isExempt.test(name)) {
                Optional<Step> step = stepFor(name, peerList);
                if (step.isPresent()) {
                    return step.get();
                }
            }
        }
        return skipped.isEmpty() ? new Step.Done() : endOfRound();
    }

    private Optional<Step> stepFor(String peer, PeerList peerList) {
        if (takenOver.contains(peer)) {
            changed = true;
            return Optional.of(new Step.Remove(peer, peerList.without(peer)));
        }
        Optional<String> holder = peerList.lockOn(peer);
        if (holder.isPresent() && holder.get().equals(self)) {
            takenOver.add(peer);
            return Optional.of(new Step.TakeOver(peer));
        }
        if (holder.isPresent() && peerList.contains(holder.get()) && !isDeadlock(peer, peerList)) {
            skipped.add(peer);
            return Optional.empty();
        }
        return Optional.of(new Step.Lock(peer, peerList.withLock(peer, self)));
    }

    /** Whether lost peers hold the locks on each other, so that no lock would ever be released. */
    private boolean isDeadlock(String peer, PeerList peerList) {
        Set<String> seen = new HashSet<>();
        String at = peer;
        while (orphaned.contains(at)) {
            Optional<String> holder = peerList.lockOn(at);
            if (holder.isEmpty()) {
                return false;
            }
            if (!seen.add(at)) {
                return true;
            }
            at = holder.get();
        }
        return false;
    }

    /** The lock was not written, because another peer wrote first. */
    public void refused(Step.Lock lock) {
        skipped.add(lock.peer());
    }

    /** The addresses could not be taken over. Leaves all lost peers to others, since it would fail for each. */
    public void failed() {
        hasFailed = true;
    }

    private Step endOfRound() {
        idleRounds = changed ? 0 : idleRounds + 1;
        changed = false;
        skipped.clear();
        return idleRounds < ROUNDS_WITHOUT_CHANGE ? new Step.NextRound() : new Step.Done();
    }

    /** A step in taking over peers whose nodes were deleted. Immutable. */
    public sealed interface Step {
        /**
         * Write this list with a lock; if another peer has written meanwhile, the lost peer is left to others in this
         * round.
         */
        record Lock(String peer, PeerList peerList) implements Step {}

        /** Let the agent take over the addresses of a peer. */
        record TakeOver(String peer) implements Step {}

        /** Write this list without our locks, so that others can take over what we cannot. */
        record Unlock(PeerList peerList) implements Step {}

        /** Write this list without the peer. */
        record Remove(String peer, PeerList peerList) implements Step {}

        /** Wait, then continue: other peers are working on the rest. */
        record NextRound() implements Step {}

        /** Nothing is left that this peer can do. */
        record Done() implements Step {}
    }
}
