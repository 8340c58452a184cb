package io.fastdp.agent;

import io.fastdp.agent.components.AgentCore;
import io.fastdp.agent.components.Forwarding;
import io.fastdp.agent.components.HostBridge;
import io.fastdp.agent.http.HttpApi;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.addressing.IpamIntegration;
import io.fastdp.controller.bridge.UnderlayWatch;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.gateway.RoutedFilter;
import io.fastdp.controller.mtu.PodMtuReconciler;
import io.fastdp.controller.neighbour.LocalEndpointWatch;
import io.fastdp.controller.ports.PortGuard;
import io.fastdp.controller.shares.ShareEnforcer;
import io.fastdp.controller.shares.SharedResource;
import io.fastdp.controller.startup.AdoptedState;
import io.fastdp.feature.Feature;
import io.fastdp.feature.Node;
import io.fastdp.sleeve.forwarder.SleeveForwarder;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the threads of an agent whose components are built, and connects it to its peers. */
record Activation(AgentContext agent, AgentCore core) {
    private static final Logger LOG = LoggerFactory.getLogger(Activation.class);

    void run(AdoptedState adopted, HttpApi api) throws IOException {
        HostBridge host = core.host().bridge();
        List<String> targets = adopted.targets(agent.config.mesh());
        Node node = new AgentNode(agent, core, api);
        agent.features.startups().forEach(each -> each.prepare(node));
        adopted.kernel().takeover().run();
        core.programmer().start(adopted.ipsec());
        Optional<IpamIntegration> addresses = core.forwarding().addresses();
        if (addresses.isPresent()) {
            addresses
                    .get()
                    .begin(
                            targets.size(),
                            host.attacher().bridgeAddresses().all(),
                            host.attached().lastPublished());
        }
        PortGuard ports = agent.parts.add(new PortGuard(
                agent.config,
                agent.self,
                agent.kernel,
                core.mesh(),
                core.forwarding().members(),
                agent.problems));
        startForwarding(ports);
        ports.start();
        core.scheduler()
                .every(
                        RoutedFilter.AUDIT_INTERVAL,
                        "the filter of routed connections",
                        () -> host.gateway()
                                .maintainRoutedFilter(
                                        host.attacher(), host.attached().lastPublished()));
        agent.features.start(node);
        core.mesh().start();
        core.forwarding().members().addListener(core.mesh()::admissionChanged);
        agent.features.instances().forEach(Feature.Instance::onMeshStarted);
        core.mesh().connectWhenKnown(targets).thenAccept(errors -> errors.forEach(this::reportInvalidTarget));
    }

    private void startForwarding(PortGuard ports) throws IOException {
        Forwarding forwarding = core.forwarding();
        BridgeState bridge = core.devices().bridge();
        LocalEndpointWatch endpoints = agent.parts.add(LocalEndpointWatch.start(
                agent.kernel,
                bridge.bridge(),
                bridge.routerPort(),
                agent.queue,
                core.host().bridge().devices()::alarm,
                core.programmer().notifications(),
                port -> agent.shares.record(port, SharedResource.MAC_ADDRESSES)));
        agent.parts.add(ShareEnforcer.start(
                agent.kernel,
                agent.shares,
                () -> endpoints.portsOf(core.devices().dataPath().takeMisses()),
                agent.problems));
        forwarding.loop().start();
        core.devices().dataPath().start();
        forwarding.sleeve().ifPresent(SleeveForwarder::start);
        PodMtuReconciler mtu = core.devices().setup().mtu();
        core.scheduler().every(PodMtuReconciler.INTERVAL, "MTU of containers", () -> {
            mtu.check(forwarding.loop().state(), forwarding.gossip().claims());
            mtu.own().ifPresent(forwarding.gossip()::announceMtu);
        });
        LOG.info("Sniffing traffic on {}", bridge.sniffing());
        agent.parts.add(UnderlayWatch.start(agent.kernel, core.devices().setup().plan(), change -> {
            ports.onUnderlayChanged();
            core.mesh().networkChanged();
        }));
    }

    private void reportInvalidTarget(String line) {
        LOG.warn("{}", line);
        agent.problems.report(line, ProblemCode.INVALID_TARGET, line);
    }
}
