package io.fastdp.tests.lab.faultplan.invariants;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Table;
import io.fastdp.tests.lab.faultplan.cluster.Container;
import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Feature;
import io.fastdp.tests.lab.faultplan.cluster.Host;
import io.fastdp.tests.lab.faultplan.cluster.Violation;
import io.fastdp.tests.lab.faultplan.cluster.Violations;
import io.fastdp.tests.lab.policy.ListedFlows;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** Each host's flow history lists new connections once, under the names of the containers that have the addresses now. */
record RecordedFlows(FaultCluster cluster) implements Invariant {
    /** Each check uses a port of its own, at which nothing listens. */
    private static final AtomicInteger PORTS = new AtomicInteger(20_000);

    @Override
    public void check(Violations found) throws IOException {
        int port = PORTS.incrementAndGet();
        List<Container> all = cluster.containers().all().stream()
                .filter(each -> each.host().has(Feature.FLOWS))
                .toList();
        Table<Host, String, Long> expected = HashBasedTable.create();
        for (Container from : all) {
            for (Container to : all) {
                if (from != to && from.isIsolated() == to.isIsolated()) {
                    from.pod().run("timeout", "5", "bash", "-c", ": >/dev/tcp/" + to.address() + "/" + port);
                    List.of(from, to)
                            .forEach(end -> expected.put(
                                    end.host(), nameOf(from) + " " + nameOf(to) + " " + port + "/tcp allowed", 1L));
                }
            }
        }
        // Neither node may count the probes of a trace.
        all.stream()
                .findFirst()
                .ifPresent(from -> from.host()
                        .node()
                        .fastdp(
                                "trace",
                                from.address(),
                                Iterables.getLast(all).address(),
                                "udp",
                                String.valueOf(port)));
        for (Host host : expected.rowKeySet()) {
            Map<String, Long> listed =
                    Maps.filterKeys(ListedFlows.of(host.node(), "--local"), row -> row.contains(" " + port + "/"));
            found.expect(
                    listed.equals(expected.row(host)),
                    Violation.Kind.FLOW_HISTORY,
                    host + " lists " + listed + " instead of " + expected.row(host));
        }
    }

    private static String nameOf(Container container) {
        return container.identifier().replaceFirst("^(\\p{XDigit}{12})\\p{XDigit}{52}$", "$1");
    }
}
