package io.fastdp.tests.page;

import io.fastdp.agent.status.AgentControl;
import io.fastdp.agent.status.AgentCounters;
import io.fastdp.controller.attach.AttachmentService;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A stub agent that answers status requests and ignores all other calls. */
public interface StubAgent extends AgentControl {
    @Override
    default Optional<String> hang() {
        return Optional.empty();
    }

    @Override
    default Optional<AttachmentService> attachments() {
        return Optional.empty();
    }

    @Override
    default AgentCounters counters() {
        return AgentCounters.ZERO;
    }

    @Override
    default CompletionStage<List<String>> connect(List<String> peers, boolean replace) {
        return CompletableFuture.completedFuture(List.of());
    }

    @Override
    default CompletionStage<List<String>> forget(List<String> peers) {
        return CompletableFuture.completedFuture(peers);
    }

    @Override
    default void leave() {}

    @Override
    default CompletionStage<String> handBack() {
        return CompletableFuture.completedFuture("");
    }

    @Override
    default CompletionStage<Boolean> attachBridge(String otherBridge) {
        return CompletableFuture.completedFuture(false);
    }

    @Override
    default CompletionStage<Boolean> detachBridge(String otherBridge) {
        return CompletableFuture.completedFuture(false);
    }
}
