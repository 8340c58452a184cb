package io.fastdp.diagnostics.doctor.reading;

import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.host.ProtocolCounters;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.Devices;
import io.fastdp.diagnostics.host.DeviceCounters;
import io.fastdp.netlink.Sysctl;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the kernel's network counters and sysctls in the network namespace of the calling thread, for {@code fastdp
 * doctor}.
 */
public final class CounterReader {

    private static final List<String> SETTINGS = List.of(
            "bridge/bridge-nf-call-iptables",
            "bridge/bridge-nf-call-ip6tables",
            "ipv6/neigh/default/gc_thresh3",
            "netfilter/nf_conntrack_count",
            "netfilter/nf_conntrack_max",
            "ipv4/neigh/default/gc_thresh3",
            "ipv4/conf/all/rp_filter");

    /**
     * Reads the counters at the start of a scan, with keys such as {@code TcpExtIPReversePathFilter}, {@code received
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
        into.putAll(ProtocolCounters.read());
        into.putAll(ProtocolCounters.readShared());
    }

    private static void devices(Map<String, Long> into) throws IOException {
        for (DeviceCounters device : DeviceCounters.read()) {
            into.put("received " + device.name(), device.received().packets());
            into.put("multicast " + device.name(), device.multicast());
        }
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
