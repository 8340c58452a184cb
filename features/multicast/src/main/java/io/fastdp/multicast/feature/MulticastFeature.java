package io.fastdp.multicast.feature;

import io.fastdp.controller.attach.Attachment;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.Sections;
import io.fastdp.feature.Feature;
import io.fastdp.feature.FeatureCommands;
import io.fastdp.feature.FeatureContext;
import io.fastdp.feature.FeatureDiagnostics;
import io.fastdp.feature.Node;
import io.fastdp.feature.flag.FeatureFlag;
import io.fastdp.feature.flag.Flag;
import io.fastdp.feature.flag.FlagReader;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.ApiResponse;
import io.fastdp.feature.http.HttpPath;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.multicast.MulticastSnooping;
import io.fastdp.multicast.MulticastStatus;
import io.fastdp.multicast.status.MulticastFormatter;
import io.fastdp.multicast.status.MulticastHandler;
import io.fastdp.multicast.status.MulticastMetrics;
import io.fastdp.multicast.status.MulticastReport;
import io.fastdp.netlink.NetlinkException;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects {@link MulticastSnooping} to the agent. */
public final class MulticastFeature implements Feature<MulticastFeature.Settings, MulticastStatus> {
    private static final Flag FLAG =
            FeatureFlag.off("MULTICAST_SNOOPING", FeatureFlag.Scope.INHERITED, LaunchFlag.MTU, """
            Send a multicast group's frames only to nodes whose containers have joined the group. Nodes without this
            flag are sent all groups.""");

    private static final Logger LOG = LoggerFactory.getLogger(MulticastFeature.class);

    public record Settings(boolean isOn) {}

    @Override
    public Declaration<Settings, MulticastStatus> declaration() {
        return new Declaration<>("Multicast", Settings.class, MulticastStatus.class, List.of(FLAG), "");
    }

    @Override
    public Settings settings(FlagReader flags) {
        return new Settings(flags.on(FLAG));
    }

    @Override
    public Startup<MulticastStatus> startup(Settings settings, FeatureContext context) {
        return node -> settings.isOn() ? Optional.of(start(context, node)) : windDown(context);
    }

    @Override
    public Sections report(MulticastStatus status, RouterReport router) {
        return MulticastReport.SECTION.with(MulticastFormatter.report(status, router));
    }

    @Override
    public Map<String, Object> webPage(MulticastStatus status, RouterReport router) {
        return Map.of("multicast", MulticastFormatter.webPage(status, router));
    }

    @Override
    public Map<String, Long> plottedOctets(MulticastStatus status) {
        return Map.of(
                "multicastSent",
                status.copies().sentBytes(),
                "multicastSuppressed",
                status.copies().suppressedBytes());
    }

    @Override
    public List<HttpPath> paths() {
        return List.of(MulticastHandler.SERVED);
    }

    @Override
    public ApiResponse statusPage(
            MulticastStatus status, RouterReport router, List<Attachment> containers, ApiRequest request) {
        return MulticastHandler.answer(status, router, containers, request);
    }

    @Override
    public FeatureDiagnostics<MulticastStatus> diagnostics() {
        return new MulticastDiagnostics();
    }

    @Override
    public FeatureCommands commands() {
        return new MulticastCommands();
    }

    @Override
    public String summary(MulticastStatus status, RouterReport router) {
        return MulticastFormatter.summary(status);
    }

    @Override
    public List<MetricSnapshot> metrics(MulticastStatus status) {
        return MulticastMetrics.of(status);
    }

    private static Instance<MulticastStatus> start(FeatureContext context, Node node) {
        Node.Network network = node.network();
        var snooping = context.parts().add(new MulticastSnooping(context.kernel(), context.problems()));
        PeerUid self = network.mesh().view().topology().self().summary().uid();
        snooping.start(context.config().datapath().bridge(), network.mesh(), self, network::state, network.sleeve());
        return new Running(snooping);
    }

    private static Optional<Instance<MulticastStatus>> windDown(FeatureContext context) {
        try {
            AgentTable.MULTICAST.remove(context.kernel());
        } catch (NetlinkException e) {
            LOG.debug("Unable to look for an earlier agent's multicast filter, which ends with its lease", e);
        }
        return Optional.empty();
    }

    private record Running(MulticastSnooping snooping) implements Instance<MulticastStatus> {
        @Override
        public void onRoutesChanged() {
            snooping.replan();
        }

        @Override
        public Optional<MulticastStatus> snapshot() {
            return Optional.of(snooping.status());
        }
    }
}
