package io.fastdp.agent;

import io.fastdp.agent.components.AgentCore;
import io.fastdp.agent.components.Forwarding;
import io.fastdp.agent.components.HostServices;
import io.fastdp.agent.components.NodeDevices;
import io.fastdp.agent.feature.NetworkFlags;
import io.fastdp.agent.http.HttpApi;
import io.fastdp.agent.http.NetworkCheck;
import io.fastdp.agent.nodes.NodeSummary;
import io.fastdp.agent.nodes.NodeSurvey;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.config.MeshOptions;
import io.fastdp.controller.startup.AdoptedState;
import io.fastdp.diagnostics.doctor.DoctorRpcHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Starts an agent in stages. Each stage takes the results of the earlier ones and returns an immutable record, so a
 * component never exists without its dependencies. Everything is closed in the reverse order.
 */
final class AgentStartup {
    private AgentStartup() {}

    /** @param published receives the agent when it is complete. Until then, the HTTP API answers that it is starting */
    static RunningAgent start(
            AgentContext agent, Succession succession, AtomicReference<@Nullable RunningAgent> published)
            throws IOException {
        AgentFacade facade = new AgentFacade(
                HostResourceNames.of(agent.config),
                agent.extension,
                agent.shares,
                succession::handBack,
                () -> Optional.ofNullable(published.get()));
        var diagnostics = new DiagnosticsAssembly(agent, facade);
        var findings = new DoctorRpcHandler(
                diagnostics.doctor(), agent.config.ipam().isolation().isOn());
        NodeSurvey survey = new NodeSurvey(facade, NetworkFlags.binding(agent.config.networkFlags()));
        HttpApi api = agent.parts.add(
                HttpApi.open(agent.config.listeners(), facade, new NetworkCheck(findings, facade, survey)));
        agent.parts.add(succession::afterStop);
        requireFreePort(agent.config.mesh());

        AgentCore core = startCore(agent, api);
        RunningAgent running = new InterfaceStage(agent, core).run(api);
        agent.parts.add(core.scheduler()::stopRepeating);
        published.set(running);

        api.startSampling();
        core.host().rpc().register(NodeSummary.KIND, (requester, request) -> survey.summary());
        diagnostics.registerRpcHandlers(findings);
        agent.parts.add(
                agent.extension.start(facade, failure -> agent.onEnd.accept(AgentLifecycle.Outcome.failed(failure))));
        return running;
    }

    private static AgentCore startCore(AgentContext agent, HttpApi api) throws IOException {
        DeviceStage deviceStage = DeviceStage.inspect(agent);
        try {
            NodeDevices devices = deviceStage.run();
            AdoptedState adopted = deviceStage.adopt(devices);
            Forwarding forwarding = new ForwardingStage(agent, devices).run(adopted);
            HostServices host = new HostStage(agent, devices, forwarding).run(adopted.attached(), api);
            AgentCore core = new AgentCore(devices, forwarding, host);
            new Activation(agent, core).run(adopted, api);
            new Maintenance(agent, core).start();
            return core;
        } catch (IOException | RuntimeException e) {
            deviceStage.rollBack(e);
            throw e;
        }
    }

    /** Fails early if the control port is taken, since the mesh binds it only after the devices have been created. */
    private static void requireFreePort(MeshOptions mesh) throws IOException {
        int port = mesh.port();
        InetSocketAddress address =
                mesh.host().map(host -> new InetSocketAddress(host, port)).orElseGet(() -> new InetSocketAddress(port));
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(address);
        } catch (IOException e) {
            throw new IOException(
                    "cannot listen on TCP " + address.getHostString() + ":" + port + ": " + e.getMessage()
                            + (String.valueOf(e.getMessage()).contains("in use")
                                    ? "; is another agent running? Choose another port with --port"
                                    : "; --host must be an address of this host, as 'ip address' lists them"),
                    e);
        }
    }
}
