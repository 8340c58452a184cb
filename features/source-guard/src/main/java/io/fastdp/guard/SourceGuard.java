package io.fastdp.guard;

import com.google.common.collect.Sets;
import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.DeferredWriter;
import io.fastdp.base.file.StateFile;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.controller.attach.AddressOwnership;
import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.GuestPort;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.state.BootId;
import io.fastdp.feature.Feature;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.guard.GuardStatus.State;
import io.fastdp.guard.gossip.OwnerGossip;
import io.fastdp.guard.owner.Address;
import io.fastdp.guard.owner.Owners;
import io.fastdp.guard.owner.RankedAddresses;
import io.fastdp.guard.owner.Reservation;
import io.fastdp.guard.table.PortAddress;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.QdiscEvents;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.Closeable;
import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces that an allocated IP address, and the MAC address of its interface, belong to one container or bridge. It
 * records each attachment, exchanges these records with the other nodes, and keeps other containers' claims out of the
 * bridge and out of the agent's announcements.
 *
 * <p>A guard that is off still records and announces, so that it knows the owners when it is turned on, and so that other
 * nodes can check their own containers.
 *
 * <p>Thread-safe; methods block on the kernel. {@link AttachedContainers} calls it under its own lock, so the guard never
 * calls that class while it holds its lock.
 */
public final class SourceGuard implements AddressOwnership, Closeable {

    static final Duration AUDIT_INTERVAL = Duration.ofSeconds(4);

    /** The next agent can recover only the first address of an attachment that was not saved. */
    private static final Duration SAVE_DELAY = Duration.ofMillis(100);

    private static final Logger LOG = LoggerFactory.getLogger(SourceGuard.class);

    private final PeerName self;
    private final NetlinkKernel kernel;
    private final State configured;
    private final Optional<Ipv6Range> ipv6;
    private final String bootId = BootId.read();
    private final DeferredWriter store;
    private final Owners owners;
    private final PortInventory inventory;
    private final IngressPorts ingressPorts;
    private final OwnerGossip gossip;
    private final RemoteOwners remote = new RemoteOwners();
    private final Optional<KernelEnforcer> enforcer;
    private final ClaimReporter reporter;
    private final AtomicBoolean refreshQueued = new AtomicBoolean();
    private volatile Feature.@Nullable Adoption agent;
    private @Nullable GossipChannel channel;

    /** The containers as they were last found, and their addresses that were withheld from the agent then. */
    private List<Attachment> containers = List.of();

    private Set<PortAddress> withheld = Set.of();

    /**
     * Loads the saved owners. The kernel's table stays as it is until {@link #start}.
     *
     * @param runtimeNames asks the container runtime for a container's name; may block
     */
    public SourceGuard(
            LaunchConfig config,
            boolean isOn,
            PeerName self,
            NetlinkKernel kernel,
            BridgeState bridge,
            OpenProblems problems,
            Function<Attachment, Optional<String>> runtimeNames)
            throws NetlinkException {
        Optional<LinkIndex> linuxBridge =
                bridge.type() == BridgeType.FASTDP ? Optional.empty() : Optional.of(bridge.bridge());
        State whenOn = linuxBridge.isPresent() ? State.ON : State.NO_BRIDGE;
        this.self = self;
        this.kernel = kernel;
        this.ipv6 = config.ipam().ipv6();
        this.configured = isOn ? whenOn : State.OFF;
        StateFile file = new StateFile(AgentFile.OWNERS.path(config.identity().dbPrefix()));
        this.store = new DeferredWriter(
                file,
                "fastdp-owners",
                problems,
                "after a restart, the source guard would not know all addresses",
                () -> snapshot().encode());
        SavedOwners saved = SavedOwners.load(file);
        this.owners = new Owners(saved.bootId().equals(bootId) ? saved.ports() : List.of());
        this.gossip = new OwnerGossip(self, saved.gossip(), InstantSource.system(), this::queueRefresh);
        problems.watch(gossip.overflow());
        this.enforcer = configured == State.ON ? Optional.of(new KernelEnforcer(kernel, problems)) : Optional.empty();
        this.reporter = new ClaimReporter(problems, runtimeNames);
        this.inventory =
                new PortInventory(RouteNetlink.openForAudits(kernel), linuxBridge, owners, InstantSource.system());
        this.ingressPorts = new IngressPorts(inventory.route(), QdiscEvents.open(kernel));
    }

