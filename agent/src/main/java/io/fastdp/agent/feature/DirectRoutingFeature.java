package io.fastdp.agent.feature;

import io.fastdp.agent.flag.LaunchFlag;
import io.fastdp.controller.addressing.ProbeAddress;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.direct.DirectRouting;
import io.fastdp.direct.DirectRoutingHost;
import io.fastdp.direct.DirectRoutingStatus;
import io.fastdp.direct.Retirement;
import io.fastdp.direct.path.TunnelReason;
import io.fastdp.ebpf.CacheTraffic;
import io.fastdp.ebpf.CacheTraffic.Way;
import io.fastdp.ebpf.ConnectionCache;
import io.fastdp.firewall.ExternalPolicyMode;
import io.fastdp.firewall.HostRulesReconciler;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.PacketCount;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.net.Inet4Address;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Connects {@link DirectRouting} to the agent. Without its flag, it retires what an earlier agent has left. */
final class DirectRoutingFeature implements Feature<DirectRoutingStatus> {

    @Override
    public Declaration<DirectRoutingStatus> declaration() {
        return new Declaration<>(
                "DirectRouting",
                DirectRoutingStatus.class,
                List.of(LaunchFlag.DIRECT_ROUTING),
                "the host does not route its packets");
    }

    @Override
    public Instance<DirectRoutingStatus> create(FeatureContext context) {
        return new Running(context);
    }

    @Override
    public String summary(DirectRoutingStatus status, RouterReport router) {
        return DirectRoutingFormatter.summary(status);
    }

    @Override
    public List<MetricSnapshot> metrics(DirectRoutingStatus status) {
        return DirectRoutingMetrics.of(status);
    }

    @Override
    public List<String> remove(NetlinkKernel kernel) throws IOException {
        DirectRouting.remove(kernel); // Its tables record the settings to restore.
        return List.of();
    }

    private static final class Running implements Instance<DirectRoutingStatus> {
        private final FeatureContext context;
        private volatile Optional<Supplier<DirectRoutingStatus>> status = Optional.empty();

        private Running(FeatureContext context) {
            this.context = context;
        }

        @Override
        public void prepare(FeatureContext.Node node) {
            if (!context.isOn(LaunchFlag.DIRECT_ROUTING)) {
                Runnable release = () -> probeAddress(node).ifPresent(ProbeAddress::release);
                Retirement.start(context.kernel(), context.problems(), release).ifPresent(context.parts()::add);
            }
        }

        @Override
        public void start(FeatureContext.Node node) {
            if (context.isOn(LaunchFlag.DIRECT_ROUTING)) {
                ConnectionCache cache =
                        node.features().get(CacheFeature.Running.class).cache();
                Host host = new Host(context.config(), node, probeAddress(node), cache);
                DirectRouting routing =
                        DirectRouting.start(context.config(), context.kernel(), node.mesh(), host, context.problems());
                context.parts().add(routing);
                status = Optional.of(() -> {
                    CacheTraffic cached = cache.status().traffic();
                    return routing.status().plus(cached.of(Way.TO_DIRECT), cached.of(Way.FROM_DIRECT));
                });
            }
        }

        private Optional<ProbeAddress> probeAddress(FeatureContext.Node node) {
            return node.allocator().map(it -> new ProbeAddress(it, node.serviceRanges(), context.clock()));
        }

        @Override
        public Optional<DirectRoutingStatus> snapshot() {
            return status.map(Supplier::get);
        }
    }

    private record Host(
            LaunchConfig config, FeatureContext.Node node, Optional<ProbeAddress> probes, ConnectionCache cache)
            implements DirectRoutingHost {
        @Override
        public void clearCache() {
            cache.clear();
        }

        @Override
        public PacketCount sentByCache(MacAddress peer, boolean ipv6) {
            return cache.status().traffic().on(new CacheTraffic.DirectPath(peer, ipv6));
        }

        @Override
        public ForwardingState state() {
            return node.state().get();
        }

        @Override
        public Optional<Inet4Address> probeAddress() {
            return obstacle().isEmpty() ? probes.flatMap(ProbeAddress::poll) : Optional.empty();
        }

        @Override
        public Optional<TunnelReason> obstacle() {
            if (node.dataPath().devices().type() == BridgeType.FASTDP) {
                return Optional.of(TunnelReason.NO_LINUX_BRIDGE);
            }
            if (probes.isEmpty()) {
                return Optional.of(TunnelReason.NO_ADDRESS_RANGE);
            }
            return node.firewall()
                            .map(HostRulesReconciler::hasPolicyController)
                            .orElse(config.datapath().hooks() == ExternalPolicyMode.ON)
                    ? Optional.of(TunnelReason.WEAVE_NPC)
                    : Optional.empty();
        }
    }
}
