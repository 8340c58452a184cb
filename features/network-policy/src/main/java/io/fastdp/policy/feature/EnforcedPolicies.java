package io.fastdp.policy.feature;

import io.fastdp.base.file.AgentFile;
import io.fastdp.controller.attach.AttachmentHooks;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.feature.Feature;
import io.fastdp.feature.FeatureContext;
import io.fastdp.feature.Node;
import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.ApiResponse;
import io.fastdp.firewall.ExternalPolicyMode;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.peers.ListedPeer;
import io.fastdp.kubernetes.watch.ClusterWatch;
import io.fastdp.policy.MulticastMode;
import io.fastdp.policy.enforcement.PolicyAgent;
import io.fastdp.policy.enforcement.PolicyHost;
import io.fastdp.policy.enforcement.PolicyOptions;
import io.fastdp.policy.enforcement.PolicyStatus;
import io.fastdp.policy.explain.PolicyQueries;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Network policies in an agent that enforces them. */
record EnforcedPolicies(PolicyAgent agent, PolicyOptions options, PolicyHandler handler)
        implements Feature.Instance<PolicyStatus> {
    private static final Logger LOG = LoggerFactory.getLogger(EnforcedPolicies.class);

    static EnforcedPolicies start(
            PolicyOptions options,
            FeatureContext context,
            Node node,
            FeatureContext.Platform platform,
            ConnectionHistory history) {
        LaunchConfig config = context.config();
        Node.Host host = node.host();
        var parts = new PolicyHost(
                context.kernel(),
                new PolicyContainers(host.attached(), host::rescan),
                new PolicyNetwork(
                        host.bridge().type(),
                        node.allocator(),
                        config.ipam(),
                        node.network().known(),
                        node.network()::state,
                        node.cache()::clear),
                new PolicyFirewall(host.firewall(), host::onPolicyControllerChanged),
                host::serveMetrics);
        PolicyAgent agent = context.parts()
                .add(PolicyAgent.start(
                        platform.service(ListedPeer.class).orElseThrow().nodeName(),
                        options,
                        parts,
                        platform.service(ClusterWatch.class).orElseThrow(),
                        platform.service(ApiServerClient.class).orElseThrow(),
                        AgentFile.CLUSTER_POLICIES.path(config.identity().dbPrefix())));
        return new EnforcedPolicies(
                agent, options, new PolicyHandler(new PolicyQueries(agent, platform.isServiceAddress()), history));
    }

    @Override
    public List<?> services() {
        return List.of(agent);
    }

    @Override
    public boolean allowsMulticast() {
        return options.multicast() != MulticastMode.FORBIDDEN;
    }

    @Override
    public AttachmentHooks attachmentHooks(FeatureContext.Platform platform, AttachmentHooks hooks) {
        return hooks.withAdmission("the pod's network policies", pod -> agent.admit(pod.hostIndex()));
    }

    /** Weave Net's controller does not know the agent's tables. */
    @Override
    public void handOverToWeaveNet() {
        if (agent.hasTables()) {
            LOG.info("Handing network policies over to {}, which starts next", ExternalPolicyMode.CONTROLLER);
            agent.handOver();
        }
    }

    @Override
    public CompletionStage<ApiResponse> answer(ApiRequest request) {
        return handler.answer(request);
    }

    @Override
    public Optional<PolicyStatus> snapshot() {
        return Optional.of(agent.status());
    }
}
