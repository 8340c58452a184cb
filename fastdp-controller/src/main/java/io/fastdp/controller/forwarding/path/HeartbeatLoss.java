package io.fastdp.controller.forwarding.path;

import com.google.common.collect.ImmutableList;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Estimates how many packets the VXLAN path to a peer loses, from the heartbeats that were sent and those that the peer has
 * reported. It causes no traffic of its own. Immutable; methods return the next state.
 *
 * @param open the heartbeats since the last closed interval
 * @param isValid whether those are a fair sample: the path was in use, and none of them was meant to be too large
 * @param closed the recent intervals from the first one with a loss, so that a sound path needs no memory for them
 */
public record HeartbeatLoss(Interval open, boolean isValid, ImmutableList<Interval> closed) {
    static final HeartbeatLoss UNKNOWN =
            new HeartbeatLoss(new Interval(Duration.ZERO, 0, 0), false, ImmutableList.of());

    /** Ten seconds of a busy path's heartbeats. */
    private static final int MIN_SENT = 14;

    private static final Duration MIN_LENGTH = Duration.ofSeconds(9);

    /** Three minutes of a busy path. An idle one sends fewer heartbeats, and needs the longer memory. */
    private static final int MAX_INTERVALS = 18;

    private static final Duration MAX_AGE = Duration.ofMinutes(10);

    /** One short outage can touch two intervals. */
    private static final int MIN_LOSSY_INTERVALS = 3;

    private static final double MIN_SHARE = 0.02;

    /** A heartbeat that is reported late makes one interval's loss too large, and that of the next too small. */
    record Interval(Duration start, int sent, int heard) {
        int lost() {
            return sent - heard;
        }
    }

    HeartbeatLoss sent(int heartbeats, boolean areFairSample) {
        return new HeartbeatLoss(
                new Interval(open.start, open.sent + heartbeats, open.heard), isValid && areFairSample, closed);
    }

    /** @param isLast whether no further report is outstanding */
    HeartbeatLoss reported(int heartbeats, boolean isLast, Duration now) {
        Interval current = new Interval(open.start, open.sent, open.heard + heartbeats);
        boolean isLongEnough = current.sent >= MIN_SENT && now.minus(open.start).compareTo(MIN_LENGTH) >= 0;
        // An empty report may have overtaken its heartbeat.
        if (!isLast || heartbeats == 0 || (isValid && !isLongEnough)) {
            return new HeartbeatLoss(current, isValid, closed);
        }
        Stream<Interval> all = isValid
                ? Stream.concat(closed.stream().skip(closed.size() == MAX_INTERVALS ? 1 : 0), Stream.of(current))
                : closed.stream();
        return new HeartbeatLoss(
                new Interval(now, 0, 0),
                true,
                all.dropWhile(each -> each.lost() <= 0 || now.minus(each.start).compareTo(MAX_AGE) > 0)
                        .collect(ImmutableList.toImmutableList()));
    }

    /** Returns the share of lost heartbeats, from 0 to 1, if the path keeps losing them. */
    Optional<Double> share() {
        if (closed.stream().filter(each -> each.lost() > 0).count() < MIN_LOSSY_INTERVALS) {
            return Optional.empty();
        }
        double lost = closed.stream().mapToInt(Interval::lost).sum();
        return Optional.of(lost / closed.stream().mapToInt(Interval::sent).sum())
                .filter(share -> share >= MIN_SHARE);
    }
}
