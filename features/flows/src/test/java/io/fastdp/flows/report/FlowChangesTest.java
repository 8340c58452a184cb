package io.fastdp.flows.report;

import static io.fastdp.flows.history.Rows.allowed;
import static io.fastdp.flows.history.Rows.app;
import static io.fastdp.flows.report.ClusterHistoryTest.export;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.history.FlowRow.SeenBy;
import io.fastdp.flows.history.Rows;
import io.fastdp.flows.history.Tally;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FlowChangesTest {
    private static final NodeExport SILENT = new NodeExport("b", false, Optional.empty(), "it is busy");

    private final List<String> notices = new ArrayList<>();
    private final FlowChanges changes = new FlowChanges((row, names) -> true, notices::add);

    private static FlowRow row(SeenBy side, boolean isBlocked, long count) {
        return new FlowRow(
                allowed(app("web"), app("db"), 80).flow(), isBlocked, side, Tally.of(count, Rows.NOW, Rows.NOW));
    }

    private List<String> next(NodeExport... nodes) {
        return changes.next(List.of(nodes), Instant.MAX).stream()
                .map(line -> line.outcome() + " " + line.count())
                .toList();
    }

    @Test
    void connectionIsPrintedOnceWithTheReceiversOutcome() {
        assertThat(next(export("a", row(SeenBy.SENDER, false, 5)), export("b", row(SeenBy.RECEIVER, false, 5))))
                .isEmpty();
        assertThat(next(export("a", row(SeenBy.SENDER, false, 8)), export("b"))).isEmpty();

        assertThat(next(export("a"), export("b", row(SeenBy.RECEIVER, false, 7), row(SeenBy.RECEIVER, true, 1))))
                .containsExactly("allowed 2", "blocked 1");
    }

    @Test
    void nodeThatAnswersLateBringsNoOldConnections() {
        next(export("a"), SILENT);
        next(export("a"), SILENT);

        assertThat(changes.lacksBaseline()).isTrue();
        assertThat(next(export("a"), export("b", row(SeenBy.BOTH, false, 5)))).isEmpty();
        assertThat(changes.lacksBaseline()).isFalse();
        assertThat(notices).containsExactly("no answer from b: it is busy");
    }
}
