package io.fastdp.diagnostics.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.StringTokenizer;

/**
 * A network device's line in {@code /proc/net/dev}. Immutable.
 *
 * @param multicast the number of multicast packets received
 */
public record DeviceCounters(String name, Direction received, Direction sent, long multicast) {
    /** Each direction has eight columns, which begin with bytes, packets, errors and drops. */
    private static final int COLUMNS = 8;

    /** The counters of one direction. */
    public record Direction(long bytes, long packets, long errors, long drops) {}

    /** Reads the devices of the calling thread's network namespace. */
    public static List<DeviceCounters> read() throws IOException {
        return Files.readAllLines(Path.of("/proc/thread-self/net/dev")).stream()
                .filter(line -> line.contains(":"))
                .map(DeviceCounters::parse)
                .toList();
    }

    static DeviceCounters parse(String line) {
        StringTokenizer words = new StringTokenizer(line, ": ");
        String name = words.nextToken();
        long[] numbers = new long[2 * COLUMNS];
        for (int i = 0; i < numbers.length && words.hasMoreTokens(); i++) {
            numbers[i] = Long.parseUnsignedLong(words.nextToken());
        }
        return new DeviceCounters(name, direction(numbers, 0), direction(numbers, COLUMNS), numbers[COLUMNS - 1]);
    }

    private static Direction direction(long[] numbers, int first) {
        return new Direction(numbers[first], numbers[first + 1], numbers[first + 2], numbers[first + 3]);
    }
}
