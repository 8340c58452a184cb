package io.fastdp.agent;

import io.fastdp.agent.components.AgentCore;
import io.fastdp.agent.teardown.NodeTeardown;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.device.CaptureOffloads;
import io.fastdp.feature.Feature;
import io.fastdp.firewall.HostRulesReconciler;
import io.fastdp.firewall.RulesRemoval;
import io.fastdp.ipam.journal.WeaveNetExport;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares the host for the program that follows this agent's process: the next agent, or Weave Net after a hand-back.
 * Thread-safe.
 */
final class Succession {
    private static final Logger LOG = LoggerFactory.getLogger(Succession.class);

    private final LaunchConfig config;
    private final NetlinkKernel kernel;
    private final AgentExtension extension;
    private final Runnable stopAgent;
    private final Supplier<Optional<RunningAgent>> running;
    private final CompletableFuture<String> handedBack = new CompletableFuture<>();

    private volatile Successor successor = Successor.NONE;
    private volatile List<String> removed = List.of();

    /** The program that takes over this node after the process has exited. */
    private enum Successor {
        /** None: the process keeps running, or the node leaves the network. */
        NONE,
        /** Unknown, so the remaining state must suit both the next agent and Weave Net. */
        ANY,
        /** Weave Net, which Kubernetes starts immediately and which replaces the host's firewall rules itself. */
        WEAVE_NET,
        /** Weave Net, which the operator starts after being told that the node is ready for it. */
        WEAVE_NET_MANUAL
    }

    /** @param running supplies nothing until the agent has started, before which there is nothing to prepare */
    Succession(
            LaunchConfig config,
            NetlinkKernel kernel,
            AgentExtension extension,
            Supplier<Optional<RunningAgent>> running,
            Runnable stopAgent) {
        this.running = running;
        this.config = config;
        this.kernel = kernel;
        this.extension = extension;
        this.stopAgent = stopAgent;
    }

    boolean isHandBackRequested() {
        return successor == Successor.WEAVE_NET_MANUAL;
    }

    /** Hands the node back to Weave Net. The stage completes when the hand-back has finished. */
    CompletionStage<String> handBack() {
        if (config.role() == NetworkRole.SECONDARY) {
            return CompletableFuture.failedFuture(new IllegalStateException(
                    "Weave Net cannot run a secondary network; to remove this one, use 'fastdp reset'"));
        }
        if (!extension.equals(AgentExtension.NONE)) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("Kubernetes would restart this agent; to hand back, run"
                            + " 'kubectl -n kube-system rollout undo daemonset/weave-net'"));
        }
        if (config.ipam().range().isEmpty()) {
            return CompletableFuture.failedFuture(new IllegalStateException(
                    "IPAM is disabled on this agent, so there is nothing to hand back: stop it with SIGTERM"));
        }
        successor = Successor.WEAVE_NET_MANUAL;
        stopAgent.run();
        return handedBack;
    }

    /** Decides on the successor. Call this before the components are closed. */
    void beforeExit() {
        if (successor == Successor.NONE) {
            successor = extension.beforeExit() ? Successor.WEAVE_NET : Successor.ANY;
        }
        if (successor == Successor.WEAVE_NET) {
            running.get()
                    .ifPresent(agent -> agent.features().instances().forEach(Feature.Instance::handOverToWeaveNet));
        }
        running.get().map(RunningAgent::core).ifPresent(this::prepare);
    }

    /** Runs the shutdown steps that may take longer than the peers' heartbeat timeout, while the agent still runs. */
    private void prepare(AgentCore agent) {
        if (successor == Successor.WEAVE_NET_MANUAL) {
            agent.host().firewall().ifPresent(HostRulesReconciler::close);
            try {
                removed = RulesRemoval.removeAll(kernel, config.datapath().bridge());
            } catch (IOException e) {
                LOG.warn("Unable to remove all firewall rules: {}", e.getMessage());
            }
        }
        agent.mesh().processEnds();
    }

    /** Prepares the host for the successor. Runs after all components except the HTTP API have stopped. */
    void afterStop() {
        if (running.get().isEmpty() || successor == Successor.NONE) {
            return;
        }
        try {
            CaptureOffloads.completeInKernel();
        } catch (NetlinkException e) {
            LOG.debug("Unable to disable checksum offload", e);
        }
        try {
            if (successor == Successor.ANY) {
                WeaveNetExport.renew(config.identity().dbPrefix());
                return;
            }
            WeaveNetHandBackResult back =
                    WeaveNetHandBackResult.of(HostResourceNames.of(config), self(), (bridge, datapath) -> {
                        List<String> all = new ArrayList<>(removed);
                        all.addAll(NodeTeardown.handBackNetwork(kernel, bridge, datapath));
                        return all;
                    });
            back.done().forEach(line -> LOG.info("{}", line));
            back.warnings().forEach(line -> LOG.warn("{}", line));
            handedBack.complete(back.text());
        } catch (IOException | RuntimeException e) {
            LOG.warn("Unable to hand the current addresses back to Weave Net's router: {}", e.getMessage());
            handedBack.completeExceptionally(e);
        }
    }

    private PeerName self() {
        return PeerName.parse(config.identity().name().orElseThrow());
    }
}
