package io.fastdp.agent.kubernetes;

import io.fastdp.base.concurrent.Threads;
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
import java.util.function.Supplier;

/** Starts the services with which the agent of any network follows the cluster's Nodes. */
record NodeFollower(ApiServerClient api, Timing timing, Supplier<Set<String>> ownAddresses, ListedPeer self) {
    /**
     * Returns a handle that stops the services and closes the watch.
     *
     * @param targets see {@link PeerListReconciler}
     */
    Closeable start(LocalAgentAdapter agent, ClusterWatch watch, Optional<List<String>> targets) {
        NodeAdmission admission = new NodeAdmission(api, self.nodeName(), agent, timing, ownAddresses);
        agent.addRefusalListener(admission::onRefusal);
        Thread reconciler = Threads.start(
                "fastdp-kubernetes",
                new PeerListReconciler(api, watch, self, agent, timing, ownAddresses, targets, admission::onNodes));
        return () -> {
            reconciler.interrupt();
            admission.close();
            watch.close();
        };
    }
}
