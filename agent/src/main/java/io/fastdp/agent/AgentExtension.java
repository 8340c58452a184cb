package io.fastdp.agent;

import io.fastdp.agent.status.AgentControl;
import io.fastdp.base.log.Problem;
import io.fastdp.controller.addressing.ServiceRangeReconciler;
import io.fastdp.diagnostics.doctor.ExternalCheck;
import io.fastdp.diagnostics.host.CniDirectories;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.runtime.RuntimeConfigCheck;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.policy.enforcement.PolicyControl;
import io.fastdp.policy.enforcement.PolicyHost;
import java.io.Closeable;
import java.net.InetAddress;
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

    /**
     * Starts enforcing network policies, if the extension supports them. Called before the agent attaches its first
     * pod.
     */
    default Optional<PolicyControl> enforce(PolicyHost host) {
        return Optional.empty();
    }

    /** The API server that knows the pods whose primary interfaces this agent makes. */
    default Optional<ApiServerClient> podApi() {
        return Optional.empty();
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

    /** Explains why network policies are not enforced, as the last clause of a message for the operator. */
    default String whyUnenforced() {
        return "it does not run on Kubernetes, where 'fastdp kube-launch' starts it";
    }

    /** Whether pods may send multicast and broadcast, {@code --allow-mcast}. */
    default boolean allowsMulticast() {
        return true;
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

    /** Whether an address is in a Service range of Kubernetes. Does not block. */
    default boolean isServiceAddress(InetAddress address) {
        return false;
    }
}
