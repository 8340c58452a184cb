package io.fastdp.flows.history;

import com.google.common.collect.Comparators;
import io.fastdp.base.collect.FairTable;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The flow history of one node. When it is full, the oldest row of the source with the most rows is evicted. Not
 * thread-safe.
 */
public final class FlowHistory {
    public static final int MAX_ROWS = 20_000;

    /** How long a row stays after its last connection. */
    public static final Duration RETENTION = Duration.ofDays(7);

    /**
     * A row counts once more towards {@link #MAX_ROWS} for each multiple of this in the {@link FlowEnd#size} of its
     * ends.
     */
    private static final int ROW_SIZE = 2000;

    private final FairTable<String, Key, Value> rows = new FairTable<>(MAX_ROWS);
    private final Map<String, Tally> gaps = new TreeMap<>();
    private Instant from;

    private record Key(RecordedFlow flow, boolean isBlocked, FlowRow.SeenBy seenBy) {}

    private record Value(Tally tally, @Nullable Refusal refusal) {}

    public FlowHistory(Instant from) {
        this.from = from;
    }

    public void restore(NodeHistory saved) {
        from = saved.header().from();
        gaps.putAll(saved.header().gaps());
        saved.rows().forEach(this::add);
    }

    /** Adds connections to their row. A count of 0 only keeps an existing row from expiring. */
    public void add(FlowRow row) {
        FlowEnd source = row.flow().source();
        String owner = ownerOf(source).intern();
        Key key = new Key(row.flow(), row.isBlocked(), row.seenBy());
        Tally sum =
                rows.remove(owner, key).map(it -> it.tally().plus(row.tally())).orElse(row.tally());
        if (sum.count() > 0) {
            int weight = 1 + (source.size() + row.flow().destination().size()) / ROW_SIZE;
            Value value = new Value(sum, row.refusal().orElse(null));
            for (var evicted : rows.put(new FairTable.Entry<>(owner, key, value, weight))) {
                Tally lost = evicted.value().tally();
                add(Gap.EVICTED, new Tally(1, lost.first(), lost.last()));
            }
        }
    }

    /**
     * The source as which an end counts for eviction. A sender can forge any number of addresses, and a scheduler can
     * start any number of runs. So all outside clients count as one source, and so do all runs in a namespace.
     */
    private static String ownerOf(FlowEnd source) {
        if (source.address().isPresent()) {
            return source.kind().name();
        }
        return source.isRun() ? source.namespace() + "/" : source.toString();
    }

    public void add(Gap gap, Tally tally) {
        gaps.merge(gap.code(), tally, Tally::plus);
    }

    public void expire(Instant now) {
        Instant oldest = now.minus(RETENTION);
        from = Comparators.min(now, Comparators.max(from, oldest));
        gaps.values().removeIf(each -> each.lastTime().isBefore(oldest));
        rows.entries().stream()
                .filter(each -> each.value().tally().last() < oldest.getEpochSecond())
                .forEach(each -> rows.remove(each.owner(), each.key()));
    }

    /** The number of rows, in which a large row counts several times. */
    public int size() {
        return rows.weight();
    }

    public Instant from() {
        return from;
    }

    /** Returns a mutable copy. */
    public Map<String, Tally> gaps() {
        return new TreeMap<>(gaps);
    }

    /** Lists each source's oldest row first. */
    public List<FlowRow> rows() {
        return rows.entries().stream()
                .map(each -> new FlowRow(
                        each.key().flow(),
                        each.key().isBlocked(),
                        each.key().seenBy(),
                        each.value().tally(),
                        Optional.ofNullable(each.value().refusal())))
                .toList();
    }
}
