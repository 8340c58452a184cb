package io.fastdp.agent.kubernetes;

import io.fastdp.agent.AgentExtension;
import io.fastdp.agent.status.AgentControl;
import io.fastdp.base.log.Problem;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.feature.FeatureContext;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.kubernetes.watch.ClusterWatch;
import java.io.Closeable;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The Kubernetes services beside the agent of a secondary network. They follow the cluster's nodes, and reclaim the
 * addresses of deleted ones. The node's condition, Services and network policies are left to the primary network.
 */
record SecondaryExtension(NodeFollower nodes) implements AgentExtension {
    @Override
    public Closeable start(AgentControl agent, Consumer<String> fail) {
        // No request for the bridge's address initializes the IPAM ring, and the first pod should not wait for it.
        agent.addresses().ifPresent(allocator -> {
            var _ = allocator.ask(AllocatorEvent.Prime::new);
        });
        return nodes.start(new LocalAgentAdapter(agent, nodes.membership(), fail), new ClusterWatch(nodes.api()));
    }

    @Override
    public FeatureContext.Platform platform() {
        return AgentExtension.withoutPolicies("it runs a secondary network, to which they do not apply");
    }

    @Override
    public Optional<Problem> whyNotReady(RouterReport router, Optional<AllocatorStatus> ipam) {
        return KubernetesIntegration.NodeReadiness.problem(
                router, ipam, true, !problems(router).isEmpty());
    }

    @Override
    public List<Problem> problems(RouterReport router) {
        return nodes.problems(router);
    }
}
