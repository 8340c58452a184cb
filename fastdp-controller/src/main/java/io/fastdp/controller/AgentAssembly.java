package io.fastdp.controller;

import com.google.common.collect.ImmutableMap;
import io.fastdp.controller.agent.AgentLoop;
import io.fastdp.controller.agent.EventQueue;
import io.fastdp.controller.bridge.AttachedList;
import io.fastdp.controller.bridge.Attacher;
import io.fastdp.controller.bridge.Attachments;
import io.fastdp.controller.bridge.BridgeException;
import io.fastdp.controller.bridge.BridgeNeighbours;
import io.fastdp.controller.bridge.BridgePlan;
import io.fastdp.controller.bridge.BridgeSetup;
import io.fastdp.controller.bridge.BridgeState;
import io.fastdp.controller.bridge.BridgeType;
import io.fastdp.controller.bridge.DatapathOwner;
import io.fastdp.controller.bridge.DatapathState;
import io.fastdp.controller.bridge.DeviceKeeper;
import io.fastdp.controller.bridge.DeviceNames;
import io.fastdp.controller.bridge.Exposing;
import io.fastdp.controller.bridge.Mending;
import io.fastdp.controller.bridge.OwnBroadcasts;
import io.fastdp.controller.bridge.Plugging;
import io.fastdp.controller.bridge.PodLinks;
import io.fastdp.controller.bridge.PodMtuKeeper;
import io.fastdp.controller.bridge.Reset;
import io.fastdp.controller.config.DatapathOptions;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.MeshOptions;
import io.fastdp.controller.config.Secret;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.endpoints.EndpointGossip;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.KeyLimits;
import io.fastdp.controller.forwarding.PodMtu;
import io.fastdp.controller.forwarding.Ports;
import io.fastdp.controller.kernel.DatapathFlows;
import io.fastdp.controller.kernel.KernelProgrammer;
import io.fastdp.controller.kernel.PathMtu;
import io.fastdp.controller.kernel.PossibleCpus;
import io.fastdp.controller.kernel.UpcallClaim;
import io.fastdp.controller.overlay.OverlaySwitch;
import io.fastdp.controller.questions.Questions;
import io.fastdp.controller.recorder.ForwardingChanges;
import io.fastdp.controller.state.SavedState;
import io.fastdp.controller.state.StateFile;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.journal.AllocationStore;
import io.fastdp.ipam.service.AddressControl;
import io.fastdp.ipam.service.AllocatorHost;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.MeshConfig;
import io.fastdp.mesh.MeshEvent;
import io.fastdp.mesh.connection.NettyTransport;
import io.fastdp.mesh.connection.Subnet;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.mesh.wire.Password;
import io.fastdp.mesh.wire.ProtocolHeader;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.odp.Flow;
import io.fastdp.sleeve.forwarder.SleeveConnections;
import io.fastdp.sleeve.forwarder.SleeveForwarder;
import io.fastdp.sleeve.path.UdpAddress;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds one agent: makes or adopts the devices, reads what an earlier agent left, connects the parts and starts them in
 * the order in which they depend on each other. Used once.
 */
final class AgentAssembly {
    private static final Duration LIST_INTERVAL = Duration.ofSeconds(10);
    /** Time for the farewell to reach the neighbours before the connections close. */
    private static final Duration FAREWELL = Duration.ofMillis(500);

    private static final Duration PRUNE_INTERVAL = Duration.ofMinutes(1);
    private static final Logger LOG = LoggerFactory.getLogger(AgentAssembly.class);

    private final LaunchConfig config;
    private final Closer parts;
    private final Consumer<Controller.Ending> ending;
    private final NetlinkKernel kernel;
    private final HostEncryption encryption;
    private final PeerName self;
    private final SecureRandom random = new SecureRandom();
    private final PeerUid uid = PeerUid.of(nonZero());
    private final EventQueue queue = new EventQueue();
    private final AtomicReference<@Nullable Addressing> addressing = new AtomicReference<>();
    /** Write lock: changing all containers. Read lock: changing one. */
    private final ReadWriteLock containers = new ReentrantReadWriteLock();

