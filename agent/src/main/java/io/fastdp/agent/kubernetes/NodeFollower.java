package io.fastdp.agent.kubernetes;

import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.kubernetes.NodeAdmission;
import io.fastdp.kubernetes.PeerListReconciler;
import io.fastdp.kubernetes.Timing;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.peers.ListedPeer;
import io.fastdp.kubernetes.watch.ClusterWatch;
import java.io.Closeable;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts the services with which the agent of any network follows the cluster's Nodes. Thread-safe.
 *
 * @param targets see {@link PeerListReconciler}; they apply only to the first agent of this process
 * @param latest holds the agent that has started last, if there is one
 */
record NodeFollower(
        ApiServerClient api,
        Timing timing,
        Supplier<Set<String>> ownAddresses,
        ListedPeer self,
        MembershipMarker membership,
        Optional<List<String>> targets,
        AtomicReference<@Nullable LocalAgentAdapter> latest) {
    /** Returns a handle that stops the services and closes the watch. */
    Closeable start(LocalAgentAdapter agent, ClusterWatch watch) {
        // An agent that restarts in this process did not ask for the other nodes, so their list is outdated.
        Optional<List<String>> known = latest.getAndSet(agent) == null ? targets : Optional.empty();
        NodeAdmission admission = new NodeAdmission(api, self.nodeName(), agent, timing, ownAddresses);
        agent.addRefusalListener(admission::onRefusal);
        Thread reconciler = Threads.start(
                "fastdp-kubernetes",
                new PeerListReconciler(api, watch, self, agent, timing, ownAddresses, known, admission::onNodes));
        return () -> {
            reconciler.interrupt();
            admission.close();
            watch.close();
        };
    }

    boolean hasNetwork() {
        LocalAgentAdapter agent = latest.get();
        return agent != null && agent.hasNetwork();
    }

    /** Describes the nodes that report no usable address. */
    List<Problem> problems(RouterReport router) {
        LocalAgentAdapter agent = latest.get();
        return agent == null
                ? List.of()
                : Problem.all(ProblemCode.NODE_ADDRESS_UNUSABLE, agent.describeUnusable(router.peers()));
    }
}
