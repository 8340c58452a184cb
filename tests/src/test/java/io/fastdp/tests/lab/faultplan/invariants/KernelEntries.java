package io.fastdp.tests.lab.faultplan.invariants;

import com.google.common.collect.Sets;
import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Feature;
import io.fastdp.tests.lab.faultplan.cluster.Host;
import io.fastdp.tests.lab.faultplan.cluster.KernelTables;
import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import io.fastdp.tests.lab.faultplan.cluster.Violations;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** No kernel table names a free address, and the source guard knows the address of every container. */
record KernelEntries(FaultCluster cluster) implements Invariant {
    private static final String GUARD = "table bridge fastdp-sources";

    /** An IPv4 address of the range, or the MAC or IPv6 address that is derived from it. */
    private static final Pattern ADDRESS =
            Pattern.compile("10\\.32\\.0\\.\\d+|(?:(?:0a:58|0e:1c):0a:20:00:|fd00:32::a20:)(\\p{XDigit}+)");

    @Override
    public void check(Violations found) throws IOException {
        Set<String> free = cluster.freeAddresses();
        // After a rollback, no agent updates the tables that only the program under test knows.
        for (Host host : cluster.hosts().stream().filter(Host::isCurrent).toList()) {
            Map<String, List<String>> tables = KernelTables.of(host);
            if (cluster.kernel().nftables() && !host.has(Feature.NO_SOURCE_GUARD)) {
                Set<String> guarded = addressesIn(tables.getOrDefault(GUARD, List.of()));
                cluster.containers().all().stream()
                        .filter(each -> !guarded.contains(each.address()))
                        .forEach(each -> found.add(Kind.UNGUARDED_ADDRESS, each + " is unknown on " + host));
            }
            // Its rules name the bounds of a network, and no container.
            tables.remove("table bridge fastdp-subnets");
            // Its counters outlive their containers on purpose, and expire by themselves.
            tables.keySet().removeIf(name -> name.endsWith("fastdp-flows"));
            tables.forEach((name, lines) -> Sets.intersection(addressesIn(lines), free)
                    .forEach(address -> found.add(Kind.STALE_ENTRY, address + " in the " + name + " of " + host)));
        }
    }

    private static Set<String> addressesIn(List<String> lines) {
        return lines.stream()
                .flatMap(line -> ADDRESS.matcher(line).results())
                .map(match ->
                        match.group(1) == null ? match.group() : "10.32.0." + Integer.parseInt(match.group(1), 16))
                .collect(Collectors.toSet());
    }
}