    private final Supplier<Duration> clock;

    AgentAssembly(LaunchConfig config, NetlinkKernel kernel, Closer parts, Consumer<Controller.Ending> ending) {
        this.config = config;
        this.kernel = kernel;
        this.encryption = new HostEncryption(kernel, config.mesh());
        this.parts = parts;
        this.ending = ending;
        this.self = PeerName.parse(config.identity().name().orElseThrow());
        long start = System.nanoTime();
        this.clock = () -> Duration.ofNanos(System.nanoTime() - start);
    }

    RunningAgent assemble() throws IOException, BridgeException {
        UpcallClaim upcalls = parts.add(new UpcallClaim(kernel, PossibleCpus.count()));
        BridgeSetup setup = BridgeSetup.of(kernel, upcalls);
        Sizes sizes = sizes();
        BridgePlan plan = plan(sizes);
        boolean fresh = setup.detect(plan.bridge(), plan.datapath()) == BridgeType.NONE;
        try {
            encryption.closePort();
            BridgeState bridge = setup.ensure(plan);
            LOG.info(
                    "Bridge type is {}{}",
                    bridge.type(),
                    bridge.whyNotFastdp()
                            .map(reason -> " (" + reason + "); frames go to all peers by sleeve")
                            .orElse(""));
            LOG.info(
                    config.mesh().password().isPresent()
                            ? "Communication between peers via untrusted networks is encrypted."
                            : "Communication between peers is unencrypted.");
            LOG.info("Our name is {}({})", self, config.identity().nickName());
            return assemble(setup, bridge, upcalls, sizes);
        } catch (IOException | RuntimeException e) {
            if (fresh) {
                parts.close();
                undo(plan, e);
            }
            encryption.undo(e);
            throw e;
        }
    }

    private void undo(BridgePlan plan, Exception reason) {
        try {
            Reset.removeAll(kernel, plan.bridge(), plan.datapath());
        } catch (BridgeException e) {
            reason.addSuppressed(e);
        }
    }

    /**
     * What has to do with how large frames are.
     *
     * @param existing the MTU of the bridge, if it was there before
     */
    private record Sizes(PathMtu paths, RouteNetlink route, PodLinks links, OptionalInt existing, PodMtuKeeper mtu) {}

    private Sizes sizes() throws NetlinkException {
        PathMtu paths = parts.add(PathMtu.open());
        RouteNetlink route = parts.add(RouteNetlink.open(kernel));
        PodLinks links = new PodLinks(
                route, config.datapath().bridge(), config.datapath().datapathName(), containers.writeLock());
        OptionalInt existing = links.mtu();
        boolean fixed = config.datapath().mtu().isPresent();
        PodMtu first = new FirstMtu(config, paths).of(existing);
        return new Sizes(paths, route, links, existing, new PodMtuKeeper(links::setMtu, self, first, fixed, clock));
    }

    private static BridgeType bridgeType(DatapathOptions options) {
        if (!options.fast()) {
            return BridgeType.BRIDGE;
        }
        return options.bridged() ? BridgeType.BRIDGED_FASTDP : BridgeType.FASTDP;
    }

    private BridgePlan plan(Sizes sizes) {
        var options = config.datapath();
        return new BridgePlan(
                bridgeType(options),
                options.bridge(),
                options.datapathName(),
                MacAddress.of(self.value()),
                // Containers that have it are changed together with the bridge, later.
                options.mtu()
                        .orElse(sizes.existing().orElse(sizes.mtu().current().mtu())),
                config.mesh().vxlanPort());
    }

