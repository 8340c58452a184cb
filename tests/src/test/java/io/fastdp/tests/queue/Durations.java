package io.fastdp.tests.queue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** How long units took in an earlier run. The figures only order the queue and balance the shards. */
final class Durations {
    private static final String HEADER =
            "# Seconds that each unit of the end-to-end tests took. docs/develop/lab.md says how to update them.";
    private static final int UNKNOWN_SECONDS = 90;

    /** The first shard also runs the unit tests and the static checks. */
    private static final int FIRST_SHARD_SECONDS = 2000;

    private final Map<String, Integer> seconds = new TreeMap<>();

    Durations(List<String> lines) {
        for (String line : lines) {
            if (!line.isBlank() && !line.startsWith("#")) {
                int end = line.lastIndexOf(' ');
                seconds.put(line.substring(0, end), Integer.valueOf(line.substring(end + 1)));
            }
        }
    }

    int of(Unit unit) {
        return seconds.getOrDefault(unit.toString(), UNKNOWN_SECONDS);
    }

    void record(Unit unit, double taken) {
        seconds.put(unit.toString(), (int) Math.ceil(taken));
    }

    List<String> lines() {
        return Stream.concat(
                        Stream.of(HEADER),
                        seconds.entrySet().stream().map(each -> each.getKey() + " " + each.getValue()))
                .toList();
    }

    /** Returns the units of a shard, the longest first. Each unit goes to the shard that has the least work so far. */
    List<Unit> shard(List<Unit> units, RunOptions.Shard shard) {
        List<Integer> work = new ArrayList<>(Collections.nCopies(shard.count(), 0));
        work.set(0, FIRST_SHARD_SECONDS);
        List<Unit> own = new ArrayList<>();
        for (Unit unit : units.stream()
                .sorted(Comparator.comparingInt(this::of).reversed().thenComparing(Unit::toString))
                .toList()) {
            int least = work.indexOf(Collections.min(work));
            work.set(least, work.get(least) + of(unit));
            if (least + 1 == shard.number()) {
                own.add(unit);
            }
        }
        return own;
    }
}
