package io.fastdp.agent;

import io.fastdp.agent.feature.CacheFeature;
import io.fastdp.agent.feature.Feature;
import io.fastdp.agent.feature.FeatureContext;
import io.fastdp.agent.feature.Features;
import io.fastdp.agent.feature.GuardFeature;
import io.fastdp.agent.feature.IsolationFeature;
import io.fastdp.agent.http.HttpApi;
import io.fastdp.agent.policy.PolicyFirewall;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.CounterCollector;
import io.fastdp.agent.status.HostCollector;
import io.fastdp.agent.status.StatusCollector;
import io.fastdp.agent.teardown.NodeTeardown;
import io.fastdp.base.concurrent.Closer;
import io.fastdp.base.file.AgentFile;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.addressing.AllocatorWatchdog;
import io.fastdp.controller.addressing.IpamIntegration;
import io.fastdp.controller.addressing.ServiceRangeReconciler;
import io.fastdp.controller.attach.AttachExecutor;
import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.attach.Attacher;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.bridge.AddressMoveDetector;
import io.fastdp.controller.bridge.DeviceReconciler;
import io.fastdp.controller.bridge.UnderlayWatch;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.datapath.BridgePlan;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.datapath.DataPath;
import io.fastdp.controller.datapath.SleeveOpener;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.device.RepairBackoff;
import io.fastdp.controller.endpoints.EndpointGossip;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.DatapathPorts;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.path.KeyLimits;
import io.fastdp.controller.gateway.HostGateway;
import io.fastdp.controller.kernel.IpsecSetup;
import io.fastdp.controller.kernel.KernelProgrammer;
import io.fastdp.controller.kernel.ProgrammerCounters;
import io.fastdp.controller.loop.AgentLoop;
import io.fastdp.controller.loop.EffectRunner;
import io.fastdp.controller.loop.EndpointMoveCounter;
import io.fastdp.controller.loop.EventQueue;
import io.fastdp.controller.neighbour.BridgeNeighbours;
import io.fastdp.controller.neighbour.LocalEndpointWatch;
import io.fastdp.controller.neighbour.NeighbourRelay;
import io.fastdp.controller.neighbour.PeerPorts;
import io.fastdp.controller.overlay.MeshConfigFactory;
import io.fastdp.controller.overlay.OverlaySwitch;
import io.fastdp.controller.secondary.HostIsolation;
import io.fastdp.controller.startup.AdoptedState;
import io.fastdp.controller.startup.DeviceSetupContext;
import io.fastdp.controller.state.KnownPeers;
import io.fastdp.controller.state.StateFile;
import io.fastdp.controller.state.StateWriter;
import io.fastdp.diagnostics.events.ForwardingChangeLogger;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.firewall.HostRulesReconciler;
import io.fastdp.guard.SourceGuard;
import io.fastdp.ipam.journal.AllocationStore;
import io.fastdp.ipam.service.AllocatorService;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.MeshConfig;
import io.fastdp.mesh.MeshEvent;
import io.fastdp.mesh.connection.NettyTransport;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.policy.enforcement.PolicyHost;
import io.fastdp.sleeve.forwarder.SleeveConnections;
import io.fastdp.sleeve.forwarder.SleeveForwarder;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds and starts one agent, the fastdp daemon of a node. It selects the data path and reads the {@link
 * AdoptedState}, which the previous agent or Weave Net left behind. It then wires the components together and starts
 * them in dependency order. Used once.
 */
final class AgentAssembly {
    /** Time for the leave announcement to reach the neighbours before the connections close. */
    private static final Duration LEAVE_DELAY = Duration.ofMillis(500);

    private static final Logger LOG = LoggerFactory.getLogger(AgentAssembly.class);

    private final LaunchConfig config;
    private final Closer parts;
    private final Consumer<AgentLifecycle.Outcome> onEnd;
    private final NetlinkKernel kernel;
    private final HttpApi api;
    private final IpsecSetup encryption;
    private final Features features;
    private final GuardFeature.Running guard;
    private final PeerName self;
    private final SecureRandom random = new SecureRandom();
    private final PeerUid uid = PeerUid.of(random.nextLong(1, Long.MAX_VALUE));
    private final EventQueue queue = new EventQueue();
    private final EndpointMoveCounter moves = new EndpointMoveCounter();
    private final ProgrammerCounters kernelCounters = new ProgrammerCounters();
    private final OpenProblems problems = new OpenProblems();
    /** Write lock: changing all containers. Read lock: changing one. */
    private final ReadWriteLock containers = new ReentrantReadWriteLock();