    private RunningAgent assemble(BridgeSetup setup, BridgeState bridge, UpcallClaim upcalls, Sizes sizes)
            throws IOException {
        Optional<AllocationStore> store = openStore();
        List<String> targets = targets(store);
        StateFile file = new StateFile(Path.of(config.identity().dbPrefix() + "state.json"));
        FirstState begin = new FirstState(config.mesh(), self, random);
        Optional<SavedState> saved = begin.read(file);
        Optional<RunningDatapath> datapath = datapath(bridge, upcalls);
        List<Flow> flows = datapath.isPresent() ? datapath.get().found() : List.of();
        ForwardingState initial =
                begin.with(ports(bridge, upcalls), saved, datapath.flatMap(it -> it.earlierShortId(flows)));
        KernelProgrammer programmer = parts.add(programmer(datapath, sizes.route(), bridge));
        Optional<SleeveForwarder> sleeve = sleeve(bridge);
        OverlaySwitch overlay = overlay(bridge, sleeve);
        EndpointGossip gossip = gossip(saved);
        MoveCounter moves = new MoveCounter();
        StateKeeper keeper = parts.add(new StateKeeper(file, gossip, clock, programmer.problems()));
        Mesh mesh =
                parts.add(Mesh.create(meshConfig(initial.live().self()), NettyTransport.open(), overlay, this::onMesh));
        GossipChannel channel = mesh.channel(EndpointGossip.CHANNEL, gossip);
        EffectRunner agent = new EffectRunner(
                programmer,
                new EffectRunner.Bridge(setup, bridge, config.datapath().mtu(), encryption.plainSenders()),
                sizes.paths(),
                overlay,
                sleeve,
                ours -> gossip.announce(channel, ours),
                moves.andThen(keeper::keep).andThen(new ForwardingChanges()),
                queue);
        AgentLoop loop = parts.add(new AgentLoop(initial, queue, agent, clock));
        Function<RouteNetlink, Attacher> attachers = attachers(datapath, upcalls);
        Optional<AllocatorHost> addresses = store.map(journal -> allocator(journal, mesh));
        Plugging.Host host = host(attached(datapath), attachers.apply(sizes.route()), addresses);
        Plugging plugging = parts.add(new Plugging(kernel, attachers, host, containers, Plugging.afterPatience()));
        RunningAgent running = new RunningAgent(
                mesh,
                parts.add(Questions.on(mesh, config.mesh(), gossip)),
                bridge,
                devices(setup, bridge, sizes, mesh),
                attachers.apply(sizes.route()),
                new Attachments(config.datapath().bridge(), plugging, addresses.map(AddressControl.class::cast)),
                plugging,
                host,
                programmer,
                datapath,
                sleeve,
                sizes.mtu(),
                queue,
                loop::state,
                loop::hang,
                moves,
                overlay::renewals,
                clock,
                addresses,
                () -> leave(gossip, channel, keeper, programmer));
        running.takeOver(flows);
        start(running, loop, gossip, targets);
        parts.add(new Upkeep(config, kernel, running, sizes.links(), ending)
                .begin(store.flatMap(journal -> journal.loaded().content().snapshot())));
        return running;
    }

    private Plugging.Host host(AttachedList attached, Attacher attacher, Optional<AllocatorHost> addresses) {
        return new Plugging.Host(attached, parts.add(Exposing.start(config, kernel, attacher, addresses)));
    }

    private Optional<RunningDatapath> datapath(BridgeState bridge, UpcallClaim upcalls) throws IOException {
        return bridge.fastdp().isPresent()
                ? Optional.of(RunningDatapath.open(kernel, bridge.fastdp().get(), upcalls, queue, parts))
                : Optional.empty();
    }

    private Function<RouteNetlink, Attacher> attachers(Optional<RunningDatapath> datapath, DatapathOwner owner) {
        String bridge = config.datapath().bridge();
        return route -> datapath.filter(RunningDatapath::isBridge)
                .map(it ->
                        Attacher.toDatapath(route, bridge, it.odp(), it.state().index(), owner))
                .orElseGet(() -> new Attacher(route, bridge));
    }

    /** A datapath that is the bridge hears of each attached container, and so do the filter of own broadcasts and the loop. */
    private AttachedList attached(Optional<RunningDatapath> datapath) throws NetlinkException {
        AttachedList attached = new AttachedList(queue);
        attached.follow(parts.add(OwnBroadcasts.open(kernel))::keepFrom);
        datapath.filter(RunningDatapath::isBridge).ifPresent(it -> attached.follow(all -> queue.post(it.listed(all))));
        return attached;
    }