    /** Puts the guard in force. Call this before the mesh starts, and before the agent reads the bridge's forwarding entries. */
    public void start(Feature.Adoption parts) throws NetlinkException {
        if (enforcer.isEmpty()) {
            AgentTable.SOURCES.remove(kernel);
        }
        parts.gateway().followAddresses(this::onBridgeAddresses);
        synchronized (this) {
            reload();
            readRemote(parts.state().get());
            channel = parts.mesh().channel(OwnerGossip.CHANNEL, gossip);
            screen(parts.found());
            evictForeignMacs(Set.of());
        }
        agent = parts;
    }

    /** Schedules the periodic work. Call this after {@link #start}, once the containers are adopted. */
    public void startAudit() {
        Feature.Adoption parts = Objects.requireNonNull(agent);
        parts.scheduler().every(AUDIT_INTERVAL, "source guard audit", () -> audit(parts));
    }

    public GuardStatus status() {
        return enforcer.map(KernelEnforcer::status).orElseGet(() -> new GuardStatus(configured, Map.of()));
    }

    @Override
    public synchronized void grant(Link port, Optional<MacAddress> mac, Set<InetAddress> added, Set<InetAddress> kept) {
        inventory.put(port);
        List<Address> addresses = new ArrayList<>();
        mac.map(Address::of).ifPresent(addresses::add);
        added.forEach(each -> addresses.add(Address.of(each)));
        kept.stream()
                .map(Address::of)
                .filter(each -> !owners.wasAllocated(port.index(), each))
                .forEach(addresses::add);
        inventory.allocate(port, addresses);
        apply();
    }

    @Override
    public synchronized void share(Link port, GuestPort guest) {
        inventory.put(port);
        inventory.share(port.index(), port.name(), guest);
        apply();
    }

    @Override
    public synchronized void revoke(LinkIndex port, Predicate<InetAddress> which) {
        owners.release(port, address -> !address.isMac() && which.test(address.toIp()));
        apply();
    }

    @Override
    public synchronized void reserve(Cidr range, Map<LinkIndex, List<Cidr>> exceptions) {
        Reservation next = Reservation.of(range, exceptions, ipv6);
        if (enforcer.isPresent() && !next.equals(owners.reservation())) {
            owners.setReservation(next);
            queueRefresh();
        }
    }

    @Override
    public synchronized boolean mayUse(LinkIndex port, MacAddress mac) {
        return enforcer.isEmpty() || owners.mayUse(port, Address.of(mac));
    }

    @Override
    public synchronized Set<InetAddress> allocatedTo(Attachment container) {
        return enforcer.isEmpty()
                ? AddressOwnership.super.allocatedTo(container)
                : owners.ownedBy(container.hostIndex()).allocated().addresses().stream()
                        .filter(each -> !each.isMac())
                        .map(Address::toIp)
                        .collect(Collectors.toSet());
    }

    @Override
    public synchronized List<Attachment> screen(List<Attachment> found) {
        containers = found;
        try {
            inventory.update(found);
        } catch (NetlinkException e) {
            LOG.debug("Unable to read the containers' ports; retrying after the next scan: {}", e.getMessage());
        }
        apply();
        withheld = foreignAddresses();
        return withheld.isEmpty()
                ? found
                : found.stream().map(this::withoutForeign).toList();
    }

    private Attachment withoutForeign(Attachment container) {
        LinkIndex port = container.hostIndex();
        MacAddress mac = mayUse(port, container.mac()) ? container.mac() : MacAddress.ZERO;
        return container.restrictedTo(mac, address -> owners.mayUse(port, Address.of(address)));
    }

    /** The addresses that containers have on their interfaces but may not use. */
    private Set<PortAddress> foreignAddresses() {
        Set<PortAddress> foreign = new HashSet<>();
        if (enforcer.isPresent()) {
            inventory
                    .irregular(containers)
                    .forEach(each -> PortInventory.addressesOf(each)
                            .forEach(address -> foreign.add(new PortAddress(each.hostIndex(), address))));
            foreign.removeIf(each -> owners.mayUse(each.port(), each.address()));
        }
        return foreign;
    }

