package io.fastdp.tests.lab.faultplan;

import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Feature;
import io.fastdp.tests.lab.faultplan.cluster.Host;
import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import io.fastdp.tests.lab.faultplan.invariants.FullMesh;
import io.fastdp.tests.lab.faultplan.invariants.NoGrowth;
import io.fastdp.tests.lab.faultplan.invariants.WholeRange;
import io.fastdp.tests.lab.faults.HostChange;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** The steps that end all faults and check the invariants. */
final class RecoverySteps {
    /** After faults that last longer, an agent may by design wait for minutes before it dials again. */
    private static final Duration LONG_BACKOFF = Duration.ofMinutes(2);

    private final PlanRun run;
    private final FaultCluster cluster;
    private final Set<Feature> initialFeatures;
    private List<NoGrowth> sizesAtFirstCheck = List.of();
    private long healedAt = System.nanoTime();

    RecoverySteps(PlanRun run, Set<Feature> initialFeatures) {
        this.run = run;
        this.cluster = run.cluster();
        this.initialFeatures = initialFeatures;
    }

    /** Repairs the switch and the cards, starts all agents, and waits for the mesh. The agents must repair the rest. */
    void heal() {
        cluster.underlay().restore();
        cluster.hosts().forEach(this::undoHarmfulChanges);
        cluster.hosts().forEach(host -> host.agent().launch());
        for (Host host : cluster.hosts()) {
            if (host.mtu("eth0") != FaultCluster.MTU) {
                run.network().setMtu(host, FaultCluster.MTU);
            }
            host.agent().start();
        }
        if (System.nanoTime() - healedAt > LONG_BACKOFF.toNanos()) {
            for (Host host : cluster.hosts()) {
                cluster.peersOf(host)
                        .forEach(peer -> host.node()
                                .fastdp("connect", peer.node().address())
                                .orFail());
            }
        }
        run.checker().await(found -> {
            run.hosts().readmit();
            new FullMesh(cluster).check(found);
        });
        run.checker()
                .await(found -> found.expect(
                        cluster.containers().catchUp(), Kind.NO_ANSWER, "the cleanup of a container fails"));
        run.containers().onHealed();
        run.hosts().onHealed();
        healedAt = System.nanoTime();
    }

    private void undoHarmfulChanges(Host host) {
        host.undoChange(change -> !withstands(host, change));
        // A peer refuses VXLAN from another address than that of the mesh connection, and so keeps using sleeve.
        if (host.hasSecondAddress() && !withstands(host, HostChange.SOURCE_NAT)) {
            HostChange.endTranslatedConnections(host.node());
        }
    }

    /** Whether all invariants must hold while the change lasts. */
    private boolean withstands(Host host, HostChange change) {
        return change.isHarmless()
                && host.has(Feature.PASSWORD)
                && cluster.kernel().nftables();
    }

    /** Whether all agents can talk to each other at this moment. */
    boolean isMeshed() {
        return cluster.underlay().isIntact()
                && cluster.hosts().stream().allMatch(host -> host.agent().answers())
                && new FullMesh(cluster).violations().isEmpty();
    }

    void check() {
        heal();
        run.checker().checkAll();
        cluster.hosts().forEach(Host::takeSnapshot);
        if (cluster.kernel().nftables()) {
            cluster.hosts().forEach(cluster.wire()::onGuarded);
            cluster.hosts().stream().filter(Host::isCurrent).forEach(cluster.probes()::start);
        }
        healedAt = System.nanoTime();
        if (sizesAtFirstCheck.isEmpty()) {
            sizesAtFirstCheck = cluster.hosts().stream().map(NoGrowth::of).toList();
        }
    }

    /**
     * Returns to the state after a plan's first {@code fill; check}, and looks for leaks. Then it allocates every free
     * address, and resets all hosts.
     */
    void finish() {
        run.passwords().complete();
        cluster.containers().all().forEach(cluster.containers()::remove);
        cluster.hosts().forEach(this::restoreSettings);
        run.containers().fill();
        check();
        sizesAtFirstCheck.forEach(run.checker()::await);
        run.checker().await(new WholeRange(cluster));
        // A reset would destroy the evidence.
        if (cluster.violations().isEmpty()) {
            cluster.hosts().forEach(run.hosts()::forceReset);
        }
    }

    private void restoreSettings(Host host) {
        host.undoChange(any -> true);
        if (!host.isCurrent()) {
            host.agent().terminate();
            host.install(Environment.program());
        }
        for (Feature feature : Feature.values()) {
            if (host.has(feature) != initialFeatures.contains(feature)) {
                host.agent().terminate();
                host.toggle(feature);
            }
        }
    }
}