    private final ServiceRangeReconciler services = new ServiceRangeReconciler(containers.writeLock(), problems);
    private final AlignedClock clock = AlignedClock.start();
    private Optional<HostIsolation> isolation = Optional.empty();
    private Optional<HostRulesReconciler> firewall = Optional.empty();
    /** The mesh's thread reads this too. */
    private volatile Optional<IpamIntegration> addresses = Optional.empty();

    /** What {@link AgentStartup} connects to the agent's interfaces. The firewall is empty if its rules are off. */
    record Started(
            AgentFacade.Backend backend,
            Optional<HostRulesReconciler> firewall,
            ServiceRangeReconciler services,
            PolicyHost policyHost,
            Features features) {}

    AgentAssembly(
            LaunchConfig config,
            NetlinkKernel kernel,
            HttpApi api,
            Closer parts,
            Consumer<AgentLifecycle.Outcome> onEnd) {
        this.config = config;
        this.kernel = kernel;
        this.api = api;
        this.encryption = new IpsecSetup(kernel, config.mesh());
        this.features = new Features(new FeatureContext(config, kernel, clock, problems, parts));
        this.guard = features.get(GuardFeature.Running.class);
        this.parts = parts;
        this.onEnd = onEnd;
        this.self = PeerName.parse(config.identity().name().orElseThrow());
    }

    Started assemble() throws IOException {
        DeviceSetupContext node = DeviceSetupContext.open(config, self, kernel, parts, containers.writeLock(), clock);
        BridgePlan plan = node.plan();
        boolean fresh = node.selector().detect(plan.bridge(), plan.datapath()) == BridgeType.NONE;
        // The store's lock detects another running agent, whose devices must not be changed.
        Optional<AllocationStore> store = fresh ? Optional.empty() : openStore();
        try {
            features.instances().forEach(Feature.Instance::stopPredecessor);
            encryption.closePort();
            BridgeState bridge = config.role() == NetworkRole.SECONDARY
                    ? selectIsolated(node)
                    : node.selector().select(plan);
            LOG.info("Bridge type is {}", bridge.describe());
            LOG.info(
                    config.mesh().password().isPresent()
                            ? "Communication between peers via untrusted networks is encrypted."
                            : "Communication between peers is unencrypted.");
            LOG.info("Our name is {}({})", self, config.identity().nickName());
            return assemble(node, bridge, fresh ? openStore() : store);
        } catch (IOException | RuntimeException e) {
            if (fresh) {
                parts.close();
                rollBack(plan, e);
            }
            encryption.undo(e);
            throw e;
        }
    }

    /** Sets up the devices of a secondary network. Its bridge never exists without the isolating tables. */
    private BridgeState selectIsolated(DeviceSetupContext node) throws IOException {
        HostIsolation installed = parts.add(
                HostIsolation.install(kernel, node.route(), config.datapath().bridge(), problems));
        BridgeState bridge = node.selector().select(node.plan());
        installed.sealBridge();
        isolation = Optional.of(installed);
        return bridge;
    }

    /** Removes everything after a failed first start. A failure to do so is added to {@code reason}. */
    private void rollBack(BridgePlan plan, Exception reason) {
        try {
            NodeTeardown.removeNetwork(kernel, plan.bridge(), plan.datapath());
        } catch (IOException e) {
            reason.addSuppressed(e);
        }
    }

    private EndpointGossip endpointGossip(AdoptedState adopted) {
        EndpointGossip gossip = new EndpointGossip(
                self,
                adopted.claims(),
                Clock.systemUTC(),
                claims -> queue.post(new AgentEvent.EndpointsChanged(claims)));
        problems.watch(gossip.overflow());
        return gossip;
    }