    private Optional<SleeveForwarder> sleeve(BridgeState bridge) throws IOException {
        int port = config.mesh().port();
        Optional<InetAddress> host = host();
        UdpAddress local =
                host.isPresent() ? UdpAddress.of(new InetSocketAddress(host.get(), port)) : new UdpAddress(0, port);
        try {
            return Optional.of(parts.add(SleeveForwarder.open(
                    self,
                    local,
                    bridge.capture(),
                    DeviceNames.CAPTURE,
                    new SleeveEvents(queue, bridge.fastdp().map(DatapathState::sleeveVport)),
                    clock)));
        } catch (NetlinkException e) {
            if (bridge.fastdp().isEmpty()) {
                throw e; // no other node could be reached
            }
            LOG.warn("Sleeve is off ({}); peers that fastdp does not reach cannot be reached", e.getMessage());
            return Optional.empty();
        }
    }

    private OverlaySwitch overlay(BridgeState bridge, Optional<SleeveForwarder> sleeve) {
        return new OverlaySwitch(
                config.mesh().port(),
                self,
                bridge.whyNotFastdp(),
                sleeve.map(SleeveConnections.class::cast),
                queue,
                random,
                KeyLimits.of(config.mesh().rekeyAfter()));
    }

    private KernelProgrammer programmer(Optional<RunningDatapath> datapath, RouteNetlink route, BridgeState bridge) {
        BridgeNeighbours neighbours = new BridgeNeighbours(route, bridge.bridge(), bridge.routerPort());
        Optional<DatapathFlows> flows =
                datapath.map(it -> new DatapathFlows(it.odp(), it.state().index()));
        KernelProgrammer programmer = new KernelProgrammer(flows, neighbours, queue);
        encryption.handTo(programmer, parts, bridge.fastdp().isPresent());
        return programmer;
    }

    private EndpointGossip gossip(Optional<SavedState> saved) {
        return new EndpointGossip(
                self,
                saved.map(SavedState::endpointClaims).orElse(EndpointClaims.NONE),
                Clock.systemUTC(),
                claims -> queue.post(new AgentEvent.EndpointsChanged(claims)));
    }

    /** Where addresses and the peer list are saved, if addresses are handed out at all. */
    private Optional<AllocationStore> openStore() throws IOException {
        return config.ipam().range().isPresent()
                ? Optional.of(parts.add(AllocationStore.open(config.identity().dbPrefix())))
                : Optional.empty();
    }

    private List<String> targets(Optional<AllocationStore> store) {
        boolean resumes = config.mesh().targets().resume();
        List<String> saved =
                store.map(journal -> journal.loaded().content().targets()).orElse(List.of());
        List<String> targets = resumes ? saved : config.mesh().targets().peers();
        LOG.info(
                "{} peer list: [{}]",
                resumes ? "Restart/resume detected - using persisted" : "Launch detected - using supplied",
                String.join(" ", targets));
        if (resumes && store.isEmpty()) {
            LOG.warn("--resume finds no peer list without --ipalloc-range: it is saved with the addresses");
        }
        return targets;
    }

    private AllocatorHost allocator(AllocationStore store, Mesh mesh) {
        PeerId id = new PeerId(self, config.identity().nickName());
        Addressing made = Addressing.of(config.ipam(), id, uid, store, mesh, random);
        addressing.set(made);
        return parts.add(made.host());
    }

    private void leave(EndpointGossip gossip, GossipChannel channel, StateKeeper keeper, KernelProgrammer programmer) {
        LOG.info("Leaving the network");
        gossip.leave(channel);
        keeper.forget();
        programmer.later(FAREWELL, "farewell", () -> ending.accept(Controller.Ending.WANTED));
    }

