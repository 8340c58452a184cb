package io.fastdp.agent.feature;

import io.fastdp.agent.components.AgentCore;
import io.fastdp.agent.flag.FlagReader;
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
public final class DirectRoutingFeature implements Feature<DirectRoutingFeature.Settings, DirectRoutingStatus> {

    public record Settings(boolean isOn) {}

    @Override
    public Declaration<Settings, DirectRoutingStatus> declaration() {
        return new Declaration<>(
                "DirectRouting",
                Settings.class,
                DirectRoutingStatus.class,
                List.of(LaunchFlag.DIRECT_ROUTING),
                "the host does not route its packets");
    }

    @Override
    public Settings settings(FlagReader flags) {
        return new Settings(flags.on(LaunchFlag.DIRECT_ROUTING));
    }

    @Override
    public Instance<DirectRoutingStatus> create(Settings settings, FeatureContext context) {
        return new Running(settings, context);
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
        private final Settings settings;
        private final FeatureContext context;
        private volatile Optional<Supplier<DirectRoutingStatus>> status = Optional.empty();

        private Running(Settings settings, FeatureContext context) {
            this.settings = settings;
            this.context = context;
        }

        @Override
        public void prepare(AgentCore node) {
            if (!settings.isOn()) {
                Runnable release = () -> probeAddress(node).ifPresent(ProbeAddress::release);
                Retirement.start(context.kernel(), context.problems(), release).ifPresent(context.parts()::add);
            }
        }

        @Override
        public void start(AgentCore node) {
            if (settings.isOn()) {
                ConnectionCache cache = context.cache();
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

        private Optional<ProbeAddress> probeAddress(AgentCore node) {
            return node.forwarding()
                    .allocator()
                    .map(it -> new ProbeAddress(it, node.devices().services()::ranges, context.clock()));
        }

        @Override
        public Optional<DirectRoutingStatus> snapshot() {
            return status.map(Supplier::get);
        }
    }

    private record Host(LaunchConfig config, AgentCore node, Optional<ProbeAddress> probes, ConnectionCache cache)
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
            return node.forwarding().loop().state();
        }

        @Override
        public Optional<Inet4Address> probeAddress() {
            return obstacle().isEmpty() ? probes.flatMap(ProbeAddress::poll) : Optional.empty();
        }

        @Override
        public Optional<TunnelReason> obstacle() {
            if (node.devices().bridge().type() == BridgeType.FASTDP) {
                return Optional.of(TunnelReason.NO_LINUX_BRIDGE);
            }
            if (probes.isEmpty()) {
                return Optional.of(TunnelReason.NO_ADDRESS_RANGE);
            }
            return node.host()
                            .firewall()
                            .map(HostRulesReconciler::hasPolicyController)
                            .orElse(config.datapath().hooks() == ExternalPolicyMode.ON)
                    ? Optional.of(TunnelReason.WEAVE_NPC)
                    : Optional.empty();
        }
    }
}
