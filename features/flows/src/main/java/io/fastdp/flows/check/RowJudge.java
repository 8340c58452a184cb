package io.fastdp.flows.check;

import com.google.common.collect.Lists;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.flows.history.FlowEvaluator;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.history.NodeHistory;
import io.fastdp.policy.ConnectionVerdict;
import io.fastdp.policy.PolicyEvaluator;
import io.fastdp.policy.explain.PolicyQueries;
import io.fastdp.policy.model.Policy;
import io.fastdp.policy.model.PolicyType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Finds the recorded flows that the present policies allow and new ones would block. A row from a node that is marked
 * {@code SENDER} stands for clients that this node has forwarded. It runs in the agent. Stateless.
 */
public final class RowJudge {
    /** The limit of a decompressed request, which any local user may send. */
    public static final int MAX_INFLATED_BYTES = 8 << 20;

    /**
     * The number of rows that the policies' thread evaluates at a time. It is small, because new pods wait for that
     * thread.
     */
    private static final int SLICE = 500;

    /** The index of a row that would be blocked, and the reason. */
    public record Cut(int row, PolicyType direction, String reason) implements JsonRecord {}

    public record Cuts(List<Cut> cuts) implements JsonRecord {}

    private RowJudge() {}

    public static CompletionStage<Cuts> judge(
            PolicyQueries queries, List<? extends Policy> changed, NodeHistory recorded) {
        return queries.ask(now -> List.of(now.with(List.of()), now.with(changed)))
                .thenCompose(both -> judge(queries, recorded, both.get(0), both.get(1)));
    }

    private static CompletionStage<Cuts> judge(
            PolicyQueries queries, NodeHistory recorded, PolicyEvaluator now, PolicyEvaluator then) {
        CompletionStage<List<Cut>> all = CompletableFuture.completedFuture(new ArrayList<>());
        for (List<Integer> slice : Lists.partition(
                IntStream.range(0, recorded.rows().size()).boxed().toList(), SLICE)) {
            all = all.thenCompose(cuts -> queries.ask(latest -> {
                slice.forEach(index -> judge(recorded, index, now, then).ifPresent(cuts::add));
                return cuts;
            }));
        }
        return all.thenApply(Cuts::new);
    }

    static Optional<Cut> judge(NodeHistory recorded, int index, PolicyEvaluator now, PolicyEvaluator then) {
        FlowRow row = recorded.rows().get(index);
        var evaluator = new FlowEvaluator(recorded.header().networks());
        Function<PolicyEvaluator, ConnectionVerdict> verdict =
                evaluator.verdicts(row.flow(), row.seenBy() == FlowRow.SeenBy.SENDER);
        Optional<ConnectionVerdict.Side> blocking = verdict.apply(then).blocking();
        return blocking.isPresent() && verdict.apply(now).allowed()
                ? blocking.map(side -> new Cut(index, side.type(), side.refusal()))
                : Optional.empty();
    }
}
