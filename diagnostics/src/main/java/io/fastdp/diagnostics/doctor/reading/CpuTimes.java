package io.fastdp.diagnostics.doctor.reading;

import com.google.common.primitives.Longs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The time of all CPUs since boot, from {@code /proc/stat}, in ticks of 10 ms. Immutable.
 *
 * @param idle the idle time, including I/O wait
 * @param stolen the time that the hypervisor gave to other virtual machines
 */
record CpuTimes(long all, long idle, long stolen) {
    private static final Duration TICK = Duration.ofMillis(10);

    /** Positions of the numbers in the first line of {@code /proc/stat}. */
    private static final int IDLE = 3;

    private static final int IOWAIT = 4;
    private static final int STEAL = 7;

    /** Fractions of the total CPU time, from 0 to 1. */
    record Shares(double idle, double stolen) {}

    /** Returns zeros if {@code /proc/stat} cannot be read. */
    static CpuTimes read() {
        try (Stream<String> lines = Files.lines(Path.of("/proc/stat"))) {
            return parse(lines.findFirst().orElse(""));
        } catch (IOException e) {
            return parse("");
        }
    }

    static CpuTimes parse(String line) {
        long[] times = Arrays.copyOf(
                Arrays.stream(line.split("\\s+", -1))
                        .skip(1)
                        .mapToLong(text ->
                                Optional.ofNullable(Longs.tryParse(text)).orElse(0L))
                        .toArray(),
                STEAL + 1);
        return new CpuTimes(Arrays.stream(times).sum(), times[IDLE] + times[IOWAIT], times[STEAL]);
    }

    /** Returns a copy in which this much busy time counts as idle. */
    CpuTimes withIdle(Duration work) {
        return new CpuTimes(all, idle + Math.max(0, work.dividedBy(TICK)), stolen);
    }

    /** Returns the fractions since an earlier reading. CPUs whose times could not be read count as idle. */
    Shares since(CpuTimes before) {
        double passed = (double) (all - before.all);
        return passed == 0
                ? new Shares(1, 0)
                : new Shares(Math.min(1, (idle - before.idle) / passed), (stolen - before.stolen) / passed);
    }
}
