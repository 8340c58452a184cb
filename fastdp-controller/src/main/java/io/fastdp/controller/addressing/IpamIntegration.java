package io.fastdp.controller.addressing;

import io.fastdp.base.file.AgentFile;
import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.attach.Attacher;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.gateway.HostGateway;
import io.fastdp.controller.kernel.KernelScheduler;
import io.fastdp.controller.state.KnownPeers;
import io.fastdp.ipam.Allocator;
import io.fastdp.ipam.AllocatorConfig;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.SeedMode;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.address.Spans;
import io.fastdp.ipam.journal.AllocationStore;
import io.fastdp.ipam.service.AllocatorService;
import io.fastdp.ipam.service.WeaveNetPeerDetector;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.MeshEvent;
import io.fastdp.mesh.MeshView;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.mesh.topology.PeerDescription;
import io.fastdp.netlink.route.IpPrefix;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Starts the IP address allocator (IPAM) and connects it to the rest of the agent. It tells the allocator which peers
 * are reachable, and which addresses the bridge and the local containers already use. Each method is called by one
 * thread.
 */
public final class IpamIntegration {
    /** The timeout for transferring this node's address space to another peer; after it, the node leaves anyway. */
    private static final Duration HAND_OVER_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration FORMER_RANGE_INTERVAL = Duration.ofSeconds(10);

    private final LaunchConfig config;
    private final PeerName self;
    private final AllocatorService host;
    private final AllocatorEvent.Start first;
    private final WeaveNetPeerDetector weaveDetector;
    private Set<PeerName> reachable = Set.of();
    private Set<PeerName> weavePeers = Set.of();

    private IpamIntegration(LaunchConfig config, PeerName self, AllocatorService host, AllocatorEvent.Start first) {
        this.config = config;
        this.self = self;
        this.host = host;
        this.first = first;
        this.weaveDetector = new WeaveNetPeerDetector(self);
    }

    /**
     * Opens the channel and loads the saved ring, so that no other part of the agent ever sees an allocator without it.
     *
     * @param config must have an allocation range
     * @param self this peer
     * @param uid identifies this run of the agent
     * @param store holds the allocator's persistent state
     */
    public static IpamIntegration of(
            LaunchConfig config, PeerId self, PeerUid uid, AllocationStore store, Mesh mesh, RandomGenerator random) {
        LaunchConfig.Ipam options = config.ipam();
        Allocator allocator = Allocator.open(
                AllocatorConfig.of(
                        self, uid, options.range().orElseThrow(), options.defaultSubnet(), SeedMode.of(options.init())),
                random::nextDouble);
        AllocatorService host = AllocatorService.of(allocator, store, mesh::channel, InstantSource.system());
        var loaded = store.loaded();
        var first = new AllocatorEvent.Start(loaded.content().snapshot(), loaded.ringMayBeStale());
        host.start(first);
        options.fixedRange().ifPresent(range -> host.post(new AllocatorEvent.FixedRangeChanged(range, Map.of())));
        var created = new IpamIntegration(config, self.name(), host, first);
        mesh.addListener(created::onMesh);
        return created;
    }

    public AllocatorService host() {
        return host;
    }

    /** Gives the allocator the nicknames that the previous agent knew, and passes on those that it learns. */
    public void shareNickNames(KnownPeers known) {
        host.post(new AllocatorEvent.NickNamesRestored(known.nickNames()));
        host.listen(status -> known.onRing(status.entries()));
    }

    /**
     * Reports the peers and the addresses in use to the allocator. Call it before the mesh starts.
     *
     * @param targets how many peers the operator named
     * @param onBridge claimed, like the addresses of containers, before a caller can ask for one
     */
    public void begin(int targets, Collection<IpPrefix> onBridge, Collection<Attachment> containers) {
        host.post(new AllocatorEvent.PeersExpected(1 + targets));
        new UsedAddressReporter(config.datapath().bridge(), range().prefixLength())
                .claims(
                        onBridge,
                        containers.stream().map(this::withoutFixedAddresses).toList())
                .forEach(host::post);
        host.compareRing(self, targets > 0);
    }

    /** A pod's fixed address stays out of the ring, so that it can move while this node is unreachable. */
    private Attachment withoutFixedAddresses(Attachment container) {
        return container.pod().isPresent()
                ? container.restrictedTo(
                        container.mac(),
                        address -> config.ipam().inFixedRange(address).isEmpty())
                : container;
    }

    /** Starts removing bridge addresses that belong to another node, to a former allocation range or to Services. */
    public void watchBridge(
            KernelScheduler scheduler,
            HostGateway gateway,
            Attacher attacher,
            AttachedContainers attached,
            ServiceRangeReconciler services) {
        services.start(config.ipam().ipv6(), host, scheduler, gateway, attacher, attached);
        BridgeAddressConflictResolver.watch(host, scheduler, gateway, attacher);
        Path file = AgentFile.FORMER_RANGE.path(config.identity().dbPrefix());
        FormerRangeCleanup former = new FormerRangeCleanup(file, range(), attacher, gateway);
        first.saved().ifPresent(saved -> former.saved(saved.ring().universe()));
        scheduler.every(FORMER_RANGE_INTERVAL, "former range", former);
    }

    private Cidr range() {
        return config.ipam().range().orElseThrow();
    }

    /** Hands this node's addresses to another peer, and then runs the action, also after a failure. */
    public void handOver(Runnable then) {
        var _ = host.ask(AllocatorEvent.HandOver::new)
                .orTimeout(HAND_OVER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((reply, failure) -> then.run());
    }

    private void onMesh(MeshEvent event) {
        if (event instanceof MeshEvent.ViewChanged changed) {
            onView(changed.view());
        } else if (event instanceof MeshEvent.TargetsChanged changed) {
            onTargets(changed);
        }
    }

    private void onView(MeshView view) {
        Set<PeerName> peers = names(view);
        if (!peers.equals(reachable)) {
            reachable = peers;
            host.post(new AllocatorEvent.PeersReachable(peers));
        }
    }

    private void onTargets(MeshEvent.TargetsChanged event) {
        host.post(new AllocatorEvent.PeersExpected(1 + event.promising()));
        host.saveTargets(event.targets());
    }

    /** Tells the allocator which peers run Weave Net. Called periodically. */
    public void reportWeavePeers(MeshView view, EndpointClaims claims, Duration now) {
        Set<PeerName> peers = weaveDetector.update(names(view), claims.knownPeers(), now);
        if (!peers.equals(weavePeers)) {
            weavePeers = peers;
            host.post(new AllocatorEvent.WeaveNetPeers(peers));
        }
    }

    private static Set<PeerName> names(MeshView view) {
        return view.topology().peers().stream().map(PeerDescription::name).collect(Collectors.toUnmodifiableSet());
    }

    /** The address ranges that a peer owns in the ring. */
    public static List<Cidr> ownedRanges(AllocatorStatus status, PeerName self) {
        List<Span> spans = status.entries().stream()
                .filter(entry -> entry.peer().equals(self))
                .map(AllocatorStatus.Entry::span)
                .toList();
        return Spans.join(spans).stream().flatMap(span -> span.cidrs().stream()).toList();
    }

    /** Removes the fixed range from a peer's ranges, because its addresses can be on any node. */
    public static List<Cidr> withoutFixedRange(List<Cidr> owned, Optional<Cidr> fixed) {
        return fixed.map(range ->
                        Spans.subtract(owned.stream().map(Span::of).toList(), List.of(Span.of(range))).stream()
                                .flatMap(span -> span.cidrs().stream())
                                .toList())
                .orElse(owned);
    }
}
