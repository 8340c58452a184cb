package io.fastdp.tests.lab.faultplan.invariants;

import com.google.common.collect.Iterables;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.faultplan.cluster.Container;
import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Violation;
import io.fastdp.tests.lab.faultplan.cluster.Violations;
import java.util.List;

/** {@code fastdp trace} blames a closed port on the container, and not on the network, unless that isolates the two. */
record CorrectTraces(FaultCluster cluster) implements Invariant {
    private static final String CLOSED_PORT = "19999";

    @Override
    public void check(Violations found) {
        List<Container> all = cluster.containers().all();
        if (all.size() < 2) {
            return;
        }
        Container from = all.get(0);
        Container to = Iterables.getLast(all);
        CommandResult trace = from.host().node().fastdp("trace", from.address(), to.address(), "tcp", CLOSED_PORT);
        String cause = from.isIsolated() == to.isIsolated() ? "arrives, but no program listens" : "isolation separates";
        found.expect(
                trace.status() == 1 && trace.output().lines().limit(1).anyMatch(line -> line.contains(cause)),
                Violation.Kind.DOCTOR,
                trace.toString());
    }
}
