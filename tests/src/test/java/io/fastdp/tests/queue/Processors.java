package io.fastdp.tests.queue;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** The processors that this process may use, and how much of their time has recently been spare. */
final class Processors {
    private static final int KEPT_SAMPLES = 60;

    private final List<Integer> numbers = new ArrayList<>();
    private final List<Sample> samples = new ArrayList<>();

    private record Sample(long spare, long total) {}

    Processors() throws IOException {
        String allowed =
                Files.readString(Path.of("/proc/self/status")).replaceAll("(?s).*Cpus_allowed_list:\\s*(\\S+).*", "$1");
        for (String range : Splitter.on(',').split(allowed)) {
            List<String> ends = Splitter.on('-').splitToList(range);
            IntStream.rangeClosed(Integer.parseInt(ends.get(0)), Integer.parseInt(ends.get(ends.size() - 1)))
                    .forEach(numbers::add);
        }
    }

    /** Returns as many processors as the quota of this process's control group allows. */
    List<Integer> usable() {
        return numbers.stream()
                .limit(Runtime.getRuntime().availableProcessors())
                .toList();
    }

    /** Must be called once a second. */
    void sample() throws IOException {
        long spare = 0;
        long total = 0;
        for (String line : Files.readAllLines(Path.of("/proc/stat"))) {
            if (numbers.stream().anyMatch(number -> line.startsWith("cpu" + number + " "))) {
                // user, nice, system, idle, iowait, irq, softirq, steal
                long[] ticks = Splitter.on(' ')
                        .splitToStream(line)
                        .skip(1)
                        .limit(8)
                        .mapToLong(Long::parseLong)
                        .toArray();
                spare += ticks[3];
                total += Arrays.stream(ticks).sum();
            }
        }
        samples.add(0, new Sample(spare, total));
        if (samples.size() > KEPT_SAMPLES) {
            samples.remove(KEPT_SAMPLES);
        }
    }

    /** Forgets the samples, because a new lab has changed the load. */
    void forget() {
        samples.clear();
    }

    /** Returns the spare share of the last seconds, or 0 if the samples do not go back that far. */
    double spareShare(int seconds) {
        if (samples.size() <= seconds) {
            return 0;
        }
        Sample now = samples.get(0);
        Sample then = samples.get(seconds);
        return (double) (now.spare() - then.spare()) / Math.max(1, now.total() - then.total());
    }
}
