package io.fastdp.tests.lab.faultplan.invariants;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.faultplan.cluster.Container;
import io.fastdp.tests.lab.faultplan.cluster.Family;
import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Violations;
import java.time.Duration;
import java.util.List;

/** Waits for invariants, and records the violations that outlast the time limit in the cluster. */
public final class Checker {
    /** Longer than TCP's longest retransmission timeout, but too short for a held peer to expire and hide a fault. */
    private static final Duration LIMIT = Duration.ofSeconds(150);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final FaultCluster cluster;
    private Duration limit = LIMIT;

    public Checker(FaultCluster cluster) {
        this.cluster = cluster;
    }

    /** Changes the time limit, for tests that expect violations. */
    public void limitTo(Duration newLimit) {
        limit = newLimit;
    }

    /** Checks all invariants of a cluster without faults. From then on, the background traffic must lose nothing. */
    public void checkAll() {
        await(new FastPaths(cluster));
        checkTraffic();
        await(new AddressRecords(cluster));
        await(new Names(cluster));
        await(new KernelEntries(cluster));
        await(new QuietDoctor(cluster));
        await(new QuietDrops(cluster));
        await(new RecordedFlows(cluster));
        await(new CorrectTraces(cluster));
        await(new ClosedGateways(cluster));
        await(new ListedMembers(cluster.hosts()));
        await(new ValidInvitation(cluster));
        await(new FullMesh(cluster));
        await(found -> cluster.traffic().connectAll());
        await(new CachedEncryption(cluster));
        // Waiting cannot undo these two.
        new CleanLogs(cluster).check(cluster.violations());
        cluster.traffic().checkLoss(cluster.violations());
        cluster.traffic().forbidLoss();
    }

    /** Checks that all containers can talk. That needs no agent. */
    public void checkTraffic() {
        List<Container> all = cluster.containers().all();
        for (Container from : all) {
            await(new LocalLink(from));
            for (Family family : Family.values()) {
                all.stream()
                        .filter(to -> to != from && to.isIsolated() == from.isIsolated())
                        .forEach(to -> await(new Reachability(from, to, family)));
            }
        }
        await(cluster.traffic()::checkProgress);
    }

    /** Polls until the invariant holds. In a run that has failed already, it is checked only once. */
    public void await(Invariant invariant) {
        long start = System.nanoTime();
        Violations found = invariant.violations();
        if (!found.isEmpty()) {
            cluster.journal()
                    .note("  waiting: " + found.toString().lines().findFirst().orElseThrow());
        }
        while (!found.isEmpty() && cluster.violations().isEmpty() && System.nanoTime() - start < limit.toNanos()) {
            // The pauses grow, so that a long wait leaves the CPU to the agents.
            Await.pause(POLL_INTERVAL.plusNanos((System.nanoTime() - start) / 8));
            found = invariant.violations();
        }
        cluster.violations().addAll(found);
    }
}
