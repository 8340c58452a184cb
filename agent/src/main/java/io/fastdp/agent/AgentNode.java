package io.fastdp.agent;

import io.fastdp.agent.components.AgentCore;
import io.fastdp.agent.http.HttpApi;
import io.fastdp.controller.addressing.ServiceRangeReconciler;
import io.fastdp.controller.attach.AttachExecutor;
import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.endpoints.EndpointGossip;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.kernel.KernelProgrammer;
import io.fastdp.controller.membership.PathRevoker;
import io.fastdp.controller.state.KnownPeers;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.feature.ContainerNames;
import io.fastdp.feature.Node;
import io.fastdp.feature.PacketCache;
import io.fastdp.firewall.ExternalPolicyMode;
import io.fastdp.firewall.HostRulesReconciler;
import io.fastdp.ipam.service.AllocatorService;
import io.fastdp.mesh.Mesh;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.sleeve.forwarder.SleeveForwarder;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Shows the features their parts of the agent. */
record AgentNode(AgentContext agent, AgentCore core, HttpApi api) implements Node, Node.Network, Node.Host {
    @Override
    public Node.Network network() {
        return this;
    }

    @Override
    public Node.Host host() {
        return this;
    }

    @Override
    public KernelProgrammer programmer() {
        return core.programmer();
    }

    @Override
    public Optional<AllocatorService> allocator() {
        return core.forwarding().allocator();
    }

    @Override
    public ServiceRangeReconciler services() {
        return core.devices().services();
    }

    @Override
    public PacketCache cache() {
        return agent.features.cache();
    }

    @Override
    public Mesh mesh() {
        return core.mesh();
    }

    @Override
    public ForwardingState state() {
        return core.forwarding().loop().state();
    }

    @Override
    public PeerRpc rpc() {
        return core.host().rpc();
    }

    @Override
    public KnownPeers known() {
        return core.forwarding().known();
    }

    @Override
    public EndpointGossip gossip() {
        return core.forwarding().gossip();
    }

    @Override
    public PathRevoker revoker() {
        return core.forwarding().revoker();
    }

    @Override
    public Optional<SleeveForwarder> sleeve() {
        return core.forwarding().sleeve();
    }

    @Override
    public Optional<String> whyNoVxlan() {
        return core.devices().dataPath().whyNoVxlan();
    }

    @Override
    public boolean hasIpsec() {
        return core.forwarding().hasIpsec();
    }

    @Override
    public BridgeState bridge() {
        return core.devices().bridge();
    }

    @Override
    public RouteNetlink route() {
        return core.devices().setup().route();
    }

    @Override
    public AttachedContainers attached() {
        return core.attached();
    }

    @Override
    public List<Attachment> scan() throws IOException {
        return core.host().bridge().attacher().list();
    }

    @Override
    public void rescan(Runnable then) {
        core.scheduler().run("attached interfaces", () -> {
            core.host().bridge().search();
            then.run();
        });
    }

    @Override
    public Optional<HostRulesReconciler> firewall() {
        return core.host().firewall();
    }

    @Override
    public Closeable serveMetrics(int port) throws IOException {
        return api.serveMetrics(port);
    }

    @Override
    public void onPolicyControllerChanged() {
        core.devices().setup().selector().restartIfWeaveNpcChanged(agent.restart(core.mesh()));
    }

    @Override
    public AttachExecutor executor() {
        return core.host().executor();
    }

    @Override
    public int containerMtu() {
        return core.devices().setup().mtu().current().mtu();
    }

    @Override
    public boolean hasPolicyController() {
        return core.host()
                .firewall()
                .map(HostRulesReconciler::hasPolicyController)
                .orElse(agent.config.datapath().hooks() == ExternalPolicyMode.ON);
    }

    @Override
    public Optional<ContainerNames> names() {
        return agent.features.names();
    }
}