    private Started assemble(DeviceSetupContext node, BridgeState bridge, Optional<AllocationStore> store)
            throws IOException {
        StateFile file = new StateFile(AgentFile.STATE.path(config.identity().dbPrefix()));
        DataPath dataPath = node.selector()
                .open(
                        bridge,
                        node.route(),
                        config.mesh(),
                        encryption.cleartextSenders(),
                        queue,
                        kernelCounters,
                        problems,
                        parts);
        guard.open(self, bridge);
        Attacher attacher = attacher(dataPath, node.route());
        DatapathPorts vports = dataPath.ports(config.mesh().vxlanPort());
        AdoptedState adopted = AdoptedState.read(self, file, store, dataPath, encryption.read(parts, vports), attacher);
        ForwardingState initial = adopted.forwarding(self, vports, config.mesh(), random);
        Optional<SleeveForwarder> sleeve =
                dataPath.openSleeve(new SleeveOpener(self, config.mesh(), queue, clock, parts));
        PeerPorts ports = new PeerPorts(bridge.routerPort());
        KernelProgrammer programmer = parts.add(new KernelProgrammer(
                kernel,
                dataPath.openTables(sleeve, ports),
                new BridgeNeighbours(node.route(), bridge.bridge(), ports),
                queue,
                kernelCounters,
                problems));
        adopted.ipsec().ifPresent(ipsec -> encryption.watch(programmer, parts));
        OverlaySwitch overlay = overlay(dataPath, sleeve);
        EndpointGossip gossip = endpointGossip(adopted);
        Mesh mesh = mesh(initial.live().self(), overlay);
        KnownPeers known = KnownPeers.follow(mesh, adopted.knownPeers());
        StateWriter writer = parts.add(new StateWriter(file, gossip, known, clock, problems));
        parts.add(mesh);
        GossipChannel channel = mesh.channel(EndpointGossip.CHANNEL, gossip);
        EffectRunner effects = new EffectRunner(
                dataPath,
                programmer,
                node.heartbeatMtus(),
                overlay,
                sleeve,
                ours -> gossip.announce(channel, ours),
                moves.andThen(writer::save)
                        .andThen(new ForwardingChangeLogger())
                        .andThen(state -> features.onRoutesChanged()),
                queue);
        AgentLoop loop = parts.add(new AgentLoop(initial, queue, effects, clock));
        addresses = store.map(journal -> addressing(journal, mesh));
        addresses.ifPresent(it -> it.shareNickNames(known));
        ForwardingComponents forwarder =
                new ForwardingComponents(mesh, known, gossip, overlay, loop, programmer, dataPath, sleeve);
        return startHost(node, forwarder, attacher, adopted, ports, () -> {
            LOG.info("Leaving the network");
            gossip.leave(channel);
            guard.leave();
            writer.delete();
            programmer.later(LEAVE_DELAY, "leaving the network", () -> onEnd.accept(AgentLifecycle.Outcome.REQUESTED));
        });
    }

    /** Adds the components that serve this host, and starts everything. */
    private Started startHost(
            DeviceSetupContext node,
            ForwardingComponents forwarder,
            Attacher attacher,
            AdoptedState adopted,
            PeerPorts ports,
            Runnable announceLeave)
            throws IOException {
        HostBridge host = host(node, forwarder, attacher, adopted);
        firewall = FirewallAssembly.start(config, self, kernel, host, allocator(), services, api)
                .map(parts::add);
        AgentFacade.Backend backend = backend(forwarder, host, status(node, forwarder, host), announceLeave);
        var forFeatures = new FeatureContext.Node(
                forwarder.mesh(),
                forwarder.loop()::state,
                forwarder.programmer(),
                forwarder.revoker(queue),
                forwarder.dataPath(),
                forwarder.sleeve(),
                adopted.ipsec().isPresent(),
                node.route(),
                host.attached(),
                backend.containers().attachments(),
                backend.containers().names(),
                allocator(),
                services::ranges,
                firewall,
                features);
        start(node, forwarder, host, forFeatures, adopted);
        startMaintenance(node, forwarder, host, ports);
        return new Started(backend, firewall, services, policyHost(node, forwarder, host), features);
    }

