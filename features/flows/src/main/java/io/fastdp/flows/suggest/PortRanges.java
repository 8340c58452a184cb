package io.fastdp.flows.suggest;

import com.google.common.collect.Range;
import com.google.common.math.IntMath;
import io.fastdp.policy.model.PolicyRule;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.stream.IntStream;

/** Recognises ports that were chosen at random from a range, as in passive FTP, and estimates that range. Pure. */
public final class PortRanges {
    private static final int FIRST_UNPRIVILEGED = 1024;

    /** The ports of common services lie below this, so scattered ones there are not random. */
    private static final int FIRST_UNCOMMON = 10_000;

    private static final int FIRST_HIGH = 30_000;

    /** Fewer ports than this are too few to estimate a range from. */
    private static final int MIN_SAMPLES = 10;

    private static final int MIN_SUSPECTS = 3;

    /** A gap of this many times the median gap separates two ranges. Within one range, it practically never occurs. */
    private static final int GAP_FACTOR = 20;

    /** Linux's default range of ephemeral ports. */
    private static final Range<Integer> EPHEMERAL = Range.closed(32_768, 60_999);

    private PortRanges() {}

    /** Returns the ranges among the ports of one protocol, which are given with their numbers of connections. */
    static List<Range<Integer>> find(NavigableMap<Integer, Long> counts) {
        if (counts.size() < MIN_SAMPLES) {
            return List.of();
        }
        List<Integer> ports = List.copyOf(counts.tailMap(FIRST_UNPRIVILEGED).keySet());
        int[] gaps = IntStream.range(1, ports.size())
                .map(i -> ports.get(i) - ports.get(i - 1))
                .sorted()
                .toArray();
        List<Range<Integer>> ranges = new ArrayList<>();
        for (int start = 0, end = 1; end <= ports.size() && gaps.length > 0; end++) {
            if (end == ports.size() || ports.get(end) - ports.get(end - 1) > GAP_FACTOR * (gaps[gaps.length / 2] + 1)) {
                estimate(withoutOutliers(ports.subList(start, end), counts), counts)
                        .ifPresent(ranges::add);
                start = end;
            }
        }
        return Collections.unmodifiableList(ranges);
    }

    /** A port at either end that was used far more often than the others is a fixed one, such as that of the control connection. */
    private static List<Integer> withoutOutliers(List<Integer> ports, Map<Integer, Long> counts) {
        long median = ports.stream().mapToLong(counts::get).sorted().toArray()[ports.size() / 2];
        long limit = 2 + 4 * median;
        List<Integer> usual = ports.stream()
                .filter(port -> counts.getOrDefault(port, 0L) <= limit)
                .toList();
        return ports.subList(ports.indexOf(usual.getFirst()), ports.indexOf(usual.getLast()) + 1);
    }

    private static Optional<Range<Integer>> estimate(List<Integer> ports, Map<Integer, Long> counts) {
        Range<Integer> seen = Range.closed(ports.getFirst(), ports.getLast());
        int width = seen.upperEndpoint() - seen.lowerEndpoint() + 1;
        long rare = ports.stream()
                .filter(port -> counts.getOrDefault(port, 0L) <= 2)
                .count();
        boolean isSparse = 2 * ports.size() < width;
        boolean mayBeServices = seen.lowerEndpoint() < FIRST_UNCOMMON && width > GAP_FACTOR * ports.size();
        if (ports.size() < MIN_SAMPLES || (isSparse && 2 * rare < ports.size()) || mayBeServices) {
            return Optional.empty();
        }
        if (EPHEMERAL.encloses(seen) && 2 * width > EPHEMERAL.upperEndpoint() - EPHEMERAL.lowerEndpoint()) {
            return Optional.of(EPHEMERAL);
        }
        if (width == ports.size()) {
            return Optional.of(seen);
        }
        // The ends of the real range are within a few mean gaps of the samples, and people configure round numbers.
        int unit = Math.min(1000, IntMath.pow(10, IntMath.log10(5 * width / ports.size(), RoundingMode.CEILING)));
        return Optional.of(Range.closed(
                Math.max(FIRST_UNPRIVILEGED, seen.lowerEndpoint() / unit * unit),
                Math.min(PolicyRule.PortRange.LAST, Math.ceilDiv(seen.upperEndpoint(), unit) * unit)));
    }

    /** Whether the ports of a rule list so many single high ports that they were probably chosen at random. */
    public static boolean looksRandom(Collection<PolicyRule.PortRange> ports) {
        return ports.stream()
                        .filter(each -> each.first() == each.last() && each.first() >= FIRST_HIGH)
                        .count()
                >= MIN_SUSPECTS;
    }
}
