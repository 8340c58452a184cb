package io.fastdp.tests.lab.faultplan;

import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Journal;
import io.fastdp.tests.lab.faultplan.invariants.Checker;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs a plan on a new cluster. */
public final class PlanRun implements AutoCloseable {
    private final Plan plan;
    private final FaultCluster cluster;
    private final Checker checker;
    private final ContainerSteps containers;
    private final AgentSteps agents;
    private final PasswordSteps passwords = new PasswordSteps(this);
    private final HostSteps hosts;
    private final GuestSteps guests;
    private final NetworkSteps network;
    private final RecoverySteps recovery;

    /**
     * Creates the cluster.
     *
     * @param name the start of the name of the run's directory in the lab's results
     * @param latestRelease the program to which {@code switch-version} rolls back
     */
    public PlanRun(String name, Plan plan, Supplier<Path> latestRelease) {
        this.plan = plan;
        cluster = new FaultCluster(plan.nodes(), plan.features(), Journal.open(name));
        checker = new Checker(cluster);
        containers = new ContainerSteps(this);
        agents = new AgentSteps(cluster, latestRelease);
        hosts = new HostSteps(this);
        guests = new GuestSteps(this);
        network = new NetworkSteps(cluster);
        recovery = new RecoverySteps(this, plan.features());
    }

    /** Starts the agents and performs the plan. It fails after the first step with a violation, and prints the plan. */
    public void assertPasses() {
        cluster.journal().note(plan.toString());
        int begun = 0;
        try {
            recovery.heal();
            while (begun < plan.steps().size() && cluster.violations().isEmpty()) {
                perform(plan.steps().get(begun++));
            }
        } catch (RuntimeException | AssertionError e) {
            throw failure(begun, e);
        }
        if (!cluster.violations().isEmpty()) {
            throw failure(begun, null);
        }
        cluster.journal().note("passed");
    }

    /** Performs further steps, and leaves their violations in the cluster. */
    public void perform(String steps) {
        Step.parseAll(steps).forEach(this::perform);
    }

    private void perform(Step step) {
        cluster.journal().note(step.toString());
        try {
            step.type().perform(this, new Arguments(cluster, step));
        } catch (NotApplicableException e) {
            cluster.journal().note("  skipped, because " + e.getMessage());
        }
        cluster.wire().check(cluster.violations());
        cluster.stranger().check(cluster.violations());
        cluster.probes().check(cluster.violations());
        guests.checkTarget();
    }

    private AssertionError failure(int steps, @Nullable Throwable cause) {
        Plan performed = new Plan(plan.nodes(), plan.features(), plan.steps().subList(0, steps));
        String test = switch (Environment.configuration()) {
            case MAIN -> "RandomFaultsMainIT";
            case OPENVSWITCH -> "RandomFaultsOpenvswitchIT";
            case VXLAN -> "RandomFaultsIT";
        };
        String message =
                "step %d failed: %s%n%s%nThe logs are in %s. To replay the plan, run:%nFASTDP_E2E_PLAN='%s' scripts/test --e2e %s"
                        .formatted(
                                steps,
                                cause == null ? "" : cause,
                                cluster.violations(),
                                cluster.journal(),
                                performed,
                                test);
        AssertionError failure = new AssertionError(message, cause);
        try {
            cluster.journal().note(message);
            cluster.dump();
        } catch (RuntimeException | AssertionError e) {
            failure.addSuppressed(e);
        }
        return failure;
    }

    public FaultCluster cluster() {
        return cluster;
    }

    public Checker checker() {
        return checker;
    }

    ContainerSteps containers() {
        return containers;
    }

    PasswordSteps passwords() {
        return passwords;
    }

    AgentSteps agents() {
        return agents;
    }

    GuestSteps guests() {
        return guests;
    }

    HostSteps hosts() {
        return hosts;
    }

    NetworkSteps network() {
        return network;
    }

    RecoverySteps recovery() {
        return recovery;
    }

    @Override
    public void close() {
        cluster.close();
    }
}
