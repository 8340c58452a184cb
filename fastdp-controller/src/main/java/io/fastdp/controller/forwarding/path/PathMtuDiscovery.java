package io.fastdp.controller.forwarding.path;

import com.google.common.collect.ImmutableList;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The state of path MTU discovery on the VXLAN path to one peer. The probes are heartbeats, the frames that
 * periodically test the path. The peer must be able to report, on request, how many it has received. Sizes are those of
 * a container's frame without its Ethernet header. Immutable; methods return the next state.
 *
 * <p>The kernel knows the MTU of the route, and heartbeats of that size verify it. If a hop silently drops them, the
 * agent looks for a smaller size before it abandons the path. It does so in a round of probes, called a survey.
 *
 * <p>A survey sends two heartbeats of each common size. Only those up to the path's MTU arrive, so the count that the
 * peer reports shows the largest size that passes. The largest size is sent more often, so that it still counts as
 * passing if some are lost by chance. The request for a report may overtake the heartbeats. Therefore one more request
 * is sent without heartbeats, and all reports up to its answer are added up.
 *
 * <p>A busy host loses heartbeats of any size, so a smaller size is accepted only after several consecutive surveys
 * have the same result.
 *
 * @param fits the size that the kernel's route allows; 0 until it is known
 * @param verified the size of our heartbeats, which is also the limit for containers; 0 until it is known
 * @param next when larger sizes are tried again, if the route allows more than {@code verified}
 * @param outstanding the requested reports that have not arrived yet
 * @param survey the current survey
 * @param lossySurveys how many surveys after a missed heartbeat have shown that the path loses a part of its packets. A
 *     single miss does not show that, because the request for a report may overtake the heartbeat
 */
