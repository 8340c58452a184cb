package io.fastdp.agent.feature;

import io.fastdp.agent.flag.LaunchFlag;
import io.fastdp.agent.status.Metrics;
import io.fastdp.controller.config.MeshOptions;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.nat.NatStatus;
import io.fastdp.nat.NatTraversal;
import io.fastdp.nat.tunnel.Obstacle;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects {@link NatTraversal} to the agent. */
final class NatFeature implements Feature<NatStatus> {
    private static final Logger LOG = LoggerFactory.getLogger(NatFeature.class);

    @Override
    public Declaration<NatStatus> declaration() {
        return new Declaration<>(
                "NATTraversal",
                NatStatus.class,
                List.of(LaunchFlag.NAT_TRAVERSAL, LaunchFlag.TUNNEL_RANGE),
                "it leaves the host's routing to the primary network");
    }

    @Override
    public Instance<NatStatus> create(FeatureContext context) {
        return new Running(context);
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
        private final FeatureContext context;
        private volatile Optional<NatTraversal> traversal = Optional.empty();

        private Running(FeatureContext context) {
            this.context = context;
        }

        @Override
        public void start(FeatureContext.Node node) throws NetlinkException {
            if (context.isOn(LaunchFlag.NAT_TRAVERSAL)) {
                MeshOptions options = context.config().mesh();
                var created =
                        new NatTraversal(options, context.kernel(), node.mesh(), node.state(), context.problems());
                traversal = Optional.of(context.parts().add(created));
            } else if (node.route().links().get(DeviceNames.WIREGUARD).isPresent()) {
                LOG.info("NAT traversal is off; removed {}", String.join(", ", NatTraversal.remove(context.kernel())));
            }
        }

        @Override
        public void onMeshStarted(FeatureContext.Node node) {
            Optional<String> lacking = node.dataPath()
                    .whyNoVxlan()
                    .map(reason -> "it needs VXLAN in the kernel: " + reason)
                    .or(() -> Optional.of("it needs IPsec policies to refuse cleartext: modprobe xfrm_user")
                            .filter(any -> !node.hasIpsec()));
            traversal.ifPresent(it -> it.start(lacking));
        }

        @Override
        public Optional<NatStatus> snapshot() {
            return traversal.map(NatTraversal::status);
        }
    }
}
