package io.fastdp.agent.feature;

import io.fastdp.agent.flag.LaunchFlag;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.policy.enforcement.PolicyControl;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * An optional feature of the agent, which {@link Features} lists. It has no state, because commands use it without an agent.
 *
 * @param <S> the feature's immutable snapshot
 */
public interface Feature<S> {
    /**
     * What the command line and the status pages know about a feature.
     *
     * @param label begins its line in {@code fastdp status}
     * @param flags each is also set by the variable of the same name
     * @param whyNotSecondary why a secondary network refuses the first flag; empty if it does not
     */
    record Declaration<S>(String label, Class<S> snapshot, List<LaunchFlag> flags, String whyNotSecondary) {}

    Declaration<S> declaration();

    /** Starts nothing yet. A feature that is off has an instance too, which winds down what an earlier agent has left. */
    Instance<S> create(FeatureContext context);

    /** The text of the feature's line in {@code fastdp status}. */
    String summary(S snapshot, RouterReport router);

    List<MetricSnapshot> metrics(S snapshot);

    /** Removes the feature's kernel state that is in no registered nftables table, and names it for the operator. */
    default List<String> remove(NetlinkKernel kernel) throws IOException {
        return List.of();
    }

    /** A feature in one agent. One thread calls the methods that start it, in the order of their declaration. */
    interface Instance<S> {
        /** Called before the agent changes any device. */
        default void stopPredecessor() {}

        /** Called before the agent programs the kernel or attaches containers. */
        default void prepare(FeatureContext.Node node) {}

        /** Called when the allocator knows the addresses in use, and before the mesh starts. */
        default void start(FeatureContext.Node node) throws IOException {}

        default void onMeshStarted(FeatureContext.Node node) {}

        /** Called before the first pod is attached. Only Kubernetes has an API server and policies. */
        default void onPlatformReady(PeerRpc rpc, Optional<ApiServerClient> api, Optional<PolicyControl> policies) {}

        /** Reports a change of the mesh or of the forwarding state, on any thread. Must not block. */
        default void onRoutesChanged() {}

        /** Returns empty if the feature is off. Called on any thread; must not block. */
        Optional<S> snapshot();
    }
}
