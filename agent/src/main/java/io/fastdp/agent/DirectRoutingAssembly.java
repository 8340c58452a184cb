package io.fastdp.agent;

import io.fastdp.base.concurrent.Closer;
import io.fastdp.controller.addressing.ProbeAddress;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.direct.DirectRouting;
import io.fastdp.direct.DirectRoutingHost;
import io.fastdp.direct.DirectRoutingStatus;
import io.fastdp.direct.path.TunnelReason;
import io.fastdp.ebpf.CacheTraffic;
import io.fastdp.ebpf.CacheTraffic.Way;
import io.fastdp.firewall.ExternalPolicyMode;
import io.fastdp.firewall.HostRulesReconciler;
import io.fastdp.ipam.service.AddressControl;
import io.fastdp.mesh.Mesh;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.PacketCount;
import io.fastdp.netlink.route.IpPrefix;
import java.net.Inet4Address;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Supplier;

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
    private final CacheAssembly cache;
    private volatile Optional<DirectRouting> running = Optional.empty();
    private volatile Optional<HostRulesReconciler> firewall = Optional.empty();
    private volatile boolean mayAllocate;

    DirectRoutingAssembly(
            LaunchConfig config,
            BridgeType bridge,
            Supplier<ForwardingState> state,
            Optional<AddressControl> allocator,
            Supplier<? extends Collection<IpPrefix>> serviceRanges,
            Supplier<Duration> clock,
            CacheAssembly cache) {
        this.cache = cache;
        this.config = config;
        this.bridge = bridge;
        this.state = state;
        this.allocator = allocator;
        this.probeAddress = allocator.map(it -> new ProbeAddress(it, serviceRanges, clock));
    }

    /** Starts or retires direct routing. Call this before the mesh starts. */
    void start(NetlinkKernel kernel, Mesh mesh, Closer parts) {
        if (config.datapath().directRouting()) {
            running = Optional.of(parts.add(DirectRouting.start(config, kernel, mesh, this)));
        } else {
            DirectRouting.retire(kernel, () -> probeAddress.ifPresent(ProbeAddress::release))
                    .ifPresent(parts::add);
        }
    }

    /** Call this when the allocator knows the addresses that are already in use, so that the probes get none of them. */
    void allowAllocation() {
        mayAllocate = true;
    }

    /** Sets the firewall, which knows whether Weave Net's policy controller runs. */
    void useFirewall(HostRulesReconciler rules) {
        firewall = Optional.of(rules);
    }

    /** Returns empty without the flag. */
    Optional<DirectRoutingStatus> status() {
        CacheTraffic cached = cache.traffic();
        return running.map(it -> it.status().plus(cached.of(Way.TO_DIRECT), cached.of(Way.FROM_DIRECT)));
    }

    @Override
    public void clearCache() {
        cache.clear();
    }

    @Override
    public PacketCount sentByCache(MacAddress peer, boolean ipv6) {
        return cache.traffic().on(new CacheTraffic.DirectPath(peer, ipv6));
    }

    @Override
    public ForwardingState state() {
        return state.get();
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
}
