package io.fastdp.agent;

import io.fastdp.agent.components.Forwarding;
import io.fastdp.agent.components.HostBridge;
import io.fastdp.agent.components.HostServices;
import io.fastdp.agent.components.NodeDevices;
import io.fastdp.agent.http.HttpApi;
import io.fastdp.controller.attach.AttachExecutor;
import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.attach.Attacher;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.AttachmentHooks;
import io.fastdp.controller.attach.HairpinBroadcastFilter;
import io.fastdp.controller.bridge.DeviceReconciler;
import io.fastdp.controller.device.RepairBackoff;
import io.fastdp.controller.gateway.HostGateway;
import io.fastdp.controller.gateway.RoutedFilter;
import io.fastdp.controller.neighbour.ProbeReplyFilter;
import io.fastdp.controller.startup.DeviceSetupContext;
import io.fastdp.diagnostics.host.CniDirectories;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.feature.Feature;
import io.fastdp.firewall.HostRulesReconciler;
import io.fastdp.netlink.MacAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The third stage of the start: adopts the attached containers, and starts the firewall rules. */
record HostStage(AgentContext agent, NodeDevices devices, Forwarding forwarding) {
    /** @param found the containers that are attached already */
    HostServices run(List<Attachment> found, HttpApi api) throws IOException {
        HostBridge bridge = bridge();
        var adoption = new Feature.Adoption(
                forwarding.mesh(),
                forwarding.loop()::state,
                forwarding.programmer().scheduler(),
                bridge.attached(),
                bridge.gateway(),
                found);
        for (Feature.Startup<?> feature : agent.features.startups()) {
            feature.beforeAdoption(adoption);
        }
        bridge.attached().adopt(found);
        Optional<HostRulesReconciler> firewall = FirewallAssembly.start(
                        agent.config, agent.self, agent.kernel, bridge, forwarding.allocator(), devices.services(), api)
                .map(agent.parts::add);
        AttachExecutor executor = agent.parts.add(new AttachExecutor(
                agent.kernel,
                devices.attachers(),
                new AttachExecutor.Host(bridge.attached(), bridge.gateway()),
                agent.containers,
                AttachExecutor.afterTimeout()));
        PeerRpc rpc = agent.parts.add(PeerRpc.on(forwarding.mesh(), agent.config.mesh(), forwarding.gossip()));
        AttachmentHooks hooks = forwarding
                .allocator()
                .map(allocator -> GatewayReservationReleaser.register(rpc, allocator))
                .orElse(AttachmentHooks.NONE);
        return new HostServices(bridge, firewall, executor, rpc, hooks);
    }

    private HostBridge bridge() throws IOException {
        DeviceSetupContext setup = devices.setup();
        DeviceReconciler reconciler = new DeviceReconciler(
                setup.selector(),
                setup.route(),
                setup::plan,
                devices.bridge(),
                new RepairBackoff(agent.clock),
                agent.restart(forwarding.mesh()));
        AttachedContainers attached = new AttachedContainers(agent.queue, devices.ownership());
        attached.follow(agent.parts.add(HairpinBroadcastFilter.open(agent.kernel)));
        if (devices.bridge().routerPort().isPresent()) {
            attached.follow(agent.parts.add(ProbeReplyFilter.open(agent.kernel, MacAddress.of(agent.self.value()))));
        }
        devices.dataPath().follow(attached);
        agent.shares.follow(attached::lastPublished);
        Attacher attacher = devices.attacher();
        RoutedFilter routed =
                new RoutedFilter(agent.config, agent.kernel, forwarding.members()::nodeAddresses, agent.problems);
        boolean hasCniPlugin = agent.config.listeners().cni().isPresent()
                && Files.exists(Path.of(CniDirectories.USUAL.plugins(), "weave-net"));
        HostGateway gateway =
                agent.parts.add(HostGateway.open(agent.config, agent.kernel, attacher, routed, hasCniPlugin));
        return new HostBridge(reconciler, attacher, attached, gateway);
    }
}