    private synchronized void onBridgeAddresses(List<IpPrefix> addresses) {
        owners.setBridge(Stream.concat(
                        Stream.of(Address.of(MacAddress.of(self.value()))),
                        addresses.stream().map(each -> Address.of(each.address())))
                .toList());
        apply();
    }

    private void queueRefresh() {
        Feature.Adoption parts = agent;
        if (parts != null && refreshQueued.compareAndSet(false, true)) {
            parts.scheduler().run("source guard", () -> {
                refreshQueued.set(false);
                refresh(parts);
                // Both the size of the file and the rate of changes grow with the number of nodes.
                store.saveWithin(SAVE_DELAY.multipliedBy(
                        parts.state().get().routingTable().peers().size()));
            });
        }
    }

    /** Applies the other nodes' addresses, and has the containers screened again if that concerns one of them. */
    private void refresh(Feature.Adoption parts) throws NetlinkException {
        ForwardingState state = parts.state().get();
        boolean concerned;
        synchronized (this) {
            readRemote(state);
            inventory.followOwners(containers);
            apply();
            concerned = !foreignAddresses().equals(withheld);
        }
        if (concerned) {
            parts.attached().republish();
        }
        evictForeignMacs(state.endpoints().local().keySet());
    }

    private synchronized void reload() throws NetlinkException {
        inventory.reload();
        if (enforcer.isPresent()) {
            inventory.restrictLearning();
            ingressPorts.update(containers);
        }
    }

    private void readRemote(ForwardingState state) {
        if (!remote.takeChanged(gossip.generation(), state.endpoints().claims(), state.routingTable())) {
            return;
        }
        Set<PeerName> reachable = Sets.difference(state.routingTable().peers().keySet(), Set.of(self));
        owners.setRemote(remote.of(gossip.others(), state.endpoints().claims(), reachable));
    }

    private synchronized void evictForeignMacs(Set<MacAddress> onBridge) throws NetlinkException {
        if (enforcer.isPresent()) {
            List<MacAddress> suspects = Stream.concat(
                            withheld.stream().map(PortAddress::address).filter(Address::isMac),
                            onBridge.stream().map(Address::of).filter(owners::isOwnedElsewhere))
                    .map(Address::toMac)
                    .distinct()
                    .toList();
            for (MacAddress mac : suspects) {
                inventory.evict(mac);
            }
        }
    }

    private void audit(Feature.Adoption parts) throws NetlinkException {
        reload();
        refresh(parts);
        synchronized (this) {
            Set<LinkIndex> ports = owners.ports();
            List<PortAddress> claims = new ArrayList<>(withheld);
            if (enforcer.isPresent()) {
                claims.addAll(enforcer.get().audit());
            }
            claims.removeIf(each -> !ports.contains(each.port())
                    || owners.permitted(each.port()).contains(each.address()));
            reporter.report(claims, containers);
        }
    }

    /** Brings the kernel, the other nodes and the file up to date. */
    private void apply() {
        GossipChannel peers = channel;
        if (peers == null) {
            return;
        }
        enforcer.ifPresent(it -> it.write(self, owners, ingressPorts.names()));
        gossip.announce(owners.local()).ifPresent(update -> {
            peers.broadcast(update);
            store.saveWithin(SAVE_DELAY);
        });
    }

    private SavedOwners snapshot() {
        List<byte[]> announcements = gossip.complete().map(GossipData::encode).orElse(List.of());
        synchronized (this) {
            return new SavedOwners(bootId, owners.allocations(), announcements);
        }
    }

    /** Releases this node's addresses, because it leaves the network permanently. */
    public synchronized void leave() {
        if (channel != null) {
            gossip.announce(RankedAddresses.EMPTY).ifPresent(channel::broadcast);
        }
        channel = null;
    }

    /** Saves the owners. The kernel's table stays in force. */
    @Override
    public void close() {
        store.close();
        synchronized (this) {
            channel = null;
            enforcer.ifPresent(KernelEnforcer::close);
            ingressPorts.close();
            inventory.route().close();
        }
    }
}
