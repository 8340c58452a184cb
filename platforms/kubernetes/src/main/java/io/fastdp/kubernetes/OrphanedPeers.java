package io.fastdp.kubernetes;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks peers whose Kubernetes nodes were deleted, and decides when their IP addresses may be reclaimed. An agent can
 * outlive its Node object by a minute or more and keeps allocating addresses meanwhile. So its addresses are reclaimed
 * only after it has been unreachable for a while, as seen from a node that reaches a majority of the cluster. Not
 * thread-safe.
 */
final class OrphanedPeers {
    private static final Logger LOG = LoggerFactory.getLogger(OrphanedPeers.class);
    /**
     * How long a peer must be unreachable. A restart takes less, and its last transfers of addresses are known
     * everywhere by then.
     */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(10);
    /** The delay before a failed attempt is retried. */
    private static final Duration RETRY_DELAY = Duration.ofMinutes(1);

    private final LocalAgent agent;
    private final Timing timing;
    private final Map<String, Duration> dueAt = new HashMap<>();
    private Set<String> members = Set.of();

    OrphanedPeers(LocalAgent agent, Timing timing) {
        this.agent = agent;
        this.timing = timing;
    }

    /**
     * Replaces the set of orphaned peers.
     *
     * @param others the other members, whose nodes exist
     */
    void update(Set<String> orphaned, Set<String> others) {
        members = others;
        dueAt.keySet().retainAll(orphaned);
        for (String peer : orphaned) {
            if (dueAt.putIfAbsent(peer, after(GRACE_PERIOD)) == null) {
                LOG.info(
                        "[kube-peers] The node of {} was deleted; its addresses will be reclaimed when it is unreachable",
                        peer);
            }
        }
    }

    /** Forgets peers that are not on the list. */
    void retain(Predicate<String> listed) {
        dueAt.keySet().removeIf(listed.negate());
    }

    /** Whether there are no orphaned peers. */
    boolean isEmpty() {
        return dueAt.isEmpty();
    }

    /**
     * The peers that may be taken over now. Must be called every few seconds, since it also notes which peers are
     * reachable.
     */
    Set<String> due() {
        if (dueAt.isEmpty()) {
            return Set.of();
        }
        Set<String> reachable = agent.reachablePeers();
        boolean cannotJudge = !agent.hasRing() || !reachesMajority(reachable);
        Duration soonest = after(GRACE_PERIOD);
        dueAt.replaceAll(
                (peer, at) -> (cannotJudge || reachable.contains(peer)) && at.compareTo(soonest) < 0 ? soonest : at);
        Duration now = timing.now();
        return dueAt.entrySet().stream()
                .filter(entry -> entry.getValue().compareTo(now) <= 0)
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Whether this node reaches a majority of the members, which is true in at most one partition of the network. */
    private boolean reachesMajority(Set<String> reachable) {
        long withUs = 1 + members.stream().filter(reachable::contains).count();
        return 2 * withUs > 1 + members.size();
    }

    /** Records an attempt; peers that remain are due again after the retry delay. */
    void recordAttempt(Set<String> peers) {
        Duration later = after(RETRY_DELAY);
        peers.forEach(peer -> dueAt.replace(peer, later));
    }

    /** The deadline after this delay plus up to 50 % jitter, so that not all peers act at once. */
    private Duration after(Duration time) {
        return timing.now().plus(time).plusMillis((long) (time.toMillis() * timing.random() / 2));
    }
}
