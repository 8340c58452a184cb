package io.fastdp.agent.http;

import io.fastdp.base.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The memory, thread, file descriptor and CPU usage of the agent's process, for {@code /metrics}. Immutable.
 *
 * @param heapUsed bytes
 * @param heapCommitted bytes
 * @param threads live threads
 * @param resident resident set size in bytes, 0 if unknown
 * @param openFiles descriptors, 0 if unknown
 * @param httpRequests answered since the start
 * @param virtual bytes of address space, 0 if unknown
 * @param mostFiles the limit on open file descriptors, 0 if unknown
 * @param cpuSeconds processor time, 0 if unknown
 * @param startedAt seconds since 1970, 0 if unknown
 */
record ProcessMetrics(
        long heapUsed,
        long heapCommitted,
        long threads,
        long resident,
        long openFiles,
        long httpRequests,
        long virtual,
        long mostFiles,
        double cpuSeconds,
        long startedAt) {

    private static final long KIB = 1024;
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    /** Reads the current values from /proc; the management beans would load a hundred classes. */
    static ProcessMetrics now(long httpRequests) {
        Runtime runtime = Runtime.getRuntime();
        long committed = runtime.totalMemory();
        List<String> status = lines("/proc/self/status");
        ProcessHandle.Info info = ProcessHandle.current().info();
        return new ProcessMetrics(
                committed - runtime.freeMemory(),
                committed,
                field(status, "Threads:"),
                field(status, "VmRSS:") * KIB,
                openDescriptors(),
                httpRequests,
                field(status, "VmSize:") * KIB,
                field(lines("/proc/self/limits"), "Max open files"),
                info.totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1e3,
                info.startInstant().map(Instant::getEpochSecond).orElse(0L));
    }

    /** The lines of a file in /proc; empty if it is unreadable, so that its values are reported as unknown. */
    private static List<String> lines(String file) {
        try {
            return Files.readAllLines(Path.of(file));
        } catch (IOException e) {
            return List.of();
        }
    }

    /** The first number after a name, 0 if there is none. */
    private static long field(List<String> lines, String name) {
        return lines.stream()
                .filter(line -> line.startsWith(name))
                .map(line -> NUMBER.matcher(line.substring(name.length())))
                .filter(Matcher::find)
                .mapToLong(number -> Long.parseLong(number.group()))
                .findFirst()
                .orElse(0);
    }

    private static long openDescriptors() {
        try {
            // The listing itself has a descriptor open.
            return Math.max(
                    0, Directories.matching(Path.of("/proc/self/fd"), "*").size() - 1);
        } catch (IOException e) {
            return 0;
        }
    }
}
