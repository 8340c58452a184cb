package io.fastdp.tests.bench.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Measures what {@code --flows} adds to traffic between two nodes. */
@OnKernel(LabKernel.ANY)
class FlowCostBench {
    @ParameterizedTest
    @ValueSource(strings = {"--ebpf=false", AgentNetworks.EBPF})
    void withAndWithoutTheFlag(String cache) throws IOException {
        compare(cache, (one, two, flags) -> AgentNetworks.kernel(one, two, ObjectArrays.concat(cache, flags)));
    }

    /** Builds a network between two nodes, whose agents get these further flags. */
    interface Network {
        Ends between(Node one, Node two, String... flags);
    }

    static void compare(String variant, Network network) throws IOException {
        try (Lab lab = Lab.open();
                Traffic traffic = new Traffic(lab.directory("traffic"))) {
            Ends without = network.between(lab.node(1), lab.node(2));
            Ends with = network.between(lab.node(3), lab.node(4), "--flows");
            Ends control = network.between(lab.node(5), lab.node(6));
            record(
                    "--flows " + variant + ": connection of one request",
                    traffic::oneRequestMicros,
                    with,
                    without,
                    Optional.of(Goal.atMost(105)));
            record(
                    "--flows " + variant + ": round trip",
                    traffic::roundTripMicros,
                    with,
                    without,
                    Optional.of(Goal.atMost(103)));
            record("control " + variant + ": round trip", traffic::roundTripMicros, control, without, Optional.empty());

            assertThat(lab.node(3).fastdp("flows", "--local").output())
                    .contains("tcp")
                    .doesNotContain("br_netfilter");
            assertThat(lab.node(1).run("nft", "list tables").orFail().output()).doesNotContain("flows");
        }
    }

    private static void record(String what, Rounds.Turn<Ends> turn, Ends with, Ends without, Optional<Goal> goal)
            throws IOException {
        Map<Ends, Samples> samples = Rounds.sample(List.of(with, without), 10, 300, turn);
        Samples percent = samples.get(with).percentOf(samples.get(without));
        Figures.recordPercent(
                Subject.POLICIES,
                what + ", relative to agents without --flows",
                percent.median(),
                percent.confidence(),
                goal);
    }
}
