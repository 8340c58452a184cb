package io.fastdp.agent.feature;

import io.fastdp.base.concurrent.Closer;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.ebpf.ConnectionCache;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.policy.enforcement.PolicyControl;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What a feature gets from its agent before anything has started.
 *
 * @param cache the eBPF cache, which a feature clears when it changes the path or the verdict of packets
 * @param parts closes what the feature has started, when the agent stops
 */
public record FeatureContext(
        LaunchConfig config,
        PeerName self,
        NetlinkKernel kernel,
        Supplier<Duration> clock,
        OpenProblems problems,
        ConnectionCache cache,
        Closer parts) {
    /** What a feature may ask during an attachment. Only Kubernetes has an API server and policies. */
    public record Platform(
            PeerRpc rpc,
            Optional<ApiServerClient> api,
            Optional<PolicyControl> policies,
            Predicate<InetAddress> isServiceAddress) {}
}
