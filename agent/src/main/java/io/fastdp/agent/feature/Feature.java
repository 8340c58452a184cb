package io.fastdp.agent.feature;

import io.fastdp.agent.components.AgentCore;
import io.fastdp.agent.components.Forwarding;
import io.fastdp.agent.components.HostBridge;
import io.fastdp.agent.flag.FlagException;
import io.fastdp.agent.flag.FlagReader;
import io.fastdp.agent.flag.LaunchFlag;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.AttachmentHooks;
import io.fastdp.controller.attach.PortHooks;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.netlink.NetlinkKernel;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * An optional feature of the agent, which {@link Features} lists. It has no state, because commands use it without an agent.
 *
 * @param <C> the feature's checked settings
 * @param <S> the feature's immutable snapshot
 */
public interface Feature<C extends Record, S> {
    /**
     * What the command line and the status pages know about a feature.
     *
     * @param label begins its line in {@code fastdp status}
     * @param flags each is also set by the variable of the same name; none if the feature is always on
     * @param whyNotSecondary why a secondary network refuses the first flag; empty if it does not
     */
    record Declaration<C, S>(
            String label, Class<C> settings, Class<S> snapshot, List<LaunchFlag> flags, String whyNotSecondary) {}

    Declaration<C, S> declaration();

    /** Parses and checks the feature's flags, also if the feature is off. The password may not have been read yet. */
    C settings(FlagReader flags) throws FlagException;

    /** Refuses the flags that need a password. Called once it is certain that the agent has none. */
    default void checkWithoutPassword(FlagReader flags) throws FlagException {}

    /** Starts nothing yet. A feature that is off has an instance too, which winds down what an earlier agent has left. */
    Instance<S> create(C settings, FeatureContext context);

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

        /** Called when the bridge exists. Returns the hooks with those that this feature has in the creation of a port. */
        default PortHooks portHooks(BridgeState bridge, PortHooks hooks) throws IOException {
            return hooks;
        }

        /** Shows the containers that the agent has found, before any other part learns of them. */
        default void beforeAdoption(Forwarding forwarding, HostBridge bridge, List<Attachment> found)
                throws IOException {}

        /** Called before the agent programs the kernel or attaches containers. */
        default void prepare(AgentCore node) {}

        /** Called when the allocator knows the addresses in use, and before the mesh starts. */
        default void start(AgentCore node) throws IOException {}

        default void onMeshStarted(AgentCore node) {}

        /** Called before any container can be attached. Returns the hooks with those that this feature has in an attachment. */
        default AttachmentHooks attachmentHooks(FeatureContext.Platform platform, AttachmentHooks hooks) {
            return hooks;
        }

        /** Called on any thread when the node leaves the network permanently. */
        default void leave() {}

        /** Reports a change of the mesh or of the forwarding state, on any thread. Must not block. */
        default void onRoutesChanged() {}

        /** The object through which the HTTP API changes the feature, if it has one. */
        default Optional<?> control() {
            return Optional.empty();
        }

        /** Returns empty if the feature is off. Called on any thread; must not block. */
        Optional<S> snapshot();
    }
}
