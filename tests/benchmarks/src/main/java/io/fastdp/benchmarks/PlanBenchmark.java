package io.fastdp.benchmarks;

import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.plan.FlowPlan;
import io.fastdp.controller.forwarding.plan.FlowPlanner;
import org.openjdk.jmh.annotations.Benchmark;

/** Measures planning the desired flows from the node's state. */
public class PlanBenchmark extends Microbenchmark {
    private final ForwardingState state = ManyEndpoints.state();
    private final FlowPlan before = FlowPlanner.plan(state);

    /** Ten thousand flows. */
    @Benchmark
    public FlowPlan plan() {
        return FlowPlanner.plan(state);
    }

    /** Is a new plan the same as the old one? */
    @Benchmark
    public boolean compare() {
        return FlowPlanner.plan(state).equals(before);
    }
}
