package io.fastdp.benchmarks;

import io.fastdp.netlink.nft.NftChange;
import io.fastdp.policy.CompilerSettings;
import io.fastdp.policy.PolicyState;
import io.fastdp.policy.PolicyState.Desired;
import io.fastdp.policy.table.RuleEncoder;
import io.fastdp.policy.table.TableDiff;
import io.fastdp.policy.testing.LargeCluster;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Fork;

/** 10,000 policies for 10,000 pods in 100 namespaces, as a node with 110 of the pods sees them. */
@Fork(
        value = 1,
        jvmArgs = {"-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx256m"})
public class PolicyBenchmark extends Microbenchmark {
    private static final int PODS = 10_000;
    private static final LargeCluster CLUSTER = new LargeCluster(PODS, 100, 110);

    private final PolicyState state = filled();
    private Desired last = state.compile();
    private int pods = PODS;

    /** From the objects to the tables, with nothing to build on. */
    @Benchmark
    public Desired begin() {
        return filled().compile();
    }

    /** A pod comes to the node and goes: from the event to what to tell the kernel. */
    @Benchmark
    public List<NftChange> changeLocalPod() {
        return change(true);
    }

    /** The same elsewhere. */
    @Benchmark
    public List<NftChange> changeOtherPod() {
        return change(false);
    }

    private List<NftChange> change(boolean here) {
        (pods++ % 2 == 0 ? CLUSTER.pod(PODS, here) : CLUSTER.noPod(PODS)).applyTo(state);
        Desired next = state.compile();
        List<NftChange> changes = TableDiff.between(last.tables(), next.tables(), new RuleEncoder(true));
        last = next;
        return changes;
    }

    private static PolicyState filled() {
        PolicyState state = new PolicyState(CompilerSettings.of(LargeCluster.HERE));
        CLUSTER.fill(state);
        return state;
    }
}
