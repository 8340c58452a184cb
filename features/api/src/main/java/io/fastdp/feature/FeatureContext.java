package io.fastdp.feature;

import io.fastdp.base.concurrent.Closer;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.shares.ExceededShares;
import io.fastdp.diagnostics.lookup.ContainerRuntime;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.NetlinkKernel;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What a feature gets from its agent before anything has started.
 *
 * @param containers Docker, if the agent supports it
 * @param parts closes what the feature has started, when the agent stops
 */
public record FeatureContext(
        LaunchConfig config,
        PeerName self,
        NetlinkKernel kernel,
        Supplier<Duration> clock,
        OpenProblems problems,
        ExceededShares shares,
        ContainerRuntime containers,
        Closer parts) {
    /**
     * What a feature may ask of the container platform.
     *
     * @param services what only some platforms have, such as the client of the API server and the network policies
     * @param whyNoPolicies the end of a message for the operator; empty if the agent is to enforce network policies
     */
    public record Platform(List<?> services, Predicate<InetAddress> isServiceAddress, Optional<String> whyNoPolicies) {
        public Platform with(List<?> more) {
            return new Platform(
                    Stream.concat(services.stream(), more.stream()).toList(), isServiceAddress, whyNoPolicies);
        }

        public <T> Optional<T> service(Class<T> type) {
            return services.stream().filter(type::isInstance).map(type::cast).findFirst();
        }
    }
}