public record PathMtuDiscovery(
        int fits, int verified, Duration next, Outstanding outstanding, Survey survey, int lossySurveys) {
    /**
     * Reports that were requested and have not arrived. There are several if either agent is short of CPU time.
     *
     * @param covered how many of them may be empty, because an earlier report has counted their heartbeats already
     */
    record Outstanding(int count, int covered) {
        static final Outstanding NONE = new Outstanding(0, 0);

        Outstanding requested() {
            return new Outstanding(count + 1, covered);
        }

        /** One of the heartbeats belongs to this report, and the others may belong to later ones. */
        Outstanding answered(int heartbeats) {
            int left = Math.max(0, count - 1);
            return new Outstanding(left, Math.clamp(covered + heartbeats - 1, 0, left));
        }
    }

    /** The purpose of a survey. */
    enum Purpose {
        /** Finds a smaller size that passes. */
        SMALLER,
        /** Finds out whether a larger size passes. */
        LARGER
    }

    /**
     * Heartbeats of several sizes, which are counted at the other end.
     *
     * @param purpose empty if none is running
     * @param heard how many have been received
     * @param until how many reports are still needed; 0 until the last request is sent
     * @param earlier counts of earlier surveys that this one may confirm
     */
    record Survey(Optional<Purpose> purpose, int heard, int until, List<Integer> earlier) {
        static final Survey NONE = new Survey(Optional.empty(), 0, 0, List.of());

        /** Surveys in a row that must have the same result. */
        private static final int CONFIRMATIONS = 3;

        static Survey begin(Purpose purpose, List<Integer> earlier) {
            return new Survey(Optional.of(purpose), 0, 0, earlier);
        }

        boolean isRunning() {
            return purpose.isPresent();
        }

        boolean isFor(Purpose what) {
            return purpose.equals(Optional.of(what));
        }

        Survey asked(int outstanding) {
            return until > 0 ? this : new Survey(purpose, heard, outstanding, earlier);
        }

        Survey answered(int count) {
            return new Survey(purpose, heard + count, Math.max(0, until - 1), earlier);
        }

        /** Whether enough surveys have received the same number. */
        boolean isConfirmed() {
            return earlier.size() + 1 >= CONFIRMATIONS && earlier.stream().allMatch(count -> count == heard);
        }

        /** The survey is over, and the next one may confirm its result. */
        Survey toConfirm() {
            List<Integer> counts =
                    new ArrayList<>(earlier.stream().allMatch(count -> count == heard) ? earlier : List.of());
            counts.add(heard);
            return new Survey(Optional.empty(), 0, 0, List.copyOf(counts));
        }
    }

    /** Stands for the size of Weave Net's heartbeats. */
    public static final int WEAVE_NET_SIZE = 0;

    /** The kernel has not been asked yet. */
    static final PathMtuDiscovery UNKNOWN = new PathMtuDiscovery(0, 0, Duration.ZERO, Outstanding.NONE, Survey.NONE, 0);

    /** Time until a larger size is tried after a smaller one was chosen, as frames may have been lost by chance. */
    static final Duration SOON = Duration.ofSeconds(3);

    /** Interval at which a larger size is tried if the kernel reports one that does not pass. */
    static final Duration SELDOM = Duration.ofMinutes(1);

    /**
     * Sizes of packets that links are known to carry: RFC 1191, RFC 8200, tunnels of all kinds, clouds, Ethernet, FDDI, jumbo
     * frames.
     */
    private static final List<Integer> COMMON_MTUS =
            List.of(1006, 1280, 1400, 1420, 1440, 1454, 1460, 1476, 1480, 1492, 1500, 2002, 4352, 8500, 8951, 9000);

    /** What those links leave inside WireGuard, which adds 60 or 80 bytes and pads its payload to a multiple of 16. */
    private static final List<Integer> WIREGUARD_MTUS =
            List.of(944, 1200, 1216, 1280, 1312, 1328, 1344, 1360, 1376, 1392, 1408);

    private static final int PROBES_PER_SIZE = 2;

    /**
     * Additional heartbeats of the largest size. If 5 % of packets are lost, fewer than one survey in 100 000 loses
     * more.
     */
    private static final int EXTRA_PROBES = 10;

    /** A survey is lossy if it loses one in so many heartbeats, but not all. */
    private static final int LOSSY_ONE_IN = 8;

    private PathMtuDiscovery with(Survey nextSurvey, Outstanding nextOutstanding) {
        return new PathMtuDiscovery(fits, verified, next, nextOutstanding, nextSurvey, lossySurveys);
    }

    /** The kernel reports the size that fits. A larger one than before is assumed to pass until heartbeats are lost. */
    PathMtuDiscovery measured(int routeMtu) {
        if (routeMtu == fits) {
            return this;
        }
        boolean keeps = verified < fits || routeMtu < verified;
        return new PathMtuDiscovery(
                routeMtu,
                keeps ? Math.min(verified, routeMtu) : routeMtu,
                Duration.ZERO,
                outstanding,
                Survey.NONE,
                lossySurveys);
    }

    /**
     * Records that heartbeats and a request for a report are being sent.
     *
     * @param beats the state of earlier heartbeats
     */
    PathMtuDiscovery sending(HeartbeatState beats, Duration now) {
        if (survey.isRunning()) {
            return with(survey.asked(outstanding.count() + 1), outstanding.requested());
        }
        boolean due = next.compareTo(now) <= 0;
        if (fits > 0 && (!survey.earlier().isEmpty() || (beats.healthy() ? beats.isMissed() : due))) {
            return with(Survey.begin(Purpose.SMALLER, survey.earlier()), outstanding.requested());
        }
        return with(
                due && verified < fits ? Survey.begin(Purpose.LARGER, List.of()) : Survey.NONE,
                outstanding.requested());
    }

    /** Records a request before the peer's first report. A slow peer may answer many of these at once. */
    PathMtuDiscovery requested() {
        return with(survey, outstanding.requested());
    }

    /** The sizes of the heartbeats to send after {@link #sending}; none if only the request is due. */
    ImmutableList<Integer> sizes(EncapsulationOverhead encapsulation) {
        if (!survey.isRunning()) {
            return ImmutableList.of(fits == 0 ? WEAVE_NET_SIZE : verified);
        }
        if (survey.until() > 0) {
            return ImmutableList.of();
        }
        ImmutableList.Builder<Integer> all = ImmutableList.builder();
        List<Integer> probeSizes = probeSizes(encapsulation);
        probeSizes.forEach(size -> all.addAll(Collections.nCopies(PROBES_PER_SIZE, size)));
        return all.addAll(Collections.nCopies(EXTRA_PROBES, probeSizes.getLast()))
                .build();
    }

    /** The usual sizes below the largest one to test, and that one, ascending. */
    private List<Integer> probeSizes(EncapsulationOverhead encapsulation) {
        int largest = survey.isFor(Purpose.LARGER) ? fits : verified;
        List<Integer> sizes = new ArrayList<>();
        for (int packet : encapsulation.inWireGuard() ? WIREGUARD_MTUS : COMMON_MTUS) {
            int size = encapsulation.inner(packet);
            if (size < largest) {
                sizes.add(size);
            }
        }
        sizes.add(largest);
        return sizes;
    }

    /** The other end reports how many heartbeats it has received. */
    PathMtuDiscovery heard(int count, EncapsulationOverhead encapsulation, Duration now) {
        Outstanding left = outstanding.answered(count);
        if (!survey.isRunning()) {
            return with(survey, left);
        }
        Survey after = survey.answered(count);
        if (after.heard() > 0) {
            // No heartbeats are sent while a survey waits for its reports.
            left = new Outstanding(left.count(), left.count());
        }
        boolean isLast = survey.until() == 1;
        return isLast ? concluded(after, left, encapsulation, now) : with(after, left);
    }

    private PathMtuDiscovery concluded(
            Survey after, Outstanding left, EncapsulationOverhead encapsulation, Duration now) {
        List<Integer> probeSizes = probeSizes(encapsulation);
        int passed = Math.min(after.heard() / PROBES_PER_SIZE, probeSizes.size());
        // If none passes, the size is not the cause.
        int largest = passed == 0 ? verified : probeSizes.get(passed - 1);
        boolean larger = after.isFor(Purpose.LARGER);
        int sent = probeSizes.size() * PROBES_PER_SIZE + EXTRA_PROBES;
        boolean lossy = !larger && after.heard() > 0 && (sent - after.heard()) * LOSSY_ONE_IN >= sent;
        int lossyNow = lossySurveys + (lossy ? 1 : 0);
        if (!larger && largest < verified && !after.isConfirmed()) {
            return new PathMtuDiscovery(fits, verified, next, left, after.toConfirm(), lossyNow);
        }
        return new PathMtuDiscovery(
                fits,
                larger ? Math.max(verified, largest) : largest,
                now.plus(larger ? SELDOM : SOON),
                left,
                Survey.NONE,
                lossyNow);
    }

    /** Whether the current heartbeats may be lost because of their size. */
    boolean doubtsSize() {
        return survey.isFor(Purpose.LARGER) || !survey.earlier().isEmpty();
    }

    /** Whether the next report may count no heartbeat although none was lost. */
    boolean expectsEmptyReport() {
        return survey.heard() > 0 || outstanding.covered() > 0;
    }

    /**
     * Whether no survey is running or awaits confirmation. Outstanding reports do not count: an overloaded agent always
     * has some, and stays overloaded until the heartbeats of its idle paths slow down.
     */
    boolean isSettled() {
        return survey.equals(Survey.NONE);
    }
}
