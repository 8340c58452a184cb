package io.fastdp.policy.explain;

import io.fastdp.base.json.JsonRecord;
import io.fastdp.policy.PolicyEvaluator;
import io.fastdp.policy.conntrack.ConntrackReader;
import io.fastdp.policy.conntrack.TrackedFlow;
import io.fastdp.policy.enforcement.PolicyControl;
import io.fastdp.policy.enforcement.PolicyStatus;
import io.fastdp.policy.explain.PolicyDryRun.BlockedFlow;
import io.fastdp.policy.model.Policy;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Serves the {@code fastdp policy} commands on a node: lists the policies of its pods, explains a connection, and
 * checks new policies against existing connections. Thread-safe; no method blocks. A result fails with {@link
 * InvalidQueryException} for invalid arguments, or with a message if the cluster's objects are not known yet.
 */
public final class PolicyQueries {
    /** The polling interval while the API server lists pods for the first time. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private static final int MAX_POLLS = 50;
    /** The time slice for evaluating connections, and the pause after it, because new pods wait for the same thread. */
    private static final Duration SLICE = Duration.ofMillis(10);

    private final PolicyControl policies;
    private final Predicate<InetAddress> isServiceAddress;

    public PolicyQueries(PolicyControl policies, Predicate<InetAddress> isServiceAddress) {
        this.isServiceAddress = isServiceAddress;
        this.policies = policies;
    }

    /**
     * Lists the policies that isolate the pods of this node.
     *
     * @param all whether the text also names pods that no policy isolates
     */
    public CompletionStage<PolicyReport> isolation(boolean all) {
        return ask(evaluator -> PodIsolationReport.answer(all, evaluator, policies.status()));
    }

    /** Returns a sentence about one pod if policies keep all pods from DNS, and otherwise a blank text. */
    public CompletionStage<PolicyReport> dnsOutage() {
        // Without policies, a query would start the watch of all pods for nothing.
        CompletionStage<Optional<String>> found = policies.status().policies() == 0
                ? CompletableFuture.completedFuture(Optional.empty())
                : ask(DnsAccess::blockedForAll);
        return found.thenApply(why -> new PolicyReport(why.orElse(""), new DnsOutage(why)));
    }

    /** Why the first of the sampled pods cannot resolve names, if none of them can. */
    public record DnsOutage(Optional<String> example) implements JsonRecord {}

    /**
     * Explains whether a connection is possible.
     *
     * @param source {@code namespace/name} or {@code name} of a pod, or an address
     * @param destination the same, or a domain name
     * @param port {@code 80}, {@code 80/udp}, {@code udp/80}, the destination's name for it, or {@code icmp}
     */
    public CompletionStage<PolicyReport> connection(
            String source, String destination, String port, DestinationNat nat) {
        return ask(evaluator -> ConnectionReport.answer(
                source, destination, port, nat, evaluator, policies.status(), isServiceAddress));
    }

    /**
     * Lists existing connections of this node that these policies would block.
     *
     * @param changed each policy replaces an existing one with its name
     * @param skipsEnded whether to leave out the entries that ended pods have left. Only the flow history knows those pods' labels
     */
    public CompletionStage<PolicyReport> change(List<? extends Policy> changed, boolean skipsEnded) {
        PolicyDryRun change = new PolicyDryRun(List.copyOf(changed), skipsEnded);
        return ask(change::affectedAddresses)
                .thenCompose(policies::tracked)
                .thenCompose(tracked -> policies.query(change::compare)
                        .thenCompose(by -> cuts(change, by, List.copyOf(tracked.entrySet()), 0, new ArrayList<>()))
                        .thenApply(cuts -> change.answer(
                                cuts,
                                tracked.values().stream()
                                        .mapToInt(Integer::intValue)
                                        .sum(),
                                tracked.size() >= ConntrackReader.MAX_FLOWS)));
    }

    private CompletionStage<List<BlockedFlow>> cuts(
            PolicyDryRun change,
            PolicyDryRun.Comparison by,
            List<Map.Entry<TrackedFlow, Integer>> tracked,
            int from,
            List<BlockedFlow> found) {
        if (from >= tracked.size()) {
            return CompletableFuture.completedFuture(found);
        }
        return policies.query(evaluator -> change.evaluate(tracked, from, SLICE, by, found))
                .thenCompose(next -> next == tracked.size()
                        ? CompletableFuture.completedFuture(found)
                        : after(SLICE).thenCompose(paused -> cuts(change, by, tracked, next, found)));
    }

    /** Runs a short query as soon as the cluster's objects are known. */
    public <T> CompletionStage<T> ask(Function<PolicyEvaluator, T> query) {
        return ask(query, MAX_POLLS);
    }

    private <T> CompletionStage<T> ask(Function<PolicyEvaluator, T> query, int pollsLeft) {
        return policies.query(
                        evaluator -> evaluator.isComplete() ? Optional.of(query.apply(evaluator)) : Optional.<T>empty())
                .thenCompose(answer -> {
                    if (answer.isPresent()) {
                        return CompletableFuture.completedFuture(answer.get());
                    }
                    if (pollsLeft == 0) {
                        return CompletableFuture.failedFuture(new IllegalStateException(unknown(policies.status())));
                    }
                    return after(POLL_INTERVAL).thenCompose(paused -> ask(query, pollsLeft - 1));
                });
    }

    private static CompletionStage<Void> after(Duration pause) {
        return CompletableFuture.runAsync(
                () -> {}, CompletableFuture.delayedExecutor(pause.toMillis(), TimeUnit.MILLISECONDS));
    }

    private static String unknown(PolicyStatus status) {
        return "the API server has not listed all pods, namespaces and network policies yet: " + status.described();
    }
}
