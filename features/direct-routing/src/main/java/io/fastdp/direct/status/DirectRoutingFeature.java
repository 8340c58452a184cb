package io.fastdp.direct.status;

import io.fastdp.controller.addressing.ProbeAddress;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.Sections;
import io.fastdp.direct.DirectRouting;
import io.fastdp.direct.DirectRoutingHost;
import io.fastdp.direct.DirectRoutingStatus;
import io.fastdp.direct.Retirement;
import io.fastdp.direct.kernel.DirectKernel;
import io.fastdp.direct.path.TunnelReason;
import io.fastdp.feature.Feature;
import io.fastdp.feature.FeatureContext;
import io.fastdp.feature.FeatureDiagnostics;
import io.fastdp.feature.Node;
import io.fastdp.feature.PacketCache;
import io.fastdp.feature.flag.FeatureFlag;
import io.fastdp.feature.flag.Flag;
import io.fastdp.feature.flag.FlagReader;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.PacketCount;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.net.Inet4Address;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Connects {@link DirectRouting} to the agent. Without its flag, it retires what an earlier agent has left. */
public final class DirectRoutingFeature implements Feature<DirectRoutingFeature.Settings, DirectRoutingStatus> {
    private static final Flag FLAG =
            FeatureFlag.off("DIRECT_ROUTING", FeatureFlag.Scope.INHERITED, LaunchFlag.MTU, """
            Route the containers' packets without a tunnel to nodes on the same Ethernet segment, for as long as probes
            prove that the path works. Both nodes need this flag.""");

    public record Settings(boolean isOn) {}

    @Override
    public Declaration<Settings, DirectRoutingStatus> declaration() {
        return new Declaration<>(
                "DirectRouting",
                Settings.class,
                DirectRoutingStatus.class,
                List.of(FLAG),
                "the host does not route its packets");
    }

    @Override
    public Settings settings(FlagReader flags) {
        return new Settings(flags.on(FLAG));
    }

    @Override
    public Startup<DirectRoutingStatus> startup(Settings settings, FeatureContext context) {
        return new Starting(settings, context);
    }

    @Override
    public Sections report(DirectRoutingStatus status, RouterReport router) {
        return DirectRoutingReport.SECTION.with(DirectRoutingFormatter.report(status));
    }

    @Override
    public Map<String, Object> webPage(DirectRoutingStatus status, RouterReport router) {
        return Map.of("directRouting", DirectRoutingFormatter.summary(status));
    }

    @Override
    public Map<String, Long> plottedOctets(DirectRoutingStatus status) {
        return Map.of(
                "directReceived",
                status.received().bytes(),
                "directSent",
                status.sent().bytes());
    }

    @Override
    public Function<ConnectionReport, ConnectionNote> connectionNotes(DirectRoutingStatus status, boolean isIpv6Only) {
        return new ConnectionRouting(status, isIpv6Only);
    }

    @Override
    public FeatureDiagnostics<DirectRoutingStatus> diagnostics() {
        return new DirectRoutingDiagnostics();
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
        DirectKernel.remove(kernel); // Its tables record the settings to restore.
        return List.of();
    }

    private record Host(Node node, Optional<ProbeAddress> probes) implements DirectRoutingHost {
        @Override
        public void clearCache() {
            node.cache().clear();
        }

        @Override
        public PacketCount sentByCache(MacAddress peer, boolean ipv6) {
            return node.cache().sentDirectly(peer, ipv6);
        }

        @Override
        public ForwardingState state() {
            return node.network().state();
        }

        @Override
        public Optional<Inet4Address> probeAddress() {
            return obstacle().isEmpty() ? probes.flatMap(ProbeAddress::poll) : Optional.empty();
        }

        @Override
        public Optional<TunnelReason> obstacle() {
            if (node.host().bridge().type() == BridgeType.FASTDP) {
                return Optional.of(TunnelReason.NO_LINUX_BRIDGE);
            }
            if (probes.isEmpty()) {
                return Optional.of(TunnelReason.NO_ADDRESS_RANGE);
            }
            return node.host().hasPolicyController() ? Optional.of(TunnelReason.WEAVE_NPC) : Optional.empty();
        }
    }

    private record Starting(Settings settings, FeatureContext context) implements Startup<DirectRoutingStatus> {
        @Override
        public void prepare(Node node) {
            if (!settings.isOn()) {
                Runnable release = () -> probeAddress(node).ifPresent(ProbeAddress::release);
                Retirement.start(context.kernel(), context.problems(), release).ifPresent(context.parts()::add);
            }
        }

        @Override
        public Optional<Instance<DirectRoutingStatus>> start(Node node) {
            if (!settings.isOn()) {
                return Optional.empty();
            }
            Host host = new Host(node, probeAddress(node));
            DirectRouting routing = context.parts()
                    .add(DirectRouting.start(
                            context.config(), context.kernel(), node.network().mesh(), host, context.problems()));
            PacketCache cache = node.cache();
            return Optional.of(
                    () -> Optional.of(routing.status().plus(cache.sentDirectly(), cache.receivedDirectly())));
        }

        private Optional<ProbeAddress> probeAddress(Node node) {
            return node.allocator().map(it -> new ProbeAddress(it, node.services()::ranges, context.clock()));
        }
    }
}
