package io.fastdp.tests.lab.faultplan.invariants;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.faultplan.cluster.Host;
import io.fastdp.tests.lab.faultplan.cluster.KernelTables;
import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import io.fastdp.tests.lab.faultplan.cluster.Violations;
import io.fastdp.tests.lab.faults.CrowdedBridge;
import io.fastdp.tests.lab.faults.HostChange;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** With the same flags and as many containers as before, a host has no more threads, files or kernel entries. */
public record NoGrowth(Host host, Map<String, Integer> before, Multiset<String> filesBefore) implements Invariant {
    /** Thread pools and requests in progress make these two vary. */
    private static final Map<String, Integer> TOLERANCE = Map.of("threads", 3, "open files", 3);

    private static final Pattern VARYING_DEVICE = Pattern.compile("vethwe-relays|" + CrowdedBridge.SHARED_PORT);

    /** Takes the present sizes as the bounds. */
    public static NoGrowth of(Host host) {
        return new NoGrowth(host, sizes(host), files(host));
    }

    @Override
    public void check(Violations found) {
        sizes(host).forEach((name, size) -> {
            int earlier = before.getOrDefault(name, 0);
            if (size > earlier + TOLERANCE.getOrDefault(name, 0)) {
                String added =
                        name.equals("open files") ? ", by " + Multisets.difference(files(host), filesBefore) : "";
                found.add(Kind.GROWTH, "the " + name + " of " + host + " grew from " + earlier + " to " + size + added);
            }
        });
    }

    /** Describes the agent's open files, without the numbers that change when one is opened again. */
    private static Multiset<String> files(Host host) {
        String listing = """
                cd /proc/%d; for file in $(readlink fd/*); do
                    case $file in
                        socket:*) inode=${file#socket:?}; inode=${inode%%?}
                            awk -v inode=$inode '$9 == inode || $7 == inode { print FILENAME } $10 == inode { print FILENAME, FILENAME ~ /netlink/ ? $2 : $3 }' \\
                                net/netlink net/tcp* net/udp net/udp6 net/raw* net/packet net/unix | grep . || echo socket ;;
                        *) echo "${file%%%%:?[0-9]*}" ;;
                    esac
                done""".formatted(host.agent().api().pid());
        return HashMultiset.create(host.shell(listing).output().lines().toList());
    }

    private static Map<String, Integer> sizes(Host host) {
        Agent.ResourceUsage usage = host.agent().api().resourceUsage();
        Map<String, Integer> sizes = new TreeMap<>(Map.of("threads", usage.threads(), "open files", usage.files()));
        KernelTables.of(host).forEach((name, lines) -> {
            if (KernelTables.isNftables(name)) {
                // A host has this table unless the test has run 'expose' there since its last reset.
                sizes.merge("nftables tables", name.endsWith("fastdp-routed") ? 0 : 1, Integer::sum);
            } else {
                // The one device for relaying is created on its first use, and stays. The number of shared ports
                // depends
                // on the peers' short ids.
                sizes.put(name, (int) lines.stream()
                        .filter(line -> !VARYING_DEVICE.matcher(line).find())
                        .filter(line -> !line.startsWith("local " + HostChange.secondAddress(host.node()) + " "))
                        .count());
            }
        });
        if (sizes.containsKey("flows")) {
            sizes.put("vports", host.node().vports());
        }
        return sizes;
    }
}
