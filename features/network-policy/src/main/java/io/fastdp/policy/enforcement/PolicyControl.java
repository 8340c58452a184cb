package io.fastdp.policy.enforcement;

import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.policy.PolicyEvaluator;
import io.fastdp.policy.conntrack.ConntrackReader;
import io.fastdp.policy.conntrack.TrackedFlow;
import io.fastdp.policy.model.NamespacedName;
import java.io.Closeable;
import java.net.InetAddress;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The interface through which the rest of the agent uses network policy enforcement: status, admission of new pods, and
 * queries. Thread-safe; no method blocks.
 */
public interface PolicyControl extends Closeable {

    /** The last published snapshot. */
    PolicyStatus status();

    /**
     * Waits until a newly attached container may start.
     *
     * @param port its bridge port
     * @return completes when its policies are enforced, or fails within 5 s with a message that says why they are not
     */
    CompletionStage<Void> admit(LinkIndex port);

    /**
     * Runs a query against the current state.
     *
     * @param query runs on the enforcement thread, so it must neither block nor keep the evaluator. If the cluster
     *     has no policies, the first query starts the pod watch; {@link PolicyEvaluator#isComplete} says when all pods are
     *     known
     * @return the result; fails if it takes more than 5 s
     */
    <T> CompletionStage<T> query(Function<PolicyEvaluator, T> query);

    /**
     * Lists the kernel's tracked connections, including those that closed within the last few minutes.
     *
     * @param ends only connections from or to one of these
     * @return the number of connections of each flow, for at most {@link ConntrackReader#MAX_FLOWS} flows; fails with
     *     the kernel's error message
     */
    CompletionStage<Map<TrackedFlow, Integer>> tracked(Set<InetAddress> ends);

    /** Replaces the uids of the pods that have each fixed address. The nodes announce a move sooner than the API server does. */
    void setFixedAddresses(Map<InetAddress, Set<String>> uids);

    /** Treats a pod as deleted, even if the watch has not reported that yet. */
    void forgetPod(NamespacedName name, String uid);

    /** Completes when the kernel enforces the effects of all earlier calls, or fails within 5 s. */
    CompletionStage<Void> sync();

    /** Stops the enforcement thread. The nftables rules stay in force. */
    @Override
    void close();
}
