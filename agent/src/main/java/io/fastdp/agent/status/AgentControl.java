package io.fastdp.agent.status;

import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.membership.Members;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.feature.ContainerNames;
import io.fastdp.feature.Feature;
import io.fastdp.ipam.service.AddressControl;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The queries and commands that the running agent offers to the HTTP API, the CNI plugin and the Kubernetes
 * integration. Thread-safe. No method blocks: a slow operation returns a {@code CompletionStage}, which fails with a
 * one-line message for the user.
 */
public interface AgentControl {
    /** The current counters for the metrics page. */
    AgentCounters counters();

    /** The service that attaches containers and this host; empty while the agent is starting. */
    Optional<AttachmentService> attachments();

    /** The containers that are attached to the bridge, as last seen. */
    default List<Attachment> containers() {
        return List.of();
    }

    /** Address allocation; empty if it is disabled or the agent is starting. */
    default Optional<AddressControl> addresses() {
        return attachments().flatMap(AttachmentService::addresses);
    }

    /** The names of the containers, if the agent serves any. */
    default Optional<ContainerNames> names() {
        return Optional.empty();
    }

    /** Reports a client that holds more than its share of the connections to an HTTP port. */
    default void onTooManyConnections(InetAddress client) {}

    /** The client for RPC requests to other nodes; empty while the agent is starting. */
    default Optional<PeerRpc> peerRpc() {
        return Optional.empty();
    }

    /** The last published snapshot. */
    AgentStatus status();

    /**
     * Adds targets to connect to.
     *
     * @param peers {@code host[:port]} each
     * @param replace whether targets that are not among {@code peers} are dropped
     * @return one line for each bad peer; good ones are added all the same
     */
    CompletionStage<List<String>> connect(List<String> peers, boolean replace);

    /** Drops targets, and returns those that match none. Existing connections stay until they break. */
    CompletionStage<List<String>> forget(List<String> peers);

    /** The known members; empty while the agent is starting. */
    default Optional<Members> members() {
        return Optional.empty();
    }

    /** The address from which the agent would dial a host; empty without a route, and while the agent is starting. */
    default Optional<InetAddress> sourceFor(InetAddress destination) {
        return Optional.empty();
    }

    /** Present, with the reason, if the agent is hung and must be restarted. Peers or the network never cause this. */
    Optional<String> hang();

    /** Leaves the network permanently: notifies the other peers and stops the agent. Its devices remain. */
    void leave();

    /**
     * Stops the agent so that Weave Net's router can start on this node. Completes with a summary once everything else
     * has stopped.
     */
    CompletionStage<String> handBack();

    /**
     * Attaches another Linux bridge of this host, with all its ports, to the network; false if it was already attached.
     */
    CompletionStage<Boolean> attachBridge(String otherBridge);

    /** Detaches such a bridge; false if it was not attached. */
    CompletionStage<Boolean> detachBridge(String otherBridge);

    /** Returns empty if the feature is off, and until the agent has started. */
    default <S> Optional<Feature.Instance<S>> instance(Feature<?, S> feature) {
        return Optional.empty();
    }
}
