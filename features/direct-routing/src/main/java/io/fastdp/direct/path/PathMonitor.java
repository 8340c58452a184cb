package io.fastdp.direct.path;

import com.google.common.collect.Comparators;
import io.fastdp.base.retry.Backoff;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides when to probe one direct path, and whether packets may use it. It counts unanswered probes instead of
 * measuring silence, so an agent that gets no CPU time does not blame the path. Not thread-safe.
 */
final class PathMonitor {
    /** The unanswered probes after which the path has failed. */
    static final int MAX_UNANSWERED = 4;
    /** The replies after which the path is used. */
    static final int PROOFS = 3;

    static final Duration IDLE_INTERVAL = Duration.ofSeconds(10);
    /** A path counts as in use for this long after its last packet. */
    private static final Duration IN_USE = Duration.ofSeconds(5);

    /**
     * How long a reply proves that the peer accepts packets. The rest of the peer's lease covers a late probe, and the
     * lease of our own kernel. Only an agent that was stalled reaches this limit.
     */
    static final Duration PROOF_LIFETIME = DirectPaths.ACCEPT_LEASE.minus(DirectPaths.SEND_LEASE.multipliedBy(2));

    /** The first probes often fail only because the peer is not ready yet. */
    private static final Backoff RETRY = new Backoff(Duration.ofMillis(500), IDLE_INTERVAL);

    /** A lossy path is probed this often, so that it is soon known to have recovered. */
    private static final Duration LOSSY_INTERVAL = Duration.ofMillis(500);

    private static final Duration REFRESH_INTERVAL = Duration.ofMillis(500);

    private final PartialLoss loss = new PartialLoss();

    /** When the probes that may still be answered were sent, by sequence number. */
    private final Duration[] sentAt = new Duration[MAX_UNANSWERED];

    private int replies;
    private int unanswered;
    private int failures;
    private long sent;
    private long answered;
    private Duration lastProbe = Duration.ZERO;
    private Duration lastAnsweredProbe = Duration.ZERO;
    private Duration next = Duration.ZERO;
    private Duration usedUntil = Duration.ZERO;

    boolean isDirect() {
        return isProven() && !loss.isLossy();
    }

    private boolean isProven() {
        return replies >= PROOFS;
    }

    /** Why the path is not used; empty if it is. */
    Optional<TunnelReason> whyNot() {
        if (isDirect()) {
            return Optional.empty();
        }
        return Optional.of(
                loss.isLossy() || (failures > 0 && replies == 0) ? TunnelReason.PROBES_LOST : TunnelReason.PROBING);
    }

    /** Makes a probe due soon, although the path may be idle. */
    void refresh() {
        next = Comparators.min(next, lastProbe.plus(REFRESH_INTERVAL));
    }

    /** Records that the kernel has sent packets on the path. */
    void used(Duration now) {
        usedUntil = now.plus(IN_USE);
    }

    /**
     * Gives the path up if too many probes are unanswered or lost, or if its proof is too old. Call this once per tick,
     * before {@link #isDue}.
     *
     * @param tunnelLosses how often the tunnel to the same peer has been found to lose packets
     */
    void expire(Duration now, int tunnelLosses) {
        if (unanswered >= MAX_UNANSWERED) {
            // A path that has lost packets rests for the full interval, so that a flapping one does little harm.
            next = now.plus(isDirect() ? IDLE_INTERVAL : RETRY.delay(failures));
            // Only the beginning of an outage counts as loss, so that a repaired path soon returns.
            loss.lost(isProven() ? unanswered : 0);
            failures++;
            forgetProbes();
        } else if (replies > 0 && now.minus(lastAnsweredProbe).compareTo(PROOF_LIFETIME) >= 0) {
            next = now;
            forgetProbes();
        }
        loss.update(now, tunnelLosses);
    }

    private void forgetProbes() {
        replies = 0;
        unanswered = 0;
        answered = sent;
    }

    /** Whether this tick must send a probe. */
    boolean isDue(Duration now) {
        boolean undecided = unanswered > 0 || (replies > 0 && !isProven());
        boolean recovering =
                isProven() && loss.isLossy() && now.minus(lastProbe).compareTo(LOSSY_INTERVAL) >= 0;
        return undecided || recovering || (isDirect() && now.compareTo(usedUntil) < 0) || now.compareTo(next) >= 0;
    }

    /** Records a probe, and returns its sequence number. */
    long probe(Duration now) {
        lastProbe = now;
        next = now.plus(IDLE_INTERVAL);
        unanswered++;
        sentAt[(int) (++sent % MAX_UNANSWERED)] = now;
        return sent;
    }

    /** Records a reply. Duplicates, and replies to probes from before a failure, prove nothing. */
    void reply(long sequence) {
        if (sequence > answered && sequence <= sent) {
            loss.lost((int) (sequence - answered - 1));
            loss.answered();
            answered = sequence;
            lastAnsweredProbe = sentAt[(int) (sequence % MAX_UNANSWERED)];
            unanswered = (int) (sent - sequence);
            replies = Math.min(PROOFS, replies + 1);
            failures = isProven() ? 0 : failures;
        }
    }
}
