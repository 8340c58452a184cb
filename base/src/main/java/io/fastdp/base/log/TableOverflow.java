package io.fastdp.base.log;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns the refusals of a bounded table into a problem, which ends when the table has refused nothing for a while. Thread-safe. */
public final class TableOverflow {
    /** Peers offer a refused entry again several times within this period. */
    public static final Duration DURATION = Duration.ofMinutes(10);

    private static final Logger LOG = LoggerFactory.getLogger(TableOverflow.class);

    private final String table;
    private final String limit;
    private final InstantSource clock;
    private Instant until = Instant.MIN;
    private Optional<Problem> last = Optional.empty();

    /**
     * @param table what the table holds, in the plural
     * @param limit how many it holds at most
     */
    public TableOverflow(String table, String limit, InstantSource clock) {
        this.table = table;
        this.limit = limit;
        this.clock = clock;
    }

    /**
     * Notes that an entry was refused. The first refusal of a problem is logged.
     *
     * @param consequence what does not work as a result
     */
    public synchronized void record(String consequence) {
        boolean isNew = problem().isEmpty();
        until = clock.instant().plus(DURATION);
        last = Optional.of(problem(table, limit, consequence));
        if (isNew) {
            LOG.warn("Overflow: {}", last.get().text());
        }
    }

    /** The problem of a table whose size shows that it is full. */
    public static Problem problem(String table, Object limit, String consequence) {
        String text = "the table of " + table + " is full (limit: " + limit + "), so " + consequence;
        return new Problem(ProblemCode.TABLE_FULL, text).about(table);
    }

    public synchronized Optional<Problem> problem() {
        return last.filter(any -> clock.instant().isBefore(until));
    }
}
