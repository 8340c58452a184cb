package io.fastdp.feature;

import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.AttachmentHooks;
import io.fastdp.controller.attach.PortHooks;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.gateway.HostGateway;
import io.fastdp.controller.kernel.KernelScheduler;
import io.fastdp.feature.flag.Flag;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.FlagReader;
import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.ApiResponse;
import io.fastdp.feature.http.HttpPath;
import io.fastdp.mesh.Mesh;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * An optional feature of the agent, with its flags, status, requests, checks and commands. It has no state, because
 * commands use it without an agent.
 *
 * @param <C> the feature's checked settings
 * @param <S> the feature's immutable snapshot
 */
public interface Feature<C extends Record, S> extends FeatureStatus<S> {
    /**
     * What the command line and the status pages know about a feature.
     *
     * @param label begins its line in {@code fastdp status}
     * @param flags none if the feature is always on
     * @param whyNotSecondary why a secondary network refuses the first flag; empty if it does not
     */
    record Declaration<C, S>(
            String label, Class<C> settings, Class<S> snapshot, List<Flag> flags, String whyNotSecondary) {}

    Declaration<C, S> declaration();

    /** Parses and checks the feature's flags, also if the feature is off. The password may not have been read yet. */
    C settings(FlagReader flags) throws FlagException;

    /** Refuses the flags that need a password. Called once it is certain that the agent has none. */
    default void checkWithoutPassword(FlagReader flags) throws FlagException {}

    /** Starts nothing yet. Also called for a feature that is off, which winds down what an earlier agent has left. */
    Startup<S> startup(C settings, FeatureContext context);

    /** The paths that {@link #statusPage} and {@link Instance#answer} serve. */
    default List<HttpPath> paths() {
        return List.of();
    }

    default FeatureDiagnostics<S> diagnostics() {
        return new FeatureDiagnostics<>() {};
    }

    default FeatureCommands commands() {
        return FeatureCommands.NONE;
    }

    /** Exercises the code that a simulated agent does not reach, so that the class data archive includes it. */
    default void train() throws IOException {}

    /** Stops the processes that serve in the feature's place while no agent runs on this host. */
    default void dismissStandby() {}

    /** Whether a feature with these settings needs those processes. */
    default boolean needsStandby(C settings) {
        return false;
    }

    /** Removes the feature's kernel state that is in no registered nftables table, and names it for the operator. */
    default List<String> remove(NetlinkKernel kernel) throws IOException {
        return List.of();
    }

    /**
     * The parts of an agent that exist when it adopts its containers.
     *
     * @param found the containers that are attached already
     */
    record Adoption(
            Mesh mesh,
            Supplier<ForwardingState> state,
            KernelScheduler scheduler,
            AttachedContainers attached,
            HostGateway gateway,
            List<Attachment> found) {}

    /** The start of a feature in one agent. One thread calls these methods, in the order of their declaration. */
    @FunctionalInterface
    interface Startup<S> {
        /** Present if this feature is the agent's packet cache, even if it is off. */
        default Optional<PacketCache> cache() {
            return Optional.empty();
        }

        /** Present if this feature serves the containers' names, from the time that it has been prepared. */
        default Optional<ContainerNames> names() {
            return Optional.empty();
        }

        /** Called before the agent changes any device. */
        default void stopPredecessor() {}

        /** Called when the bridge exists. Returns the hooks with those that this feature has in the creation of a port. */
        default PortHooks portHooks(BridgeState bridge, PortHooks hooks) throws IOException {
            return hooks;
        }

        /** Shows the containers that the agent has found, before any other part learns of them. */
        default void beforeAdoption(Adoption adoption) throws IOException {}

        /** Called before the agent programs the kernel or attaches containers. */
        default void prepare(Node node) {}

        /**
         * Called when the allocator knows the addresses in use, and before the mesh starts. Returns empty if the
         * feature is off.
         */
        Optional<Instance<S>> start(Node node) throws IOException;

        /** Like {@link #start}, for a feature that needs the platform. Called before any container can be attached. */
        default Optional<Instance<S>> startOnPlatform(Node node, FeatureContext.Platform platform) {
            return Optional.empty();
        }
    }

    /** A feature that runs in one agent. */
    @FunctionalInterface
    interface Instance<S> {
        default void onMeshStarted() {}

        /** What other features may find with {@link FeatureContext.Platform#service}. */
        default List<?> services() {
            return List.of();
        }

        /** False if the feature drops all multicast of this node's containers. */
        default boolean allowsMulticast() {
            return true;
        }

        /** Called before any container can be attached. Returns the hooks with those that this feature has in an attachment. */
        default AttachmentHooks attachmentHooks(FeatureContext.Platform platform, AttachmentHooks hooks) {
            return hooks;
        }

        /** Called on any thread when the node leaves the network permanently. */
        default void leave() {}

        /** Called before the process exits, if Kubernetes starts Weave Net next. Takes a few seconds at most. */
        default void handOverToWeaveNet() {}

        /** Reports a change of the mesh or of the forwarding state, on any thread. Must not block. */
        default void onRoutesChanged() {}

        /** Answers a request for one of the feature's {@link Feature#paths} that is no status page. Must not block. */
        default CompletionStage<ApiResponse> answer(ApiRequest request) {
            return CompletableFuture.completedFuture(ApiResponse.notFound());
        }

        /** Returns empty if there is nothing to show. Called on any thread; must not block. */
        Optional<S> snapshot();
    }
}
