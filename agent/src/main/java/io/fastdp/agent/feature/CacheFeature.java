package io.fastdp.agent.feature;

import io.fastdp.agent.components.AgentCore;
import io.fastdp.agent.flag.FlagReader;
import io.fastdp.agent.flag.LaunchFlag;
import io.fastdp.agent.status.Metrics;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.ebpf.CacheRemoval;
import io.fastdp.ebpf.CacheStatus;
import io.fastdp.ebpf.CacheTraffic;
import io.fastdp.ebpf.ConnectionCache;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.NetlinkKernel;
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
final class CacheFeature implements Feature<CacheFeature.Settings, CacheStatus> {
    private static final Logger LOG = LoggerFactory.getLogger(CacheFeature.class);

    record Settings(boolean isOn, boolean hasDirectRouting) {}

    @Override
    public Declaration<Settings, CacheStatus> declaration() {
        return new Declaration<>(
                "eBPF",
                Settings.class,
                CacheStatus.class,
                List.of(LaunchFlag.EBPF),
                "the host does not track its connections");
    }

    @Override
    public Settings settings(FlagReader flags) {
        return new Settings(flags.on(LaunchFlag.EBPF), flags.on(LaunchFlag.DIRECT_ROUTING));
    }

    @Override
    public Instance<CacheStatus> create(Settings settings, FeatureContext context) {
        return new Running(settings, context);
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
                Metrics.counter("fastdp_ebpf_packets", "Packets that the eBPF cache has forwarded.", packets),
                Metrics.counter("fastdp_ebpf_bytes", "Bytes that the eBPF cache has forwarded.", bytes));
    }

    @Override
    public List<String> remove(NetlinkKernel kernel) throws IOException {
        return CacheRemoval.detach(kernel);
    }

    private static final class Running implements Instance<CacheStatus> {
        private final Settings settings;
        private final FeatureContext context;
        private final ConnectionCache cache;
        private boolean wasUsed;

        private Running(Settings settings, FeatureContext context) {
            this.settings = settings;
            this.context = context;
            this.cache = context.cache();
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
        public void prepare(AgentCore node) {
            if (settings.isOn()) {
                cache.listed(node.attached().lastPublished());
                node.attached().follow(cache);
                node.programmer().onChange(cache::clear);
                context.parts().add(cache).start(Optional.of(network(context.config(), node)));
            } else if (wasUsed) {
                context.parts().add(cache).start(Optional.empty());
            }
        }

        private ConnectionCache.Network network(LaunchConfig config, AgentCore node) {
            boolean hasBridge = node.devices().bridge().type() != BridgeType.FASTDP;
            Optional<Cidr> directRange = config.ipam().range().filter(any -> settings.hasDirectRouting());
            return new ConnectionCache.Network(
                    Optional.of(config.datapath().bridge()).filter(name -> hasBridge),
                    config.mesh().vxlanPort(),
                    directRange.map(range -> range.network().prefix()),
                    () -> peers(node.forwarding().loop().state()));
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
        public Optional<CacheStatus> snapshot() {
            return Optional.of(cache.status()).filter(any -> settings.isOn());
        }
    }
}
