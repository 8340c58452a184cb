package io.fastdp.feature;

import io.fastdp.diagnostics.doctor.DoctorExtension;
import io.fastdp.diagnostics.doctor.ExternalCheck;
import io.fastdp.diagnostics.lookup.ContainerRuntime;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.diagnostics.trace.DirectRouteSource;
import io.fastdp.diagnostics.verify.VerifyExtension;
import io.fastdp.diagnostics.verify.VerifyRpcHandler;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.netlink.NetlinkKernel;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a feature adds to {@code doctor}, {@code trace} and {@code verify}, whether it is on or off.
 *
 * @param <S> the feature's immutable snapshot
 */
public interface FeatureDiagnostics<S> extends DoctorExtension {
    /**
     * The running agent, as the handlers of diagnostic requests see it.
     *
     * @param allowsMulticast false if the agent drops the multicast of its pods
     */
    record Agent(
            NetlinkKernel kernel,
            PeerRpc rpc,
            String bridge,
            ContainerRuntime containers,
            VerifyRpcHandler verify,
            boolean allowsMulticast) {}

    /**
     * Registers the handlers of other nodes' diagnostic requests. Called once the agent is complete.
     *
     * @param snapshot supplies nothing while the feature is off
     */
    default void serve(Agent agent, Supplier<Optional<S>> snapshot) {}

    /** Returns the feature's part of one run of {@code fastdp verify}, which has these options. */
    default Optional<VerifyExtension> verification(Arguments options) throws UsageException {
        return Optional.empty();
    }

    /** A check of the doctor that asks the local agent about the whole cluster, so that the other nodes need not repeat it. */
    default Optional<ExternalCheck> clusterCheck(AgentClient agent) {
        return Optional.empty();
    }

    /** How many packets network policies have dropped on this node; empty if the feature has installed none. Blocks. */
    default Optional<Long> policyDrops() {
        return Optional.empty();
    }

    /** Present if the feature sends containers' packets without a tunnel. */
    default Optional<DirectRouteSource> directPaths() {
        return Optional.empty();
    }
}
