package io.fastdp.agent;

import io.fastdp.agent.status.AgentControl;
import io.fastdp.base.log.Problem;
import io.fastdp.controller.addressing.ServiceRangeReconciler;
import io.fastdp.diagnostics.doctor.ExternalCheck;
import io.fastdp.diagnostics.host.CniDirectories;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.runtime.RuntimeConfigCheck;
import io.fastdp.feature.FeatureContext;
import io.fastdp.ipam.AllocatorStatus;
import java.io.Closeable;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Platform-specific services that run beside the agent, such as the Kubernetes integration. */
public interface AgentExtension {
    /** The extension of a standalone agent, which does nothing. */
    AgentExtension NONE = (agent, fail) -> () -> {};

    /**
     * Starts the extension once the agent is running.
     *
     * @param fail stops the agent with an error message for the operator
     * @return a handle that stops the extension
     */
    Closeable start(AgentControl agent, Consumer<String> fail);

    /** What the agent must know to move addresses out of the Service ranges. */
    default ServiceRangeReconciler.Cluster cluster() {
        return ServiceRangeReconciler.Cluster.NONE;
    }

    /** Reports the cluster's Service ranges, at once and after each change. Called before the first allocation. */
    default void reportServiceRanges(ServiceRangeReconciler to) {}

    /** What the features may use. Called once in each start of an agent, before it attaches its first pod. */
    default FeatureContext.Platform platform() {
        return withoutPolicies("it does not run on Kubernetes, where 'fastdp kube-launch' starts it");
    }

    /** Returns a platform that has no services. */
    static FeatureContext.Platform withoutPolicies(String reason) {
        return new FeatureContext.Platform(List.of(), address -> false, Optional.of(reason));
    }

    /** The host's names of the CNI directories, for the doctor's advice. */
    default CniDirectories cniDirectories() {
        return CniDirectories.USUAL;
    }

    /**
     * The doctor's check that the container runtime finds the CNI plugin.
     *
     * @param root the host's root directory
     */
    default ExternalCheck runtimeCheck(Path root) {
        return new RuntimeConfigCheck(root);
    }

    /**
     * Called just before the process exits, while the agent still runs. Takes a few seconds at most. Returns whether
     * Weave Net's router will replace this agent.
     */
    default boolean beforeExit() {
        return false;
    }

    /** A service that all pods should reach, if there is any. */
    default Optional<InetSocketAddress> service() {
        return Optional.empty();
    }

    /** The extension's current problems. Any thread may call this. */
    default List<Problem> problems(RouterReport router) {
        return List.of();
    }

    /** Why the running agent is not ready to serve this host yet; empty if it is ready. Any thread may call this. */
    default Optional<Problem> whyNotReady(RouterReport router, Optional<AllocatorStatus> ipam) {
        return Optional.empty();
    }
}
