package io.fastdp.agent.kubernetes;

import io.fastdp.agent.AgentExtension;
import io.fastdp.agent.status.AgentControl;
import io.fastdp.base.log.Problem;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.feature.FeatureContext;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.kubernetes.Timing;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.peers.ListedPeer;
import io.fastdp.kubernetes.watch.ClusterWatch;
import java.io.Closeable;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The Kubernetes services beside the agent of a secondary network. They follow the cluster's nodes, and reclaim the
 * addresses of deleted ones. The node's condition, Services and network policies are left to the primary network.
 */
final class SecondaryExtension implements AgentExtension {
    private final ApiServerClient api;
    private final Timing timing;
    private final Supplier<Set<String>> ownAddresses;
    private final ListedPeer self;
    private final MembershipMarker membership;
    private final Optional<List<String>> targets;
    private final AtomicReference<@Nullable LocalAgentAdapter> ours = new AtomicReference<>();

    SecondaryExtension(
            ApiServerClient api,
            Timing timing,
            Supplier<Set<String>> ownAddresses,
            ListedPeer self,
            MembershipMarker membership,
            Optional<List<String>> targets) {
        this.api = api;
        this.timing = timing;
        this.ownAddresses = ownAddresses;
        this.self = self;
        this.membership = membership;
        this.targets = targets;
    }

    @Override
    public Closeable start(AgentControl agent, Consumer<String> fail) {
        LocalAgentAdapter adapter = new LocalAgentAdapter(agent, membership, fail);
        // An agent that restarts in this process did not ask for the other nodes, so their list is outdated.
        boolean isRestart = ours.getAndSet(adapter) != null;
        // No request for the bridge's address initializes the IPAM ring, and the first pod should not wait for it.
        agent.addresses().ifPresent(allocator -> {
            var _ = allocator.ask(AllocatorEvent.Prime::new);
        });
        return new NodeFollower(api, timing, ownAddresses, self)
                .start(adapter, new ClusterWatch(api), isRestart ? Optional.empty() : targets);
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
        return KubernetesIntegration.unusableAddresses(ours.get(), router);
    }
}
