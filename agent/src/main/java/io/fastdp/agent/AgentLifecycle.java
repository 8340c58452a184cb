package io.fastdp.agent;

import io.fastdp.agent.diagnostics.DockerCheck;
import io.fastdp.agent.diagnostics.DockerRuntime;
import io.fastdp.agent.diagnostics.PolicyCounters;
import io.fastdp.agent.http.HttpApi;
import io.fastdp.agent.http.InProcessDoctorClient;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.ConnectionLine;
import io.fastdp.agent.teardown.NodeTeardown;
import io.fastdp.base.concurrent.Closer;
import io.fastdp.base.log.LogOutput;
import io.fastdp.cni.CniSocket;
import io.fastdp.cni.StaleAddressCleaner;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.config.DatapathOptions;
import io.fastdp.controller.config.DockerOptions;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.config.ProgramVersion;
import io.fastdp.controller.device.BridgeException;
import io.fastdp.controller.device.CaptureOffloads;
import io.fastdp.diagnostics.bundle.BundleRpcHandler;
import io.fastdp.diagnostics.doctor.Doctor;
import io.fastdp.diagnostics.doctor.DoctorRpcHandler;
import io.fastdp.diagnostics.events.EventFile;
import io.fastdp.diagnostics.events.FlightRecorder;
import io.fastdp.diagnostics.lookup.ContainerRuntime;
import io.fastdp.diagnostics.lookup.LookupRpcHandler;
import io.fastdp.diagnostics.multicast.GroupTraceRpcHandler;
import io.fastdp.diagnostics.multicast.GroupView;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.diagnostics.trace.CaptureRpcHandler;
import io.fastdp.diagnostics.trace.NextHopRpcHandler;
import io.fastdp.diagnostics.trace.TraceRpcHandler;
import io.fastdp.diagnostics.verify.VerifyRpcHandler;
import io.fastdp.dns.StandbyForwarderClient;
import io.fastdp.docker.DockerIntegration;
import io.fastdp.firewall.HostRulesReconciler;
import io.fastdp.firewall.RulesRemoval;
import io.fastdp.ipam.journal.WeaveNetExport;
import io.fastdp.ipam.service.AddressControl;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.connection.Addresses;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the agent's process from start to exit. It handles startup, restarts within the process, shutdown on a signal,
 * and the hand-back, which prepares the node for a return to Weave Net.
 */
