package io.fastdp.diagnostics.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.diagnostics.verify.ReachabilityMatrix.NodeResult;
import io.fastdp.diagnostics.verify.ReachabilityMatrix.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReachabilityMatrixTest {
    private static final int MTU = 1376;

    /** What stands for a path between two nodes. */
    private interface Paths {
        Path between(int one, int other);
    }

    private static ReachabilityMatrix table(int nodes, Paths paths, int... deaf) {
        List<NodeResult> ends = new ArrayList<>();
        for (int node = 0; node < nodes; node++) {
            int self = node;
            Set<String> heard = IntStream.range(0, nodes)
                    .filter(other -> paths.between(Math.min(self, other), Math.max(self, other))
                                            .mtu()
                                    > 0
                            || IntStream.of(deaf).noneMatch(each -> each == self))
                    .mapToObj(other -> "10.32.0." + other)
                    .collect(Collectors.toSet());
            ends.add(new NodeResult(
                    "node%02d".formatted(node),
                    "10.32.0." + node,
                    IntStream.range(0, nodes)
                            .mapToObj(other -> paths.between(Math.min(self, other), Math.max(self, other)))
                            .toList(),
                    heard));
        }
        return new ReachabilityMatrix(ends);
    }

    @Test
    void wellNetworkHasNoFaults() {
        ReachabilityMatrix table = table(3, (one, other) -> new Path(420, MTU, MTU));

        assertThat(table.pairs()).isEqualTo(3);
        assertThat(table.faults()).isEmpty();
        assertThat(table.lines())
                .containsExactly(
                        "                        1     2     3",
                        " 1 node00               -  0.42  0.42",
                        " 2 node01            0.42     -  0.42",
                        " 3 node02            0.42  0.42     -",
                        "round trips in ms; X not reached; ! large packets are lost");
    }

    @Test
    void lostPairComesBeforeSmallPacketsAndItsNodesFirstInTheTable() {
        ReachabilityMatrix table = table(
                10,
                (one, other) -> one == 3 && other == 7
                        ? Path.NONE
                        : one == 0 && other == 1 ? new Path(12_345, 1280, MTU) : new Path(420, MTU, MTU),
                3,
                7);

        assertThat(table.faults())
                .containsExactly(
                        "node03 and node07 do not reach each other",
                        "between node00 and node01 packets of more than 1280 bytes are lost, but pods send up to 1376");
        assertThat(table.lines().get(1)).startsWith(" 1 node03").contains("     -     X  0.42");
        assertThat(table.lines().get(3))
                .startsWith(" 3 node00")
                .endsWith("  0.42")
                .contains("12!");
        assertThat(table.lines()).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(80));
    }

    @Test
    void directionIsKnownByWhoHeardWhom() {
        ReachabilityMatrix table =
                table(3, (one, other) -> one == 0 && other == 2 ? Path.NONE : new Path(1, MTU, MTU), 2);

        assertThat(table.faults())
                .containsExactly("nothing from node00 arrives at node02; the reverse direction works");
    }

    @Test
    void nodeThatReachesNoOtherIsOneFault() {
        ReachabilityMatrix table =
                table(5, (one, other) -> one == 2 || other == 2 ? Path.NONE : new Path(1, MTU, MTU), 2);

        assertThat(table.faults()).containsExactly("node02 reaches no other node");
    }

    @Test
    void largeClusterFitsATerminal() {
        ReachabilityMatrix table =
                table(100, (one, other) -> one == 50 && other == 60 ? Path.NONE : new Path(1, MTU, MTU), 50, 60);

        assertThat(table.lines())
                .hasSize(33)
                .allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(80));
        assertThat(table.lines().get(1)).startsWith(" 1 node50").contains(" - X . .");
    }

    @Test
    void programsGetEachPairOnce() {
        assertThat(table(3, (one, other) -> new Path(420, MTU, MTU)).allPairs())
                .hasSize(3)
                .first()
                .isEqualTo(new ReachabilityMatrix.Pair("node00", "node01", 420, 1376));
    }
}
