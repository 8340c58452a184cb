package io.fastdp.agent;

import io.fastdp.agent.components.AgentCore;
import io.fastdp.agent.components.Forwarding;
import io.fastdp.agent.components.HostBridge;
import io.fastdp.agent.components.HostServices;
import io.fastdp.agent.http.HttpApi;
import io.fastdp.agent.status.AgentCounters.Durations;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.HostCollector;
import io.fastdp.agent.status.RouterCollector;
import io.fastdp.agent.status.StatusCollector;
import io.fastdp.cni.CniSocket;
import io.fastdp.cni.RuntimeIdentifiers;
import io.fastdp.cni.StaleAddressCleaner;
import io.fastdp.controller.addressing.IpamIntegration;
import io.fastdp.controller.attach.AttachExecutor;
import io.fastdp.controller.attach.AttachmentHooks;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.docker.DockerIntegration;
import io.fastdp.feature.Feature;
import io.fastdp.feature.FeatureContext;
import io.fastdp.firewall.HostRulesReconciler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last stage of the start: starts the features that need the platform, such as network policies, and opens the interfaces for container runtimes. The service that
 * attaches containers is created here with all its hooks, so that no container can get ahead of its policies.
 */
record InterfaceStage(AgentContext agent, AgentCore core) {
    /** Time for the leave announcement to reach the neighbours before the connections close. */
    private static final Duration LEAVE_DELAY = Duration.ofMillis(500);

    private static final Logger LOG = LoggerFactory.getLogger(InterfaceStage.class);

    RunningAgent run(HttpApi api) throws IOException {
        agent.extension.reportServiceRanges(core.devices().services());
        FeatureContext.Platform platform =
                agent.features.startOnPlatform(new AgentNode(agent, core, api), agent.extension.platform());
        AttachmentService attachments = attachments(hooks(platform));
        Optional<DockerIntegration> docker = startDocker(attachments, platform);
        Optional<RunningAgent.Cni> cni = startCni(attachments);
        return new RunningAgent(core, attachments, docker, cni, agent.features, status(), this::leave);
    }

    private AttachmentHooks hooks(FeatureContext.Platform platform) {
        AttachmentHooks hooks = core.host().hooks();
        for (Feature.Instance<?> feature : agent.features.instances()) {
            hooks = feature.attachmentHooks(platform, hooks);
        }
        return hooks;
    }

    private AttachmentService attachments(AttachmentHooks hooks) {
        return new AttachmentService(
                agent.config.datapath().bridge(),
                core.host().executor(),
                core.forwarding().addresses().map(IpamIntegration::host),
                agent.config.ipam().ipv6(),
                AttachExecutor.afterTimeout(),
                agent.config.role(),
                agent.config.ipam().isolation(),
                hooks);
    }

    private Optional<DockerIntegration> startDocker(AttachmentService attachments, FeatureContext.Platform platform)
            throws IOException {
        if (agent.config.docker().isEmpty()) {
            return Optional.empty();
        }
        HostServices host = core.host();
        Runnable onDockerStart = () -> host.firewall().ifPresent(HostRulesReconciler::changed);
        return Optional.of(agent.parts.add(
                DockerIntegration.start(agent.config, attachments, host.executor(), platform, onDockerStart)));
    }

    private Optional<RunningAgent.Cni> startCni(AttachmentService attachments) throws IOException {
        Optional<Path> path = agent.config.listeners().cni();
        if (path.isEmpty()) {
            return Optional.empty();
        }
        String dbPrefix = agent.config.identity().dbPrefix();
        var identifiers = new RuntimeIdentifiers(dbPrefix, core.attached().lastPublished());
        AtomicReference<Durations> adds = new AtomicReference<>(Durations.NONE);
        CniSocket socket = agent.parts.add(
                CniSocket.open(path.get(), attachments, identifiers, took -> adds.updateAndGet(all -> all.with(took))));
        agent.parts.add(StaleAddressCleaner.start(attachments, identifiers, dbPrefix));
        return Optional.of(new RunningAgent.Cni(socket.refusedPods(), () -> Objects.requireNonNull(adds.get())));
    }

    private StatusCollector status() {
        Forwarding forwarding = core.forwarding();
        HostBridge bridge = core.host().bridge();
        return new StatusCollector(
                new RouterCollector(
                        core.mesh(),
                        forwarding.known(),
                        forwarding.members(),
                        forwarding.loop()::state,
                        agent.clock,
                        core.devices().dataPath(),
                        core.devices().setup().mtu()::current),
                new HostCollector(
                        bridge.devices(),
                        bridge.gateway(),
                        core.host().firewall(),
                        forwarding.allocator(),
                        agent.config.ipam().ipv6(),
                        agent.config.listeners().restricted(),
                        agent.config.declined()),
                () -> new AgentStatus.Features(agent.features.snapshots(), agent.problems.failuresByTask()),
                agent.problems,
                forwarding.sleeve().isPresent());
    }

    private void leave() {
        Runnable announce = () -> {
            LOG.info("Leaving the network");
            core.forwarding().announceLeave().run();
            core.scheduler()
                    .later(
                            LEAVE_DELAY,
                            "leaving the network",
                            () -> agent.onEnd.accept(AgentLifecycle.Outcome.REQUESTED));
        };
        core.host().bridge().devices().stop();
        core.forwarding().addresses().ifPresentOrElse(it -> it.handOver(announce), announce);
    }
}