public final class AgentLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(AgentLifecycle.class);

    private final LaunchConfig config;
    private final NetlinkKernel kernel;
    private final AgentExtension extension;
    private final Runnable onReady;
    private final Closer parts = new Closer();
    private final CompletableFuture<Outcome> ending = new CompletableFuture<>();
    private final CompletableFuture<String> handedBack = new CompletableFuture<>();
    private volatile Optional<RunningAgent> running = Optional.empty();
    private volatile Successor successor = Successor.NONE;
    private volatile boolean isSignalled;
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

    /**
     * The outcome of a run that ends without a signal.
     *
     * @param failure the error message for the operator; empty for a normal exit
     * @param next present if the agent restarts in this process: the peers to connect to besides the configured ones
     */
    record Outcome(String failure, Optional<List<String>> next) {
        /** A normal exit that the operator requested. */
        static final Outcome REQUESTED = new Outcome("", Optional.empty());

        static Outcome failed(String why) {
            return new Outcome(why, Optional.empty());
        }

        /** An in-process restart, for example to select another data path or to recreate devices. */
        static Outcome restart(List<String> peers) {
            return new Outcome("", Optional.of(peers));
        }
    }

    private AgentLifecycle(LaunchConfig config, NetlinkKernel kernel, AgentExtension extension, Runnable onReady) {
        this.onReady = onReady;
        this.config = config;
        this.kernel = kernel;
        this.extension = extension;
    }

    /**
     * Runs the agent and an extension in the foreground.
     *
     * @return the exit status; on SIGTERM or SIGINT the process exits with status 0 instead
     */
    public static int run(LaunchConfig config, AgentExtension extension) {
        return new AgentLifecycle(config, NetlinkKernel.host(), extension, () -> {}).run();
    }

    /**
     * Runs the agent in the foreground on a host without Kubernetes.
     *
     * @param onReady runs when the plugins' sockets listen and the saved state is loaded, which needs no peer, no
     *     quorum and no Docker
     */
    public static int runOnHost(LaunchConfig config, Runnable onReady) {
        Runnable ready = () -> {
            if (config.names().isEmpty()) {
                StandbyForwarderClient.dismiss();
            }
            onReady.run();
        };
        return new AgentLifecycle(config, NetlinkKernel.host(), AgentExtension.NONE, ready).run();
    }

    /**
     * Runs an agent embedded in the caller's process, on the given kernel.
     *
     * @return a handle that stops the agent
     * @throws IOException if the agent cannot start; everything that it opened is closed again
     */
    public static Closeable start(LaunchConfig config, NetlinkKernel kernel) throws IOException {
        AgentLifecycle lifecycle = new AgentLifecycle(config, kernel, AgentExtension.NONE, () -> {});
        try {
            lifecycle.start();
            return lifecycle.parts::close;
        } catch (IOException | RuntimeException e) {
            lifecycle.parts.close();
            throw e;
        }
    }

    private int run() {
        // Added first, so that it is closed last.
        FlightRecorder recorder =
                parts.add(FlightRecorder.start(EventFile.of(config.identity().dbPrefix()), LogOutput.standardError()));
        LOG.debug("{}, version {}", config.optionLine(), ProgramVersion.text());
        Thread onSignal = new Thread(this::onSignal, "fastdp-stop");
        Runtime.getRuntime().addShutdownHook(onSignal);
        Outcome end = startAndAwait();
        if (successor == Successor.WEAVE_NET_MANUAL && removeShutdownHook(onSignal)) {
            endProcess();
        }
        if (!end.failure().isEmpty()) {
            LogOutput.standardError().fatal(end.failure());
        }
        parts.close();
        if (running.isEmpty()) {
            recorder.deleteIfCreated();
        }
        if (!removeShutdownHook(onSignal)) {
            return 0;
        }
        // This object stays reachable during a restart, and must not keep the state of the stopped agent in memory.
        running = Optional.empty();
        return end.next()
                .map(peers -> new AgentLifecycle(config.withMorePeers(peers), kernel, extension, onReady).run())
                .orElse(end.failure().isEmpty() ? 0 : 1);
    }

    /** This thread has no other work while the agent runs, so it also trims the heap. */
    private Outcome awaitEnd() throws ExecutionException, InterruptedException {
        HeapTrimmer heap = HeapTrimmer.ofProcess();
        while (true) {
            try {
                return ending.get(HeapTrimmer.INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                heap.check();
            }
        }
    }

    private Outcome startAndAwait() {
        try {
            start();
            CaptureOffloads.leaveToAgent();
            // The allocator handles requests in order, so its first answer follows the loading of its state.
            var unused = running.flatMap(agent -> agent.attachments().addresses())
                    .map(AddressControl::allAddresses)
                    .orElseGet(() -> CompletableFuture.completedFuture(Map.of()))
                    .whenComplete((addresses, failure) -> onReady.run());
            return awaitEnd();
        } catch (IOException | RuntimeException e) {
            LOG.debug("Start failed", e);
            return Outcome.failed(e instanceof IOException ? String.valueOf(e.getMessage()) : e.toString());
        } catch (ExecutionException e) {
            return Outcome.failed(String.valueOf(e.getCause()));
        } catch (InterruptedException e) {
            return Outcome.failed("interrupted");
        }
    }

    /** Removes the shutdown hook. Returns false if a signal has already started it; the hook then ends the process. */
    private static boolean removeShutdownHook(Thread onSignal) {
        try {
            return Runtime.getRuntime().removeShutdownHook(onSignal);
        } catch (IllegalStateException e) {
            return false;
        }
    }

    private void start() throws IOException {
        AgentFacade facade = new AgentFacade(parts(config), extension, this::handBack);
        DoctorRpcHandler findings = new DoctorRpcHandler(doctor(facade));
        HttpApi api = parts.add(HttpApi.open(config.listeners(), facade, findings::findings));
        parts.add(this::prepareForSuccessor);
        requireFreePort();
        try {
            RunningAgent agent = new AgentAssembly(config, kernel, parts, this::end).assemble(api);
            running = Optional.of(agent);
            extension.reportServiceRanges(agent.services());
            extension.enforce(agent.policyHost()).ifPresent(policies -> {
                facade.setPolicies(parts.add(policies));
                agent.attachments().admitBy(policies::admit);
            });
            facade.setRunning(agent);
            api.startSampling();
            registerRpcHandlers(agent, findings, facade);
            if (config.docker().isPresent()) {
                facade.setDockerProblems(docker(config.docker().get(), agent)::problems);
            }

            if (config.listeners().cni().isPresent()) {
                parts.add(CniSocket.open(config.listeners().cni().get(), agent.attachments(), facade::recordCniAdd));
                parts.add(StaleAddressCleaner.start(
                        agent.attachments(), config.identity().dbPrefix()));
            }
        } catch (BridgeException e) {
            throw new IOException(e.getMessage(), e);
        }
        parts.add(extension.start(facade, failure -> end(Outcome.failed(failure))));
    }

    private DockerIntegration docker(DockerOptions options, RunningAgent agent) throws IOException {
        Runnable started = () -> agent.firewall().ifPresent(HostRulesReconciler::changed);
        return parts.add(
                DockerIntegration.start(options, agent.attachments(), agent.attachExecutor(), agent.names(), started));
    }

    /** The doctor does not check the API server, since the agent already reports an unreachable one as a problem. */
    private Doctor doctor(AgentFacade facade) {
        String root = config.identity().hostRoot();
        Path host = Path.of(root.isEmpty() ? "/" : root);
        return new Doctor(
                kernel,
                new InProcessDoctorClient(facade),
                new Doctor.Environment(
                        parts(config),
                        host,
                        extension.cniDirectories(),
                        List.of(new DockerCheck(host), extension.runtimeCheck(host))),
                config.mesh().password().isPresent());
    }

    /** Registers the handlers for requests from other nodes. */
    private void registerRpcHandlers(RunningAgent agent, DoctorRpcHandler findings, AgentFacade facade) {
        PeerRpc rpc = agent.rpc();
        ReportReader.Pages pages = new InProcessDoctorClient(facade)::get;
        rpc.register(DoctorRpcHandler.KIND, findings);
        Function<InetAddress, GroupView> groups = group ->
                GroupView.of(group, extension.allowsMulticast(), facade.status().multicast());
        VerifyRpcHandler tests = parts.add(new VerifyRpcHandler(
                kernel,
                agent.attachments(),
                () -> externalTargets(facade.status()),
                rpc::isReachable,
                pages,
                rpc.self(),
                groups));
        tests.registerWith(rpc);
        ContainerRuntime docker = DockerRuntime.at(config.docker().map(DockerOptions::api));
        rpc.register(
                LookupRpcHandler.KIND,
                new LookupRpcHandler(kernel, parts(config).bridge(), docker));

        rpc.register(NextHopRpcHandler.KIND, new NextHopRpcHandler(pages));
        rpc.register(
                TraceRpcHandler.KIND,
                new TraceRpcHandler(kernel, parts(config), config.mesh().port(), docker, PolicyCounters::drops, pages));

        new GroupTraceRpcHandler(kernel, parts(config).bridge(), docker, groups).registerWith(rpc);
        rpc.register(
                CaptureRpcHandler.KIND,
                new CaptureRpcHandler(kernel, parts(config), "fastdp " + ProgramVersion.text(), docker));
        rpc.register(BundleRpcHandler.KIND, new BundleRpcHandler(parts(config).dbPrefix()));
    }

    /** Targets outside the pod network that local pods should reach: the API server's service and another node. */
    private List<VerifyRpcHandler.ExternalTarget> externalTargets(AgentStatus status) {
        if (config.role() == NetworkRole.SECONDARY) {
            return List.of(); // it leads nowhere else
        }
        List<VerifyRpcHandler.ExternalTarget> targets = new ArrayList<>();
        extension
                .service()
                .ifPresent(address ->
                        targets.add(new VerifyRpcHandler.ExternalTarget("service " + text(address), address)));
        status.router().connections().stream()
                .filter(connection -> connection.state() == ConnectionLine.State.ESTABLISHED)
                .map(connection -> Mesh.hostOf(connection.address()))
                .map(host -> new InetSocketAddress(host, config.mesh().port()))
                .findFirst()
                .ifPresent(
                        address -> targets.add(new VerifyRpcHandler.ExternalTarget("node " + text(address), address)));
        return targets;
    }

    private static String text(InetSocketAddress address) {
        return address.getAddress() instanceof Inet6Address
                ? Addresses.text(address)
                : address.getHostString() + ":" + address.getPort();
    }

    private static HostResourceNames parts(LaunchConfig config) {
        DatapathOptions names = config.datapath();
        String prefix = config.identity().dbPrefix();
        // Not as a path, which would lose the slash at the end of a prefix that is a folder.
        String absolute = Path.of(prefix).isAbsolute() ? prefix : Path.of("").toAbsolutePath() + "/" + prefix;
        return new HostResourceNames(names.bridge(), names.datapathName(), absolute);
    }

    /** Fails early if the control port is taken, since the mesh binds it only after the devices have been created. */
    private void requireFreePort() throws IOException {
        int port = config.mesh().port();
        InetSocketAddress address = config.mesh()
                .host()
                .map(host -> new InetSocketAddress(host, port))
                .orElseGet(() -> new InetSocketAddress(port));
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

    /** Hands the node back to Weave Net. The stage completes when the hand-back has finished. */
    private CompletionStage<String> handBack() {
        if (config.role() == NetworkRole.SECONDARY) {
            return CompletableFuture.failedFuture(new IllegalStateException(
                    "Weave Net cannot run a secondary network; to remove this one, use 'fastdp reset'"));
        }
        if (extension != AgentExtension.NONE) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("Kubernetes would restart this agent; to hand back, run"
                            + " 'kubectl -n kube-system rollout undo daemonset/weave-net'"));
        }
        if (running.flatMap(agent -> agent.attachments().addresses()).isEmpty()) {
            return CompletableFuture.failedFuture(new IllegalStateException(
                    "IPAM is disabled on this agent, so there is nothing to hand back: stop it with SIGTERM"));
        }
        successor = Successor.WEAVE_NET_MANUAL;
        ending.complete(Outcome.REQUESTED);
        return handedBack;
    }

    /**
     * Ends this run. After a signal only the shutdown hook closes the components, since it needs them to prepare for
     * the successor.
     */
    private void end(Outcome how) {
        if (!isSignalled) {
            ending.complete(how);
        }
    }

    private void onSignal() {
        isSignalled = true;
        LOG.info("=== received SIGINT/SIGTERM ===");
        LOG.info("*** exiting");
        endProcess();
    }

    /**
     * Exits with status 0. Devices and flows stay, so that traffic continues. Connections stay open until the end,
     * since a Weave Net peer stops sending without one.
     */
    private void endProcess() {
        if (successor == Successor.NONE) {
            successor = extension.beforeExit() ? Successor.WEAVE_NET : Successor.ANY;
        }
        running.ifPresent(this::prepare);
        parts.close();
        Runtime.getRuntime().halt(0);
    }

    /** Runs the shutdown steps that may take longer than the peers' heartbeat timeout, while the agent still runs. */
    private void prepare(RunningAgent agent) {
        if (successor == Successor.WEAVE_NET_MANUAL) {
            agent.firewall().ifPresent(HostRulesReconciler::close);
            try {
                removed = RulesRemoval.removeAll(kernel, config.datapath().bridge());
            } catch (IOException e) {
                LOG.warn("Unable to remove all firewall rules: {}", e.getMessage());
            }
        }
        agent.mesh().processEnds();
    }

    /** Prepares the host for the successor. Runs after all components except the HTTP API have stopped. */
    private void prepareForSuccessor() {
        if (running.isEmpty() || successor == Successor.NONE) {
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
            WeaveNetHandBackResult back = WeaveNetHandBackResult.of(parts(config), self(), (bridge, datapath) -> {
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
