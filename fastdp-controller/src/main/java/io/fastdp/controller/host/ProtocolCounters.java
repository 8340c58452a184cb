package io.fastdp.controller.host;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import io.fastdp.netlink.Sysctl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the statistics in {@code /proc/net} of the calling thread's network namespace. A file that the kernel lacks is empty. */
public final class ProtocolCounters {
    private static final Path DIRECTORY = Path.of("/proc/thread-self/net");
    private static final Splitter COLUMNS =
            Splitter.on(CharMatcher.anyOf(" \t:")).omitEmptyStrings();

    private ProtocolCounters() {}

    /** Returns the counters by the names that {@code nstat} prints, such as {@code TcpExtListenOverflows}. */
    public static Map<String, Long> read() throws IOException {
        Map<String, Long> all = new HashMap<>();
        for (String file : List.of("snmp", "netstat")) {
            // Each line of names is followed by a line of values.
            List<List<String>> rows = rows(file);
            for (int i = 0; i + 1 < rows.size(); i += 2) {
                add(rows.get(i).get(0), rows.get(i), rows.get(i + 1), 10, all);
            }
        }
        for (String file : List.of("snmp6", "xfrm_stat")) {
            rows(file).forEach(row -> add("", row, row.subList(1, row.size()), 10, all));
        }
        return all;
    }

    /** Returns the counters that all namespaces share, such as {@code arp_cache table_fulls}, or none outside the initial one. */
    public static Map<String, Long> readShared() throws IOException {
        Map<String, Long> all = ofNeighbourTables();
        if (Sysctl.read("core/netdev_max_backlog").isPresent()) {
            rows("softnet_stat").forEach(row -> add("softnet ", List.of("processed", "dropped"), row, 16, all));
        }
        return all;
    }

    /** Returns that part of {@link #readShared}. */
    public static Map<String, Long> ofNeighbourTables() throws IOException {
        Map<String, Long> all = new HashMap<>();
        for (String table : List.of("arp_cache", "ndisc_cache")) {
            // A line of names is followed by a line for each CPU.
            List<List<String>> rows = rows("stat/" + table);
            rows.stream().skip(1).forEach(row -> add(table + " ", rows.get(0), row, 16, all));
        }
        return all;
    }

    /** Returns how often a CPU has used up its budget for received packets, in any namespace. */
    public static long squeezes() throws IOException {
        return rows("softnet_stat").stream()
                .mapToLong(row -> Long.parseLong(row.get(2), 16))
                .sum();
    }

    /** Returns the growth of the counters that both readings have, and that have grown. */
    public static <K> Map<K, Long> increases(Map<K, Long> before, Map<K, Long> after) {
        Map<K, Long> grown = new HashMap<>();
        after.forEach((name, now) -> {
            long more = now - before.getOrDefault(name, now);
            if (more > 0) {
                grown.put(name, more);
            }
        });
        return grown;
    }

    private static List<List<String>> rows(String file) throws IOException {
        Path path = DIRECTORY.resolve(file);
        return Files.exists(path)
                ? Files.readAllLines(path).stream().map(COLUMNS::splitToList).toList()
                : List.of();
    }

    private static void add(String prefix, List<String> names, List<String> values, int radix, Map<String, Long> into) {
        for (int column = 0; column < Math.min(names.size(), values.size()); column++) {
            Long value = Longs.tryParse(values.get(column), radix);
            if (value != null) {
                into.merge(prefix + names.get(column), value, Long::sum);
            }
        }
    }
}
