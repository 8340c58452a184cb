package io.fastdp.diagnostics.doctor.reading;

import com.google.common.primitives.Longs;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.Devices;
import io.fastdp.diagnostics.host.DeviceCounters;
import io.fastdp.netlink.Sysctl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the kernel's network counters and sysctls in the network namespace of the calling thread, for {@code fastdp
 * doctor}.
 */
public final class CounterReader {
    private static final Path NET = Path.of("/proc/thread-self/net");

    private static final List<String> SETTINGS = List.of(
            "bridge/bridge-nf-call-iptables",
            "bridge/bridge-nf-call-ip6tables",
            "ipv6/neigh/default/gc_thresh3",
            "netfilter/nf_conntrack_count",
            "netfilter/nf_conntrack_max",
            "ipv4/neigh/default/gc_thresh3",
            "ipv4/conf/all/rp_filter");

    /**
     * Reads the counters at the start of a scan, with keys such as {@code TcpExt IPReversePathFilter}, {@code received
     * eth0} and {@code arp_cache table_fulls}. Packets that devices receive explain some of the drops, so their
     * interval must enclose that of the drops: they are read first here, and last by {@link #last}.
     */
    public Map<String, Long> first() throws IOException {
        Map<String, Long> all = new HashMap<>();
        devices(all);
        tables(all);
        return all;
    }

    public Map<String, Long> last() throws IOException {
        Map<String, Long> all = new HashMap<>();
        tables(all);
        devices(all);
        return all;
    }

    private static void tables(Map<String, Long> into) throws IOException {
        pairs(lines("netstat"), into);
        perCpuTable("arp_cache", lines("stat/arp_cache"), into);
        perCpuTable("ndisc_cache", lines("stat/ndisc_cache"), into);
    }

    private static List<String> lines(String file) throws IOException {
        Path path = NET.resolve(file);
        return Files.exists(path) ? Files.readAllLines(path) : List.of();
    }

    /** Parses the format of {@code /proc/net/netstat}: a line of names followed by a line of values. */
    static void pairs(List<String> lines, Map<String, Long> into) {
        for (int i = 0; i + 1 < lines.size(); i += 2) {
            String[] names = lines.get(i).split(" ", -1);
            String[] numbers = lines.get(i + 1).split(" ", -1);
            for (int column = 1; column < Math.min(names.length, numbers.length); column++) {
                put(names[0].replace(":", " ") + names[column], numbers[column], 10, into);
            }
        }
    }

    private static void devices(Map<String, Long> into) throws IOException {
        for (DeviceCounters device : DeviceCounters.read()) {
            into.put("received " + device.name(), device.received().packets());
            into.put("multicast " + device.name(), device.multicast());
        }
    }

    /** Parses the format of {@code /proc/net/stat}: a line of names, then a line of hexadecimal values for each CPU. */
    private static void perCpuTable(String table, List<String> lines, Map<String, Long> into) {
        for (int i = 1; i < lines.size(); i++) {
            List<String> names = List.of(lines.get(0).strip().split("\\s+", -1));
            String[] numbers = lines.get(i).strip().split("\\s+", -1);
            for (int column = 0; column < Math.min(names.size(), numbers.length); column++) {
                put(table + " " + names.get(column), numbers[column], 16, into);
            }
        }
    }

    private static void put(String name, String number, int radix, Map<String, Long> into) {
        Long value = Longs.tryParse(number, radix);
        if (value != null) {
            into.merge(name, value, Long::sum);
        }
    }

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

    public static Map<String, String> settings(Devices devices) throws IOException {
        List<String> names = new ArrayList<>(SETTINGS);
        devices.links().stream()
                .filter(link -> !link.name().startsWith(DeviceNames.PREFIX))
                .forEach(link -> names.add("ipv4/conf/" + link.name() + "/rp_filter"));
        Map<String, String> settings = new HashMap<>();
        for (String name : names) {
            settings.put(name, Sysctl.read(name).orElse(""));
        }
        return settings;
    }
}