    private AgentFacade.Backend backend(
            ForwardingComponents forwarder, HostBridge host, StatusCollector status, Runnable announceLeave) {
        Mesh mesh = forwarder.mesh();
        AttachExecutor executor = parts.add(new AttachExecutor(
                kernel,
                route -> attacher(forwarder.dataPath(), route),
                new AttachExecutor.Host(host.attached(), host.gateway()),
                containers,
                AttachExecutor.afterTimeout()));
        PeerRpc rpc = parts.add(PeerRpc.on(mesh, config.mesh(), forwarder.gossip()));
        var attachments = new AttachmentService(config, executor, addresses.map(IpamIntegration::host));
        CounterCollector counters = forwarder.counters(kernelCounters, queue, moves);
        var forRuntimes = new ContainerServices(attachments, executor, forwarder.names(config, self, parts));
        GatewayReservationReleaser.install(rpc, attachments);
        return new AgentFacade.Backend(mesh, rpc, forRuntimes, status, counters, forwarder.loop()::hang, () -> {
            host.devices().stop();
            addresses.ifPresentOrElse(it -> it.handOver(announceLeave), announceLeave);
        });
    }

    private PolicyHost policyHost(DeviceSetupContext node, ForwardingComponents forwarder, HostBridge host) {
        Mesh mesh = forwarder.mesh();
        Runnable clearCache = features.get(CacheFeature.Running.class).cache()::clear;
        return new PolicyHost(
                kernel,
                host.forPolicies(forwarder.programmer()),
                forwarder.forPolicies(allocator(), config.ipam(), clearCache),
                new PolicyFirewall(firewall, () -> node.selector().restartIfWeaveNpcChanged(restart(mesh))),
                api::serveMetrics);
    }

    private StatusCollector status(DeviceSetupContext node, ForwardingComponents forwarder, HostBridge host) {
        return new StatusCollector(
                forwarder.router(clock, node.mtu()),
                new HostCollector(
                        host.devices(),
                        host.gateway(),
                        firewall,
                        allocator(),
                        config.ipam().ipv6()),
                () -> new AgentStatus.Features(features.snapshots(), problems.failuresByTask()),
                problems,
                forwarder.sleeve().isPresent());
    }

    private Attacher attacher(DataPath dataPath, RouteNetlink route) {
        String bridge = config.datapath().bridge();
        var admission = features.get(IsolationFeature.Running.class).admission();
        return new Attacher(
                route, bridge, dataPath.portAttacher(route), services::ranges, guard.ownership(), admission);
    }

    private HostBridge host(
            DeviceSetupContext node, ForwardingComponents forwarder, Attacher attacher, AdoptedState adopted)
            throws NetlinkException {
        BridgeState bridge = forwarder.dataPath().devices();
        DeviceReconciler devices = new DeviceReconciler(
                node.selector(), node.route(), node::plan, bridge, new RepairBackoff(clock), restart(forwarder.mesh()));
        AttachedContainers attached = new AttachedContainers(queue, guard.ownership());
        HostBridge.followContainers(attached, forwarder.dataPath(), kernel, self, parts);
        HostGateway gateway = parts.add(HostGateway.open(config, kernel, attacher));
        guard.adopt(
                new SourceGuard.Agent(
                        forwarder.mesh(), forwarder.loop()::state, forwarder.programmer(), attached, gateway),
                adopted.attached());
        return new HostBridge(devices, attacher, attached, gateway);
    }

    private OverlaySwitch overlay(DataPath dataPath, Optional<SleeveForwarder> sleeve) {
        return new OverlaySwitch(
                config.mesh().port(),
                self,
                dataPath.whyNoVxlan(),
                sleeve.map(SleeveConnections.class::cast),
                queue,
                random,
                KeyLimits.of(config.mesh().rekeyAfter()),
                config.role());
    }

    private Mesh mesh(ShortId shortId, OverlaySwitch overlay) throws IOException {
        var identity = new MeshConfig.Identity(self, config.identity().nickName(), uid, Optional.of(shortId));
        return Mesh.create(MeshConfigFactory.of(config, identity), NettyTransport.open(), overlay, this::onMesh);
    }

