package io.fastdp.agent.feature;

import com.google.common.net.InetAddresses;
import io.fastdp.agent.components.AgentCore;
import io.fastdp.agent.flag.FlagException;
import io.fastdp.agent.flag.FlagReader;
import io.fastdp.agent.flag.LaunchFlag;
import io.fastdp.agent.status.Metrics;
import io.fastdp.controller.config.MeshOptions;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.nat.NatStatus;
import io.fastdp.nat.NatTraversal;
import io.fastdp.nat.tunnel.Obstacle;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.IpPrefix;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects {@link NatTraversal} to the agent. */
public final class NatFeature implements Feature<NatFeature.Settings, NatStatus> {
    private static final int TUNNEL_PREFIX_LENGTH = 20; // one address for each short id
    private static final Logger LOG = LoggerFactory.getLogger(NatFeature.class);

    /** The range is empty if the feature is off. */
    public record Settings(Optional<IpPrefix> tunnelRange) {}

    @Override
    public Declaration<Settings, NatStatus> declaration() {
        return new Declaration<>(
                "NATTraversal",
                Settings.class,
                NatStatus.class,
                List.of(LaunchFlag.NAT_TRAVERSAL, LaunchFlag.TUNNEL_RANGE),
                "it leaves the host's routing to the primary network");
    }

    @Override
    public Settings settings(FlagReader flags) throws FlagException {
        return new Settings(tunnelRange(flags));
    }

    private static Optional<IpPrefix> tunnelRange(FlagReader flags) throws FlagException {
        if (!flags.on(LaunchFlag.NAT_TRAVERSAL)) {
            return Optional.empty();
        }
        if (flags.nonBlank(LaunchFlag.HOST).isPresent()) {
            throw FlagException.fatal(
                    "--nat-traversal cannot be used with --host, because the agent must also listen inside the tunnels");
        }
        flags.bounded(LaunchFlag.PORT, 1, FlagReader.MAX_PORT - 1);
        Cidr range = flags.cidr(LaunchFlag.TUNNEL_RANGE);
        IpPrefix prefix = range.prefix();
        InetAddress first = prefix.address();
        boolean isSpecial = first.isAnyLocalAddress()
                || first.isLoopbackAddress()
                || first.isMulticastAddress()
                || prefix.contains(InetAddresses.fromInteger(-1));
        if (!range.isNetwork() || prefix.length() != TUNNEL_PREFIX_LENGTH || isSpecial) {
            throw FlagException.fatal("--tunnel-range must be a unicast network of the size /20, such as "
                    + LaunchFlag.TUNNEL_RANGE.defaultValue() + ", not " + range);
        }
        if (flags.subnet(LaunchFlag.IPALLOC_RANGE).filter(range::overlaps).isPresent()) {
            throw FlagException.fatal("--tunnel-range " + range + " overlaps with --ipalloc-range: change one of them");
        }
        if (flags.trustedSubnets().stream().anyMatch(each -> each.contains(first) || prefix.contains(each.address()))) {
            throw FlagException.fatal("--tunnel-range " + range
                    + " overlaps with --trusted-subnets, so forged packets would be trusted: change one of them");
        }
        return Optional.of(prefix);
    }

    @Override
    public void checkWithoutPassword(FlagReader flags) throws FlagException {
        if (flags.on(LaunchFlag.NAT_TRAVERSAL)) {
            throw FlagException.fatal("--nat-traversal needs a password: give every node the same --password-file");
        }
    }

    @Override
    public Instance<NatStatus> create(Settings settings, FeatureContext context) {
        return new Running(settings, context);
    }

    @Override
    public String summary(NatStatus status, RouterReport router) {
        return NatFormatter.summary(status, router);
    }

    @Override
    public List<MetricSnapshot> metrics(NatStatus status) {
        Map<String, Long> waiting = new HashMap<>();
        List.of(Obstacle.values()).forEach(obstacle -> waiting.put(obstacle.code(), 0L));
        status.waiting().values().forEach(obstacle -> waiting.merge(obstacle.code(), 1L, Long::sum));
        return List.of(
                Metrics.gauge(
                        "fastdp_nat_traversal_active",
                        "Whether NAT traversal works on this node (1) or not (0).",
                        status.error().isEmpty() ? 1 : 0),
                Metrics.gauge(
                        "fastdp_nat_traversal_waiting",
                        "Nodes to which a WireGuard tunnel is wanted but missing, by reason.",
                        Metrics.by("reason", waiting)));
    }

    @Override
    public List<String> remove(NetlinkKernel kernel) throws IOException {
        return NatTraversal.remove(kernel);
    }

    private static final class Running implements Instance<NatStatus> {
        private final Settings settings;
        private final FeatureContext context;
        private volatile Optional<NatTraversal> traversal = Optional.empty();

        private Running(Settings settings, FeatureContext context) {
            this.settings = settings;
            this.context = context;
        }

        @Override
        public void start(AgentCore node) throws NetlinkException {
            if (settings.tunnelRange().isPresent()) {
                MeshOptions options = context.config().mesh();
                var created = new NatTraversal(
                        options,
                        context.kernel(),
                        node.mesh(),
                        node.forwarding().loop()::state,
                        context.problems());
                traversal = Optional.of(context.parts().add(created));
            } else if (node.devices()
                    .setup()
                    .route()
                    .links()
                    .get(DeviceNames.WIREGUARD)
                    .isPresent()) {
                LOG.info("NAT traversal is off; removed {}", String.join(", ", NatTraversal.remove(context.kernel())));
            }
        }

        @Override
        public void onMeshStarted(AgentCore node) {
            Optional<String> lacking = node.devices()
                    .dataPath()
                    .whyNoVxlan()
                    .map(reason -> "it needs VXLAN in the kernel: " + reason)
                    .or(() -> Optional.of("it needs IPsec policies to refuse cleartext: modprobe xfrm_user")
                            .filter(any -> !node.forwarding().hasIpsec()));
            traversal.ifPresent(it -> it.start(lacking));
        }

        @Override
        public Optional<NatStatus> snapshot() {
            return traversal.map(NatTraversal::status);
        }
    }
}
