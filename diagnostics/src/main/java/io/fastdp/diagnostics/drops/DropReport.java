package io.fastdp.diagnostics.drops;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.common.collect.Iterables;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.diagnostics.loss.Loss;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What {@code fastdp drops} has found. Immutable.
 *
 * @param drops one for each cause and place, the most relevant first
 * @param sawTraffic whether any watched packet was seen
 * @param complete false if an end of the connection or its firewall could not be watched at all
 * @param notSeen what could not be watched, and why
 */
public record DropReport(List<Drop> drops, boolean sawTraffic, boolean complete, List<String> notSeen)
        implements JsonRecord {
    static final DropReport EMPTY = new DropReport(List.of(), false, true, List.of());

    /** The limit on both lists, which another node can fill. */
    private static final int MAX_LINES = 40;

    /**
     * A loss, with the first of its packets if that is known.
     *
     * @param sampled whether only a sample of the packets was counted
     */
    public record Drop(@JsonUnwrapped Loss loss, Optional<PacketFlow> example, boolean sampled) implements JsonRecord {
        static Drop counted(Loss loss) {
            return new Drop(loss, Optional.empty(), false);
        }

        private Drop plus(Drop next) {
            return new Drop(loss.withPackets(loss.packets() + next.loss.packets()), example, sampled || next.sampled);
        }
    }

    static DropReport missing(String why) {
        return new DropReport(List.of(), false, false, List.of(why));
    }

    /** Adds the report of another place or period. */
    DropReport plus(DropReport other) {
        Map<Loss, Drop> merged = new LinkedHashMap<>();
        for (Drop drop : Iterables.concat(drops, other.drops)) {
            merged.merge(drop.loss().withPackets(0), drop, Drop::plus);
        }
        return new DropReport(
                merged.values().stream()
                        .sorted(Comparator.comparing(Drop::loss, Loss.BY_RELEVANCE))
                        .limit(MAX_LINES)
                        .toList(),
                sawTraffic || other.sawTraffic,
                complete && other.complete,
                Stream.concat(notSeen.stream(), other.notSeen.stream())
                        .distinct()
                        .limit(MAX_LINES)
                        .toList());
    }

    /** Whether the absence of drops says anything. */
    public boolean isConclusive() {
        return sawTraffic && complete;
    }
}
