package io.fastdp.agent;

import io.fastdp.agent.components.AgentCore;
import io.fastdp.agent.feature.RunningFeatures;
import io.fastdp.agent.status.AgentCounters;
import io.fastdp.agent.status.AgentCounters.Durations;
import io.fastdp.agent.status.StatusCollector;
import io.fastdp.cni.RefusedPods;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.docker.DockerIntegration;
import io.fastdp.ipam.service.AddressControl;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A completely started agent.
 *
 * @param attachments attaches containers and this host to the network
 * @param leave transfers this node's address ranges to a peer, announces that the node leaves for good, and stops the agent
 */
record RunningAgent(
        AgentCore core,
        AttachmentService attachments,
        Optional<DockerIntegration> docker,
        Optional<Cni> cni,
        RunningFeatures features,
        StatusCollector status,
        Runnable leave) {
    /** @param adds how long container runtimes have waited for interfaces */
    record Cni(RefusedPods refused, Supplier<Durations> adds) {}

    AgentCounters counters() {
        Durations adds = cni.map(it -> it.adds().get()).orElse(Durations.NONE);
        int refusedPods = cni.map(it -> it.refused().reasons().size()).orElse(0);
        return core.forwarding().counters().counters(adds, refusedPods);
    }

    /** Runs the action once the saved addresses are loaded. */
    void whenLoaded(Runnable action) {
        // The allocator handles requests in order, so its first answer follows the loading of its state.
        var _ = attachments
                .addresses()
                .map(AddressControl::allAddresses)
                .orElseGet(() -> CompletableFuture.completedFuture(Map.of()))
                .whenComplete((addresses, failure) -> action.run());
    }
}
