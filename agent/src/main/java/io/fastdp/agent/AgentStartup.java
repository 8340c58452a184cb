package io.fastdp.agent;

import io.fastdp.agent.feature.Feature;
import io.fastdp.agent.http.HttpApi;
import io.fastdp.base.concurrent.Closer;
import io.fastdp.cni.CniSocket;
import io.fastdp.cni.RuntimeIdentifiers;
import io.fastdp.cni.StaleAddressCleaner;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.MeshOptions;
import io.fastdp.diagnostics.doctor.DoctorRpcHandler;
import io.fastdp.docker.DockerIntegration;
import io.fastdp.firewall.HostRulesReconciler;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.function.Consumer;

/**
 * Starts an agent and its interfaces in order: the HTTP API, the components of {@link AgentAssembly}, network policies,
 * diagnostics, the container runtimes' plugins, and the extension. They are closed in the reverse order.
 */
final class AgentStartup {
    private AgentStartup() {}

    /** @param parts closes what has been started, also after a failure */
    static ContainerServices start(
            LaunchConfig config,
            NetlinkKernel kernel,
            AgentExtension extension,
            Succession succession,
            Closer parts,
            Consumer<AgentLifecycle.Outcome> onEnd)
            throws IOException {
        AgentFacade facade = new AgentFacade(HostResourceNames.of(config), extension, succession::handBack);
        DoctorRpcHandler findings = new DoctorRpcHandler(
                DiagnosticsAssembly.doctor(config, kernel, extension, facade),
                config.ipam().isolation().isOn());
        HttpApi api = parts.add(HttpApi.open(config.listeners(), facade, findings::findings));
        parts.add(succession::afterStop);
        requireFreePort(config.mesh());
        AgentAssembly.Started agent = new AgentAssembly(config, kernel, api, parts, onEnd).assemble();
        ContainerServices containers = agent.backend().containers();
        succession.setAgent(agent.backend().mesh(), agent.firewall());
        extension.reportServiceRanges(agent.services());
        extension.enforce(agent.policyHost()).ifPresent(policies -> {
            facade.setPolicies(parts.add(policies));
            containers.attachments().admitBy(policies::admit);
        });
        for (Feature.Instance<?> feature : agent.features().instances()) {
            feature.onPlatformReady(agent.backend().rpc(), extension.podApi(), facade.policies());
        }
        facade.setRunning(agent.backend());
        api.startSampling();
        DiagnosticsAssembly.registerRpcHandlers(config, kernel, extension, facade, findings, parts);
        if (config.docker().isPresent()) {
            Runnable onDockerStart = () -> agent.firewall().ifPresent(HostRulesReconciler::changed);
            DockerIntegration docker = parts.add(DockerIntegration.start(
                    config, containers.attachments(), containers.executor(), containers.names(), onDockerStart));
            facade.setDocker(docker);
        }
        if (config.listeners().cni().isPresent()) {
            String dbPrefix = config.identity().dbPrefix();
            RuntimeIdentifiers identifiers = new RuntimeIdentifiers(dbPrefix, facade.containers());
            CniSocket socket = parts.add(CniSocket.open(
                    config.listeners().cni().get(), containers.attachments(), identifiers, facade::recordCniAdd));
            facade.setRefusedPods(socket.refusedPods());
            parts.add(StaleAddressCleaner.start(containers.attachments(), identifiers, dbPrefix));
        }
        parts.add(extension.start(facade, failure -> onEnd.accept(AgentLifecycle.Outcome.failed(failure))));
        return containers;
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
