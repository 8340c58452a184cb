package io.fastdp.tests.lab.faultplan.invariants;

import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Violation;
import io.fastdp.tests.lab.faultplan.cluster.Violations;

/** {@code fastdp drops} finds no cause in a container's background traffic, whichever features its host has. */
record QuietDrops(FaultCluster cluster) implements Invariant {
    @Override
    public void check(Violations found) {
        cluster.containers().all().stream().findFirst().ifPresent(container -> {
            CommandResult outcome = cluster.probes()
                    .pausedFor(() -> container.host().node().fastdp("drops", container.address(), "--time=1s"));
            found.expect(outcome.output().startsWith("No "), Violation.Kind.DOCTOR, outcome.toString());
        });
    }
}