    private void start(RunningAgent running, AgentLoop loop, EndpointGossip gossip, List<String> targets)
            throws IOException {
        Optional<Addressing> addresses = Optional.ofNullable(addressing.get());
        if (addresses.isPresent()) {
            AddressesInUse inUse = new AddressesInUse(
                    config.datapath().bridge(),
                    config.ipam().range().orElseThrow().prefixLength());
            Attacher attacher = running.attacher();
            addresses.get().begin(targets.size(), inUse.claims(attacher.bridgeAddresses(), attacher.list()));
        }
        KernelProgrammer programmer = running.programmer();
        parts.add(running.watchBridge(kernel));
        loop.start();
        if (running.datapath().isPresent()) {
            running.datapath().get().start();
        }
        running.sleeve().ifPresent(SleeveForwarder::start);
        programmer.every(PodMtuKeeper.INTERVAL, "MTU of containers", () -> {
            running.mtu().look(running.state().get(), gossip.claims());
            running.mtu().own().ifPresent(gossip::announceMtu);
        });
        programmer.every(PRUNE_INTERVAL, "old announcements", () -> {
            ForwardingState now = running.state().get();
            gossip.prune(peer -> now.picture().peer(peer).isEmpty());
        });
        LOG.info("Sniffing traffic on {}", running.sniffing());
        addresses.ifPresent(each -> {
            programmer.every(
                    LIST_INTERVAL, "originals", () -> each.judge(running.mesh().view(), gossip.claims(), clock.get()));
        });
        running.mesh().start();
        running.connect(targets);
    }

    private DeviceKeeper devices(BridgeSetup setup, BridgeState bridge, Sizes sizes, Mesh mesh) {
        return new DeviceKeeper(
                setup,
                sizes.route(),
                () -> plan(sizes),
                bridge,
                new Mending(clock),
                () -> ending.accept(Controller.Ending.again(mesh.status().targets())));
    }

    private Ports ports(BridgeState bridge, UpcallClaim upcalls) {
        return bridge.fastdp()
                .map(datapath -> new Ports(
                        datapath.access(),
                        datapath.sleeveVport(),
                        ImmutableMap.copyOf(datapath.vxlanVports()),
                        config.mesh().port() + 1,
                        upcalls.socket().portId()))
                .orElse(Ports.NONE);
    }

    private MeshConfig meshConfig(ShortId shortId) throws IOException {
        MeshOptions options = config.mesh();
        return MeshConfig.of(new MeshConfig.Identity(self, config.identity().nickName(), uid, Optional.of(shortId)))
                .withEndpoint(host(), options.port())
                .withSecurity(new MeshConfig.Security(
                        options.password().map(Secret::reveal).map(Password::of),
                        options.trustedSubnets().stream()
                                .map(subnet -> new Subnet(
                                        (int) Ipv4.toLong(subnet.address()), subnet.prefixLength(), subnet.toString()))
                                .toList()))
                .withConnectionLimit(options.targets().connectionLimit())
                .withDiscovery(options.targets().discovery())
                .withVersions(new ProtocolHeader(options.minProtocolVersion(), 2));
    }

    private Optional<InetAddress> host() throws IOException {
        Optional<String> given = config.mesh().host();
        if (given.isEmpty()) {
            return Optional.empty();
        }
        InetAddress host = InetAddress.getByName(given.get());
        if (!(host instanceof Inet4Address)) {
            throw new IOException("--host " + given.get() + " is no IPv4 address, which all overlays need");
        }
        return Optional.of(host);
    }

    private long nonZero() {
        long value = random.nextLong();
        return value == 0 ? 1 : value;
    }

    private void onMesh(MeshEvent event) {
        Optional<Addressing> addresses = Optional.ofNullable(addressing.get());
        if (event instanceof MeshEvent.ViewChanged changed) {
            queue.post(new AgentEvent.MeshChanged(changed.view()));
            addresses.ifPresent(each -> each.onView(changed.view()));
        } else if (event instanceof MeshEvent.TargetsChanged changed) {
            addresses.ifPresent(each -> each.onTargets(changed));
        } else if (event instanceof MeshEvent.Fatal broken) {
            ending.accept(Controller.Ending.failed(broken.text()));
        }
    }
}
