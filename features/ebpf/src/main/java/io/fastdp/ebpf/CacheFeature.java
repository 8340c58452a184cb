package io.fastdp.ebpf;

import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.diagnostics.doctor.finding.DoctorNote;
import io.fastdp.diagnostics.doctor.reading.DoctorScan;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.CacheReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.Sections;
import io.fastdp.feature.Feature;
import io.fastdp.feature.FeatureContext;
import io.fastdp.feature.FeatureDiagnostics;
import io.fastdp.feature.Metrics;
import io.fastdp.feature.Node;
import io.fastdp.feature.PacketCache;
import io.fastdp.feature.flag.FeatureFlag;
import io.fastdp.feature.flag.Flag;
import io.fastdp.feature.flag.FlagReader;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.PacketCount;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the {@link ConnectionCache} to the agent. */
public final class CacheFeature implements Feature<CacheFeature.Settings, CacheStatus> {
    private static final Flag FLAG = FeatureFlag.off("EBPF", FeatureFlag.Scope.INHERITED, LaunchFlag.MTU, """
            Let established connections skip the bridge and netfilter, with a cache in eBPF. It needs Linux 6.6. It
            changes two conntrack settings for the whole node, and hides most packets from the host's rules.""");

    private static final Logger LOG = LoggerFactory.getLogger(CacheFeature.class);

    public record Settings(boolean isOn, boolean hasDirectRouting) {}

    @Override
    public Declaration<Settings, CacheStatus> declaration() {
        return new Declaration<>(
                "eBPF", Settings.class, CacheStatus.class, List.of(FLAG), "the host does not track its connections");
    }

    @Override
    public Settings settings(FlagReader flags) {
        return new Settings(flags.on(FLAG), flags.isOn("direct-routing"));
    }

    @Override
    public Startup<CacheStatus> startup(Settings settings, FeatureContext context) {
        return new Starting(settings, context);
    }

    @Override
    public Sections report(CacheStatus status, RouterReport router) {
        return CacheReport.SECTION.with(new CacheReport(
                status.state().name().toLowerCase(Locale.ROOT), status.summary(), status.containers(), status.cards()));
    }

    @Override
    public FeatureDiagnostics<CacheStatus> diagnostics() {
        return new FeatureDiagnostics<>() {
            @Override
            public List<DoctorNote> notes(
                    AgentReport report, NodeReadings readings, DoctorScan scan, NetlinkKernel kernel) {
                return CacheAdvice.note(report, CacheAdvice.wouldHelp(readings)).stream()
                        .map(DoctorNote::of)
                        .toList();
            }
        };
    }

    @Override
    public String summary(CacheStatus status, RouterReport router) {
        return status.summary();
    }

    @Override
    public List<MetricSnapshot> metrics(CacheStatus status) {
        Map<Labels, Long> packets = new HashMap<>();
        Map<Labels, Long> bytes = new HashMap<>();
        for (CacheTraffic.Way way : CacheTraffic.Way.values()) {
            Labels path = Labels.of("path", way.name().toLowerCase(Locale.ROOT));
            packets.put(path, status.traffic().of(way).packets());
            bytes.put(path, status.traffic().of(way).bytes());
        }
        return List.of(
                Metrics.gauge(
                        "fastdp_ebpf_active",
                        "Whether the eBPF cache works on this node (1) or not (0).",
                        status.state() == CacheStatus.State.ON ? 1 : 0),
                Metrics.gauge(
                        "fastdp_ebpf_supported",
                        "Whether the kernel is recent enough for the eBPF cache (1) or not (0).",
                        status.state() == CacheStatus.State.NO_TCX ? 0 : 1),
                Metrics.counter("fastdp_ebpf_packets", "Packets that the eBPF cache has forwarded.", packets),
                Metrics.counter("fastdp_ebpf_bytes", "Bytes that the eBPF cache has forwarded.", bytes));
    }

    /** These packets pass no device whose counters the agent reads. */
    @Override
    public Map<String, Long> plottedOctets(CacheStatus status) {
        return Map.of(
                "sent", status.traffic().of(CacheTraffic.Way.TO_TUNNEL).bytes(),
                "received", status.traffic().of(CacheTraffic.Way.FROM_TUNNEL).bytes());
    }

    @Override
    public List<String> remove(NetlinkKernel kernel) throws IOException {
        return CacheRemoval.detach(kernel);
    }

    private static final class Starting implements Startup<CacheStatus>, PacketCache {
        private final Settings settings;
        private final FeatureContext context;
        private final ConnectionCache cache;
        private boolean wasUsed;

        private Starting(Settings settings, FeatureContext context) {
            this.settings = settings;
            this.context = context;
            this.cache = new ConnectionCache(context.kernel(), context.problems());
        }

        @Override
        public Optional<PacketCache> cache() {
            return Optional.of(this);
        }

        @Override
        public void stopPredecessor() {
            try {
                wasUsed = context.config().role() == NetworkRole.PRIMARY && CacheRemoval.turnOff(context.kernel());
            } catch (IOException e) {
                wasUsed = true;
                LOG.warn(
                        "Unable to turn an earlier agent's eBPF cache off; it ends with its lease: {}", e.getMessage());
            }
        }

        @Override
        public void prepare(Node node) {
            if (settings.isOn()) {
                cache.listed(node.host().attached().lastPublished());
                node.host().attached().follow(cache);
                node.programmer().onChange(cache::clear);
                context.parts().add(cache).start(Optional.of(network(context.config(), node)));
            } else if (wasUsed) {
                context.parts().add(cache).start(Optional.empty());
            }
        }

        private ConnectionCache.Network network(LaunchConfig config, Node node) {
            boolean hasBridge = node.host().bridge().type() != BridgeType.FASTDP;
            Optional<Cidr> directRange =
                    settings.hasDirectRouting() ? config.ipam().range() : Optional.empty();
            return new ConnectionCache.Network(
                    hasBridge ? Optional.of(config.datapath().bridge()) : Optional.empty(),
                    config.mesh().vxlanPort(),
                    directRange.map(range -> range.network().prefix()),
                    () -> peers(node.network().state()));
        }

        private static ConnectionCache.Peers peers(ForwardingState state) {
            var connections = state.links().connections().values();
            Set<InetAddress> cleartext = connections.stream()
                    .filter(connection -> !connection.isEncrypted())
                    .map(connection -> connection.link().remote())
                    .collect(Collectors.toSet());
            return new ConnectionCache.Peers(
                    cleartext, connections.stream().anyMatch(NeighbourConnection::isEncrypted));
        }

        @Override
        public Optional<Instance<CacheStatus>> start(Node node) {
            return settings.isOn() ? Optional.of(() -> Optional.of(cache.status())) : Optional.empty();
        }

        @Override
        public void clear() {
            cache.clear();
        }

        @Override
        public PacketCount sentDirectly() {
            return cache.status().traffic().of(CacheTraffic.Way.TO_DIRECT);
        }

        @Override
        public PacketCount sentDirectly(MacAddress peer, boolean ipv6) {
            return cache.status().traffic().on(new CacheTraffic.DirectPath(peer, ipv6));
        }

        @Override
        public PacketCount receivedDirectly() {
            return cache.status().traffic().of(CacheTraffic.Way.FROM_DIRECT);
        }
    }
}
