package io.fastdp.controller.forwarding.path;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.util.Optional;

/**
 * Records whether the VXLAN path of one connection to a peer is healthy. Both ends test the path by sending periodic
 * frames, called heartbeats, over it. Immutable; methods return the next state.
 *
 * <p>Weave Net judges a path only by the heartbeats that it receives. It takes a minute to detect a fault, and misses
 * one that affects only the outgoing direction. So after each heartbeat, a fastdp agent also asks the other end over
 * the mesh's TCP connection to report how many heartbeats have arrived (ADR 24). A report also proves that the other
 * agent is running. Thus a path is not abandoned merely because that agent is busy or stopped while its kernel still
 * forwards.
 *
 * @param confirmed whether the mesh has confirmed the connection, so that heartbeats are due
 * @param heardAt when the last valid heartbeat arrived; if present, our acknowledgement has been sent
 * @param established whether the other end has acknowledged our heartbeats
 * @param next when our next heartbeat is due
 * @param deadline when silence makes the path unhealthy
 * @param healthy whether heartbeats pass, as far as is known
 * @param answers what the other end reports of our heartbeats
 * @param unanswered heartbeats received since the other end last requested a report
 */
public record HeartbeatState(
        boolean confirmed,
        Optional<Duration> heardAt,
        boolean established,
        Duration next,
        Duration deadline,
        boolean healthy,
        Answers answers,
        int unanswered) {

    /** Interval until the other end acknowledges. */
    public static final Duration FAST = Duration.ofMillis(500);

    /** The interval afterwards, also on a verified path that is idle. */
    public static final Duration SLOW = Duration.ofSeconds(10);

    /** The interval afterwards if the peer sends reports: a broken path is abandoned after three of them. */
    public static final Duration ANSWERED = Duration.ofMillis(700);

    /** Time of silence after which a path is unhealthy. */
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    /**
     * The same for a peer that sends reports, whose silence means that its agent hangs. The mesh's read timeout of 60 s
     * must come first: it keeps the path, whereas sleeve would need that agent.
     */
    private static final Duration ANSWERED_TIMEOUT = Duration.ofSeconds(80);

    /**
     * Time in which an agent that has just started may lose or delay heartbeats, as many frames miss then. If its first report
     * is of none, this time begins again: a slow agent starts to handle a connection seconds after we have confirmed it.
     */
    public static final Duration START = Duration.ofSeconds(3);

    /**
     * Time of silence after which a heartbeat from another address moves the path: two and a half intervals of Weave
     * Net's heartbeats.
     */
    static final Duration SILENCE = SLOW.multipliedBy(5).dividedBy(2);

    /**
     * The number of consecutive reports of no heartbeats that make a path unhealthy. One or two may be lost by chance.
     */
    private static final int UNHEALTHY_AFTER = 3;

    /** The number of consecutive reports of received heartbeats that make it healthy again. */
    private static final int HEALTHY_AFTER = 2;

    /** The number of consecutive heartbeats without a report, about 5 s, after which the other agent counts as hung. */
    private static final int UNRESPONSIVE_AFTER = 8;

    static final HeartbeatState NONE =
            new HeartbeatState(false, Optional.empty(), false, Duration.ZERO, Duration.ZERO, true, Answers.NONE, 0);

    /**
     * Reports of the other end about our heartbeats. Immutable.
     *
     * @param any whether any report has arrived
     * @param streak reports in a row: positive with received heartbeats, negative without
     * @param noneFrom when the next report without received heartbeats counts
     * @param starting until when the other agent may still be starting: such reports then count as one
     * @param pending the heartbeats sent since the last report
     */
    public record Answers(boolean any, int streak, Duration noneFrom, Duration starting, int pending) {
        static final Answers NONE = new Answers(false, 0, Duration.ZERO, Duration.ZERO, 0);

        /**
         * Counts a report. Reports of no heartbeats that arrive together count once: a busy agent may handle our
         * requests before the heartbeats, which wait in another queue.
         */
        Answers next(boolean some, Duration now) {
            Duration until = any || some ? starting : now.plus(START);
            if (!some && now.compareTo(noneFrom) < 0) {
                return new Answers(true, streak, noneFrom, until, 0);
            }
            int run = some ? Math.max(streak, 0) + 1 : Math.min(streak, 0) - 1;
            int least = now.compareTo(until) < 0 ? -1 : -UNHEALTHY_AFTER;
            Duration from = some ? now : now.plus(ANSWERED.dividedBy(2));
            return new Answers(true, Math.clamp(run, least, HEALTHY_AFTER), from, until, 0);
        }

        /** Restarts the streak; reports of none before {@code from} are ignored. */
        Answers restarted(Duration from) {
            return new Answers(any, 0, from, starting, pending);
        }

        Answers requested() {
            return new Answers(any, streak, noneFrom, starting, Math.min(pending + 1, UNRESPONSIVE_AFTER));
        }
    }

    /** Whether the other end reports received heartbeats, and so runs fastdp. */
    public boolean answered() {
        return answers.any();
    }

    /** Whether the other agent has stopped sending reports although its connection is open. Its kernel may still forward. */
    public boolean isUnresponsive() {
        return answered() && answers.pending() == UNRESPONSIVE_AFTER;
    }

    boolean heard() {
        return heardAt.isPresent();
    }

    /** Whether a heartbeat has arrived within this time. */
    boolean heardWithin(Duration time, Duration now) {
        return heardAt.filter(at -> now.minus(at).compareTo(time) < 0).isPresent();
    }

    /** Whether the other end's heartbeats have stopped while ours are acknowledged; then it uses another path. */
    public boolean isUnheard(Duration now) {
        return established && answered() && heard() && !heardWithin(SILENCE, now);
    }

    HeartbeatState confirm(Duration now) {
        Answers later = new Answers(answers.any(), 0, now.plus(START), now.plus(START), 0);
        return new HeartbeatState(true, heardAt, established, now, now.plus(TIMEOUT), true, later, unanswered);
    }

    HeartbeatState sent(Duration now) {
        return new HeartbeatState(
                confirmed,
                heardAt,
                established,
                now.plus(interval()),
                deadline,
                healthy,
                answers.requested(),
                unanswered);
    }

    private Duration timeout() {
        return answered() ? ANSWERED_TIMEOUT : TIMEOUT;
    }

    private Duration interval() {
        if (!established && healthy) {
            return FAST;
        }
        return answered() ? ANSWERED : SLOW;
    }

    HeartbeatState due(Duration at) {
        return new HeartbeatState(confirmed, heardAt, established, at, deadline, healthy, answers, unanswered);
    }

    /** The first heartbeat shows that the other end listens, so ours is sent at once. */
    HeartbeatState hear(Duration now) {
        Duration due = heard() || established ? next : now;
        return new HeartbeatState(
                confirmed,
                Optional.of(now),
                established,
                due,
                now.plus(timeout()),
                healthy || !answered(),
                answers,
                Math.min(unanswered + 1, 0xff));
    }

    /** Ignores reports from before the acknowledgement, when the other end was not ready. */
    HeartbeatState acknowledged(Duration now) {
        HeartbeatState up = new HeartbeatState(
                confirmed, heardAt, true, next, deadline, healthy, answers.restarted(now), unanswered);
        return up.due(now.plus(up.interval()));
    }

    HeartbeatState silent(Duration now) {
        return new HeartbeatState(
                confirmed, heardAt, established, next, deadline, false, answers.restarted(now), unanswered);
    }

    /**
     * Extends the deadline by the time for which our own heartbeat was overdue: this agent was stalled, so the peer is
     * not at fault.
     */
    HeartbeatState extendedForStall(Duration now) {
        Duration extended = Comparators.min(deadline.plus(now.minus(next)), now.plus(timeout()));
        return new HeartbeatState(confirmed, heardAt, established, next, extended, healthy, answers, unanswered);
    }

    /** Whether the path is in use and the last heartbeats have all arrived. */
    boolean areVerified() {
        return established && healthy && answers.streak() == HEALTHY_AFTER;
    }

    /** Whether the last heartbeat did not arrive. */
    boolean isMissed() {
        return answers.streak() < 0;
    }

    /** Whether recent reports say that no heartbeat arrives: the other agent is alive, and the path is broken. */
    public boolean isDenied(Duration now) {
        return answers.streak() == -UNHEALTHY_AFTER
                && now.compareTo(answers.noneFrom().plus(ANSWERED.multipliedBy(UNHEALTHY_AFTER))) < 0;
    }

    /** Resets the count of received heartbeats after it has been reported to the other end. */
    HeartbeatState reported() {
        return new HeartbeatState(confirmed, heardAt, established, next, deadline, healthy, answers, 0);
    }

    /** Handles the other end's report of how many of our heartbeats have arrived since our last request. */
    HeartbeatState answer(int count, Duration now) {
        Answers reports = answers.next(count > 0, now);
        boolean good = healthy ? reports.streak() > -UNHEALTHY_AFTER : reports.streak() >= HEALTHY_AFTER;
        Duration due = Comparators.min(next, now.plus(ANSWERED));
        return new HeartbeatState(
                confirmed, heardAt, established, due, now.plus(ANSWERED_TIMEOUT), good, reports, unanswered);
    }

    /** Why the path is not used; meaningful only in that case. */
    FallbackReason fallbackReason() {
        if (healthy) {
            return new FallbackReason(FallbackReason.Kind.UNPROVED, "no heartbeat was acknowledged yet");
        }
        return answered()
                ? new FallbackReason(
                        FallbackReason.Kind.NOT_RECEIVED,
                        "the peer no longer receives our frames (UDP blocked, or the path's MTU is smaller than ours?)")
                : new FallbackReason(
                        FallbackReason.Kind.SILENCE,
                        "no heartbeat arrived for " + TIMEOUT.toSeconds() + " s (UDP blocked?)");
    }
}
