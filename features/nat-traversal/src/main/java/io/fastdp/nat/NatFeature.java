package io.fastdp.nat;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.config.TunnelRange;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.diagnostics.doctor.finding.DoctorNote;
import io.fastdp.diagnostics.doctor.reading.DoctorScan;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.NatReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.Sections;
import io.fastdp.feature.Feature;
import io.fastdp.feature.FeatureContext;
import io.fastdp.feature.FeatureDiagnostics;
import io.fastdp.feature.Metrics;
import io.fastdp.feature.Node;
import io.fastdp.feature.flag.FeatureFlag;
import io.fastdp.feature.flag.Flag;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.FlagReader;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.nat.kernel.TunnelLink;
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
public final class NatFeature implements Feature<TunnelRange, NatStatus> {
    private static final Flag FLAG =
            FeatureFlag.off("NAT_TRAVERSAL", FeatureFlag.Scope.INHERITED, LaunchFlag.NO_DISCOVERY, """
            Connect through WireGuard to nodes that would be relayed, or reached over sleeve because ESP does not pass.
            It needs a password, and uses the UDP port after that of VXLAN. Both nodes need this flag.""");
    private static final Flag RANGE = new FeatureFlag(
            "TUNNEL_RANGE",
            Flag.Kind.TEXT,
            "CIDR",
            "247.67.0.0/20",
            FeatureFlag.Scope.BINDING,
            LaunchFlag.NO_DISCOVERY,
            """
            The nodes' addresses inside the tunnels of `--nat-traversal`: an otherwise unused /20, the same on all
            nodes.""");

    private static final int TUNNEL_PREFIX_LENGTH = 20; // one address for each short id
    private static final Logger LOG = LoggerFactory.getLogger(NatFeature.class);

    @Override
    public Declaration<TunnelRange, NatStatus> declaration() {
        return new Declaration<>(
                "NATTraversal",
                TunnelRange.class,
                NatStatus.class,
                List.of(FLAG, RANGE),
                "it leaves the host's routing to the primary network");
    }

    @Override
    public TunnelRange settings(FlagReader flags) throws FlagException {
        return new TunnelRange(tunnelRange(flags));
    }

    private static Optional<IpPrefix> tunnelRange(FlagReader flags) throws FlagException {
        if (!flags.on(FLAG)) {
            return Optional.empty();
        }
        if (flags.nonBlank(LaunchFlag.HOST).isPresent()) {
            throw FlagException.fatal(
                    "--nat-traversal cannot be used with --host, because the agent must also listen inside the tunnels");
        }
        flags.bounded(LaunchFlag.PORT, 1, FlagReader.MAX_PORT - 1);
        Cidr range = flags.cidr(RANGE);
        IpPrefix prefix = range.prefix();
        InetAddress first = prefix.address();
        boolean isSpecial = first.isAnyLocalAddress()
                || first.isLoopbackAddress()
                || first.isMulticastAddress()
                || prefix.contains(InetAddresses.fromInteger(-1));
        if (!range.isNetwork() || prefix.length() != TUNNEL_PREFIX_LENGTH || isSpecial) {
            throw FlagException.fatal("--tunnel-range must be a unicast network of the size /20, such as "
                    + RANGE.defaultValue() + ", not " + range);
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
        if (flags.on(FLAG)) {
            throw FlagException.fatal("--nat-traversal needs a password: give every node the same --password-file");
        }
    }

    @Override
    public Startup<NatStatus> startup(TunnelRange settings, FeatureContext context) {
        return node -> start(settings, context, node);
    }

    @Override
    public Sections report(NatStatus status, RouterReport router) {
        return NatReport.SECTION.with(NatFormatter.report(status, router));
    }

    @Override
    public Map<String, Object> webPage(NatStatus status, RouterReport router) {
        return Map.of("natTraversal", NatFormatter.summary(status, router));
    }

    @Override
    public FeatureDiagnostics<NatStatus> diagnostics() {
        return new FeatureDiagnostics<>() {
            @Override
            public List<DoctorNote> notes(
                    AgentReport report, NodeReadings readings, DoctorScan scan, NetlinkKernel kernel) {
                return NatAdvice.notes(report).stream().map(DoctorNote::of).toList();
            }
        };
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
        return TunnelLink.remove(kernel);
    }

    private static Optional<Instance<NatStatus>> start(TunnelRange settings, FeatureContext context, Node node)
            throws NetlinkException {
        Node.Network network = node.network();
        if (settings.range().isPresent()) {
            var traversal = new NatTraversal(
                    context.config().mesh(), context.kernel(), network.mesh(), network::state, context.problems());
            return Optional.of(new Running(context.parts().add(traversal), network));
        }
        if (node.host().route().links().get(DeviceNames.WIREGUARD).isPresent()) {
            LOG.info("NAT traversal is off; removed {}", String.join(", ", TunnelLink.remove(context.kernel())));
        }
        return Optional.empty();
    }

    private record Running(NatTraversal traversal, Node.Network network) implements Instance<NatStatus> {
        @Override
        public void onMeshStarted() {
            Optional<String> lacking = network.whyNoVxlan().map(reason -> "it needs VXLAN in the kernel: " + reason);
            if (lacking.isEmpty() && !network.hasIpsec()) {
                lacking = Optional.of("it needs IPsec policies to refuse cleartext: modprobe xfrm_user");
            }
            traversal.start(lacking);
        }

        @Override
        public Optional<NatStatus> snapshot() {
            return Optional.of(traversal.status());
        }
    }
}
