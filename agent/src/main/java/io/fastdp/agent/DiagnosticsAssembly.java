package io.fastdp.agent;

import io.fastdp.agent.diagnostics.DockerCheck;
import io.fastdp.agent.diagnostics.VerifyTargets;
import io.fastdp.agent.feature.Features;
import io.fastdp.agent.http.InProcessDoctorClient;
import io.fastdp.agent.status.AgentControl;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.ProgramVersion;
import io.fastdp.diagnostics.bundle.BundleRpcHandler;
import io.fastdp.diagnostics.doctor.Doctor;
import io.fastdp.diagnostics.doctor.DoctorRpcHandler;
import io.fastdp.diagnostics.drops.DropsRpcHandler;
import io.fastdp.diagnostics.lookup.ContainerRuntime;
import io.fastdp.diagnostics.lookup.LookupRpcHandler;
import io.fastdp.diagnostics.report.StatusSource;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.diagnostics.trace.CaptureRpcHandler;
import io.fastdp.diagnostics.trace.DirectRouteSource;
import io.fastdp.diagnostics.trace.NextHopRpcHandler;
import io.fastdp.diagnostics.trace.TraceRpcHandler;
import io.fastdp.diagnostics.verify.VerifyRpcHandler;
import io.fastdp.feature.Feature;
import io.fastdp.feature.FeatureDiagnostics;
import io.fastdp.netlink.NetlinkKernel;
import java.nio.file.Path;
import java.util.List;

/** Connects the diagnostics to the agent: its doctor, and the handlers that answer other nodes. */
record DiagnosticsAssembly(AgentContext context, AgentControl agent) {

    /** The doctor does not check the API server, since the agent already reports an unreachable one as a problem. */
    Doctor doctor() {
        LaunchConfig config = context.config;
        String root = config.identity().hostRoot();
        Path host = Path.of(root.isEmpty() ? "/" : root);
        return new Doctor(
                context.kernel,
                new InProcessDoctorClient(agent),
                new Doctor.Environment(
                        HostResourceNames.of(config),
                        host,
                        context.extension.cniDirectories(),
                        List.of(new DockerCheck(host), context.extension.runtimeCheck(host)),
                        Features.diagnostics()),
                config.mesh().password().isPresent());
    }

    /** Registers the handlers for requests from other nodes. The agent must be running. */
    void registerRpcHandlers(DoctorRpcHandler findings) {
        LaunchConfig config = context.config;
        NetlinkKernel kernel = context.kernel;
        PeerRpc rpc = agent.peerRpc().orElseThrow();
        HostResourceNames names = HostResourceNames.of(config);
        StatusSource pages = new InProcessDoctorClient(agent);
        rpc.register(DoctorRpcHandler.KIND, findings);
        DirectRouteSource direct = Features.directPaths();
        VerifyRpcHandler tests = context.parts.add(new VerifyRpcHandler(
                kernel,
                agent.attachments().orElseThrow(),
                () -> VerifyTargets.of(config, context.extension.service(), agent.status()),
                rpc::isReachable,
                pages,
                direct));
        ContainerRuntime docker = context.docker;
        boolean allowsMulticast = context.features.allowsMulticast();
        var served = new FeatureDiagnostics.Agent(kernel, rpc, names.bridge(), docker, tests, allowsMulticast);
        Features.ALL.forEach(feature -> serve(feature, served));
        tests.registerWith(rpc);
        rpc.register(LookupRpcHandler.KIND, new LookupRpcHandler(kernel, names.bridge(), docker));
        rpc.register(NextHopRpcHandler.KIND, new NextHopRpcHandler(pages));
        rpc.register(
                TraceRpcHandler.KIND,
                new TraceRpcHandler(kernel, names, config.mesh().port(), docker, Features::policyDrops, pages, direct));

        rpc.register(
                CaptureRpcHandler.KIND,
                new CaptureRpcHandler(kernel, names, "fastdp " + ProgramVersion.text(), docker));
        rpc.register(DropsRpcHandler.KIND, new DropsRpcHandler(kernel, names, docker, pages));
        rpc.register(BundleRpcHandler.KIND, new BundleRpcHandler(names.dbPrefix()));
    }

    private <S> void serve(Feature<?, S> feature, FeatureDiagnostics.Agent served) {
        feature.diagnostics().serve(served, () -> agent.instance(feature).flatMap(Feature.Instance::snapshot));
    }
}