    /** Opens the store for allocated addresses and the peer list; empty if address allocation is off. */
    private Optional<AllocationStore> openStore() throws IOException {
        return config.ipam().range().isPresent()
                ? Optional.of(parts.add(AllocationStore.open(config.identity().dbPrefix())))
                : Optional.empty();
    }

    private Optional<AllocatorService> allocator() {
        return addresses.map(IpamIntegration::host);
    }

    private IpamIntegration addressing(AllocationStore store, Mesh mesh) {
        IpamIntegration created =
                IpamIntegration.of(config, new PeerId(self, config.identity().nickName()), uid, store, mesh, random);
        parts.add(created.host());
        return created;
    }

    private void start(
            DeviceSetupContext node,
            ForwardingComponents forwarder,
            HostBridge host,
            FeatureContext.Node forFeatures,
            AdoptedState adopted)
            throws IOException {
        List<String> targets = adopted.targets(config.mesh());
        features.instances().forEach(each -> each.prepare(forFeatures));
        adopted.kernel().takeover().run();
        forwarder.programmer().start(adopted.ipsec());
        if (addresses.isPresent()) {
            addresses
                    .get()
                    .begin(
                            targets.size(),
                            host.attacher().bridgeAddresses(),
                            host.attached().lastPublished());
        }
        BridgeState bridge = forwarder.dataPath().devices();
        parts.add(LocalEndpointWatch.start(
                kernel,
                bridge.bridge(),
                bridge.routerPort(),
                queue,
                host.devices()::alarm,
                forwarder.programmer().notifications()));
        forwarder.start(node.mtu());
        LOG.info("Sniffing traffic on {}", bridge.sniffing());
        parts.add(UnderlayWatch.start(
                kernel, node.plan(), change -> forwarder.mesh().networkChanged()));
        for (Feature.Instance<?> each : features.instances()) {
            each.start(forFeatures);
        }
        forwarder.mesh().start();
        features.instances().forEach(each -> each.onMeshStarted(forFeatures));
        forwarder
                .mesh()
                .connectWhenKnown(targets)
                .thenAccept(errors -> errors.forEach(line -> {
                    LOG.warn("{}", line);
                    problems.report(line, ProblemCode.INVALID_TARGET, line);
                }));
    }

    private void startMaintenance(
            DeviceSetupContext node, ForwardingComponents forwarder, HostBridge host, PeerPorts ports)
            throws NetlinkException {
        KernelProgrammer programmer = forwarder.programmer();
        BridgeState bridge = forwarder.dataPath().devices();
        Runnable restart = restart(forwarder.mesh());
        host.startMaintenance(programmer, node, isolation, forwarder.loop()::state, clock);
        forwarder.startMaintenance(queue, clock);
        node.selector().restartWhenModuleAppears(bridge, programmer, restart);
        addresses.ifPresent(it -> {
            forwarder.reportWeavePeers(it, clock);
            forwarder.revoker(queue).watch(() -> it.host().status().problems().declaredGone());
            new AllocatorWatchdog(it.host()::isBroken, restart).watch(programmer);
            it.watchBridge(programmer, host.gateway(), host.attacher(), host.attached(), services);
        });
        if (bridge.routerPort().isPresent()) {
            var detector = new AddressMoveDetector(forwarder.loop()::state, programmer, host::search);
            boolean hasIpv6 = config.ipam().ipv6().isPresent();
            parts.add(NeighbourRelay.start(
                    kernel, bridge.bridge(), config.datapath().bridge(), hasIpv6, ports, detector));
        }
    }

    /** Returns an action that restarts the agent in this process, keeping its current connection targets. */
    private Runnable restart(Mesh mesh) {
        return new AgentRestart(() -> mesh.status().targets(), onEnd);
    }

    private void onMesh(MeshEvent event) {
        if (event instanceof MeshEvent.ViewChanged changed) {
            queue.post(new AgentEvent.MeshChanged(changed.view()));
            features.onRoutesChanged();
            addresses.ifPresent(each -> each.onView(changed.view()));
        } else if (event instanceof MeshEvent.TargetsChanged changed) {
            addresses.ifPresent(each -> each.onTargets(changed));
        } else if (event instanceof MeshEvent.Fatal broken) {
            onEnd.accept(AgentLifecycle.Outcome.failed(broken.text()));
        }
    }
}
