package io.fastdp.agent.http;

import io.fastdp.agent.status.AgentControl;
import io.fastdp.agent.status.AgentCounters;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.CapturedReport;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.AttachmentHooks;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.testing.FakeBridge;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.feature.Feature;
import io.fastdp.ipam.service.AddressControl;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** An agent that keeps targets and attachments in lists. */
final class FakeAgentControl implements AgentControl {
    Optional<String> hang = Optional.empty();
    final List<String> targets = new ArrayList<>();
    final FakeBridge bridge = new FakeBridge();
    volatile AgentStatus status = CapturedReport.status(1);
    final Set<String> joined = new HashSet<>();
    Optional<RuntimeException> statusFailure = Optional.empty();
    boolean left;
    volatile AgentCounters counters = AgentCounters.ZERO;

    Optional<AddressControl> addresses = Optional.empty();
    final Map<Class<?>, Feature.Instance<?>> instances = new HashMap<>();

    Optional<PeerRpc> peerRpc = Optional.empty();
    List<Attachment> containers = List.of();

    @Override
    public List<Attachment> containers() {
        return containers;
    }

    @Override
    public Optional<PeerRpc> peerRpc() {
        return peerRpc;
    }

    @Override
    public Optional<AttachmentService> attachments() {
        return Optional.of(new AttachmentService(
                "weave",
                bridge,
                addresses,
                Optional.empty(),
                later -> {},
                NetworkRole.PRIMARY,
                IsolatedSubnets.NONE,
                AttachmentHooks.NONE));
    }

    @Override
    @SuppressWarnings("unchecked") // Each test pairs a feature with its own instance.
    public <S> Optional<Feature.Instance<S>> instance(Feature<?, S> feature) {
        return Optional.ofNullable((Feature.Instance<S>) instances.get(feature.getClass()));
    }

    @Override
    public AgentStatus status() {
        if (statusFailure.isPresent()) {
            throw statusFailure.get();
        }
        return status;
    }

    @Override
    public AgentCounters counters() {
        return counters;
    }

    @Override
    public CompletionStage<List<String>> connect(List<String> peers, boolean replace) {
        if (replace) {
            targets.clear();
        }
        List<String> problems = new ArrayList<>();
        for (String peer : peers) {
            if (peer.contains(" ")) {
                problems.add("invalid peer name \"" + peer + "\", should be host[:port]");
            } else {
                targets.add(peer);
            }
        }
        return CompletableFuture.completedFuture(problems);
    }

    @Override
    public CompletionStage<List<String>> forget(List<String> peers) {
        List<String> unmatched =
                peers.stream().filter(peer -> !targets.contains(peer)).toList();
        targets.removeAll(peers);
        return CompletableFuture.completedFuture(unmatched);
    }

    @Override
    public void leave() {
        left = true;
    }

    @Override
    public CompletionStage<String> handBack() {
        return left
                ? CompletableFuture.failedFuture(new IllegalStateException("it has left"))
                : CompletableFuture.completedFuture("wrote data.db");
    }

    @Override
    public CompletionStage<Boolean> attachBridge(String otherBridge) {
        return otherBridge.equals("weave")
                ? CompletableFuture.failedFuture(new IllegalStateException("\"weave\" is no other Linux bridge"))
                : CompletableFuture.completedFuture(joined.add(otherBridge));
    }

    @Override
    public CompletionStage<Boolean> detachBridge(String otherBridge) {
        return CompletableFuture.completedFuture(joined.remove(otherBridge));
    }

    @Override
    public Optional<String> hang() {
        return hang;
    }
}
