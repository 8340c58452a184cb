package io.fastdp.tests.lab.faultplan.invariants;

import com.google.common.collect.Sets;
import io.fastdp.direct.status.DirectRoutingReport;
import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Host;
import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import io.fastdp.tests.lab.faultplan.cluster.Violations;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Each agent has recorded exactly the addresses that its host uses, and no address is used twice. */
record AddressRecords(FaultCluster cluster) implements Invariant {
    private static final String BRIDGE = "weave:expose";
    private static final String PROBE = "fastdp:probe";

    private record Use(String address, String identifier) {}

    @Override
    public void check(Violations found) throws IOException {
        Map<String, String> users = new HashMap<>();
        for (Host host : cluster.hosts()) {
            Set<Use> recorded = new HashSet<>();
            host.agent()
                    .allocations()
                    .forEach((address, identifier) ->
                            recorded.add(new Use(address, identifier.replaceFirst(":eth0$", ""))));
            Set<Use> used = usedOn(host);
            Sets.difference(recorded, used).forEach(use -> found.add(Kind.LEAKED_ADDRESS, use + " on " + host));
            Sets.difference(used, recorded).forEach(use -> found.add(Kind.UNRECORDED_ADDRESS, use + " on " + host));
            for (Use use : used) {
                String user = use + " on " + host;
                String other = users.put(use.address(), user);
                found.expect(other == null, Kind.DUPLICATE_ADDRESS, user + " and " + other);
            }
        }
    }

    private Set<Use> usedOn(Host host) throws IOException {
        Set<Use> used = new HashSet<>();
        cluster.containers().on(host).forEach(each -> used.add(new Use(each.address(), each.identifier())));
        host.bridgeAddresses().forEach(address -> used.add(new Use(address, BRIDGE)));
        host.agent()
                .report()
                .section(DirectRoutingReport.SECTION)
                .flatMap(DirectRoutingReport::probeAddress)
                .ifPresent(address -> used.add(new Use(address, PROBE)));
        return used;
    }
}
