package io.fastdp.agent;

import io.fastdp.base.concurrent.Closer;
import io.fastdp.controller.addressing.ProbeAddress;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.kernel.KernelProgrammer;
import io.fastdp.direct.DirectRouting;
import io.fastdp.direct.DirectRoutingHost;
import io.fastdp.direct.DirectRoutingStatus;
import io.fastdp.direct.path.OwnedRange;
import io.fastdp.direct.path.TunnelReason;
import io.fastdp.firewall.ExternalPolicyMode;
import io.fastdp.firewall.HostRulesReconciler;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.service.AddressControl;
import io.fastdp.mesh.Mesh;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.IpPrefix;
import java.net.Inet4Address;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Connects {@link DirectRouting} to the rest of the agent. With {@code --direct-routing} it starts direct routing.
 * Without the flag it retires what an earlier agent has left, and then releases the probe address. Thread-safe.
 */
final class DirectRoutingAssembly implements DirectRoutingHost {
    private final LaunchConfig config;
    private final BridgeType bridge;
    private final Supplier<ForwardingState> state;
    private final Optional<AddressControl> allocator;
    private final Optional<ProbeAddress> probeAddress;
    private final KernelProgrammer programmer;
    private volatile Optional<DirectRouting> running = Optional.empty();
    private volatile List<Attachment> containers = List.of();
    private volatile Ring ring = new Ring(List.of(), List.of());
    private volatile Optional<HostRulesReconciler> firewall = Optional.empty();
    private volatile boolean mayAllocate;
    private volatile boolean mayArrive;

    /** The allocator's ring, and its translation. */
    private record Ring(List<AllocatorStatus.Entry> entries, List<OwnedRange> ranges) {}

    /** @param programmer maintains the bridge's neighbour entries */
    DirectRoutingAssembly(
            LaunchConfig config,
            BridgeType bridge,
            Supplier<ForwardingState> state,
            Optional<AddressControl> allocator,
            Supplier<? extends Collection<IpPrefix>> serviceRanges,
            KernelProgrammer programmer,
            Supplier<Duration> clock) {
        this.programmer = programmer;
        this.config = config;
        this.bridge = bridge;
        this.state = state;
        this.allocator = allocator;
        this.probeAddress = allocator.map(it -> new ProbeAddress(it, serviceRanges, clock));
    }

    /**
     * Starts or retires direct routing. Call this before the mesh starts, and before the firewall and the bridge's neighbours
     * are first reconciled, so that a restart does not remove their entries for direct packets.
     */
    void start(NetlinkKernel kernel, Mesh mesh, Closer parts) {
        if (config.datapath().directRouting()) {
            running = Optional.of(parts.add(DirectRouting.start(config, kernel, mesh, this)));
        } else {
            DirectRouting.retire(kernel, this).ifPresentOrElse(parts::add, () -> receiving(false));
        }
    }

    /** Call this when the allocator knows the addresses that are already in use, so that the probes get none of them. */
    void allowAllocation() {
        mayAllocate = true;
        var unused = probeAddress(); // Sends the request now, so that the network policies soon know the address.
    }

    /** Sets the firewall that reads {@link #receivingRanges}. */
    void useFirewall(HostRulesReconciler rules) {
        firewall = Optional.of(rules);
    }

    /** The container ranges within which the firewall must forward packets to the bridge. */
    List<IpPrefix> receivingRanges() {
        return config.ipam().range().filter(range -> mayArrive).stream()
                .flatMap(range -> Stream.concat(
                        Stream.of(range.prefix()), config.ipam().ipv6().map(ipv6 -> ipv6.derive(range)).stream()))
                .map(IpPrefix::subnet)
                .toList();
    }

    /** Takes the list of the attached containers. One thread at a time may call this. */
    void onContainers(Collection<Attachment> all) {
        if (config.datapath().directRouting() && !Set.copyOf(all).equals(Set.copyOf(containers))) {
            containers = List.copyOf(all);
        }
    }

    /** Returns empty without the flag. */
    Optional<DirectRoutingStatus> status() {
        return running.map(DirectRouting::status);
    }

    @Override
    public ForwardingState state() {
        return state.get();
    }

    @Override
    public List<Attachment> containers() {
        return containers;
    }

    @Override
    public List<OwnedRange> ring() {
        List<AllocatorStatus.Entry> entries =
                allocator.map(it -> it.status().entries()).orElse(List.of());
        Ring known = ring;
        if (entries.equals(known.entries())) {
            return known.ranges();
        }
        // An entry's version changes with each allocation, while its range rarely does.
        List<OwnedRange> ranges = entries.stream()
                .filter(entry -> entry.size() > 0)
                .map(DirectRoutingAssembly::range)
                .toList();
        Ring next = new Ring(entries, ranges.equals(known.ranges()) ? known.ranges() : ranges);
        ring = next;
        return next.ranges();
    }

    private static OwnedRange range(AllocatorStatus.Entry entry) {
        Span span = entry.span();
        return new OwnedRange(span.start(), span.end() - 1, entry.peer());
    }

    @Override
    public Optional<Inet4Address> probeAddress() {
        return mayAllocate && config.datapath().directRouting() && obstacle().isEmpty()
                ? probeAddress.flatMap(ProbeAddress::poll)
                : Optional.empty();
    }

    @Override
    public Optional<TunnelReason> obstacle() {
        if (bridge == BridgeType.FASTDP) {
            return Optional.of(TunnelReason.NO_LINUX_BRIDGE);
        }
        if (allocator.isEmpty()) {
            return Optional.of(TunnelReason.NO_ADDRESS_RANGE);
        }
        return firewall.map(HostRulesReconciler::hasPolicyController)
                        .orElse(config.datapath().hooks() == ExternalPolicyMode.ON)
                ? Optional.of(TunnelReason.WEAVE_NPC)
                : Optional.empty();
    }

    @Override
    public boolean takeNeighbourDeleted() {
        return programmer.notifications().takeNeighbourDeleted();
    }

    @Override
    public synchronized void receiving(boolean now) {
        if (now != mayArrive) {
            mayArrive = now;
            programmer.keepLocalNeighbours(now);
            firewall.ifPresent(HostRulesReconciler::changed);
        }
        if (!now && !config.datapath().directRouting()) {
            probeAddress.ifPresent(ProbeAddress::release);
        }
    }
}
