package io.fastdp.agent.feature;

import io.fastdp.agent.components.AgentCore;
import io.fastdp.agent.flag.FlagReader;
import io.fastdp.agent.flag.LaunchFlag;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.multicast.MulticastSnooping;
import io.fastdp.multicast.MulticastStatus;
import io.fastdp.netlink.NetlinkException;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects {@link MulticastSnooping} to the agent. */
final class MulticastFeature implements Feature<MulticastFeature.Settings, MulticastStatus> {
    private static final Logger LOG = LoggerFactory.getLogger(MulticastFeature.class);

    record Settings(boolean isOn) {}

    @Override
    public Declaration<Settings, MulticastStatus> declaration() {
        return new Declaration<>(
                "Multicast", Settings.class, MulticastStatus.class, List.of(LaunchFlag.MULTICAST_SNOOPING), "");
    }

    @Override
    public Settings settings(FlagReader flags) {
        return new Settings(flags.on(LaunchFlag.MULTICAST_SNOOPING));
    }

    @Override
    public Instance<MulticastStatus> create(Settings settings, FeatureContext context) {
        return new Running(settings, context);
    }

    @Override
    public String summary(MulticastStatus status, RouterReport router) {
        return MulticastFormatter.summary(status);
    }

    @Override
    public List<MetricSnapshot> metrics(MulticastStatus status) {
        return MulticastMetrics.of(status);
    }

    private static final class Running implements Instance<MulticastStatus> {
        private final Settings settings;
        private final FeatureContext context;
        private volatile Optional<MulticastSnooping> snooping = Optional.empty();

        private Running(Settings settings, FeatureContext context) {
            this.settings = settings;
            this.context = context;
        }

        @Override
        public void start(AgentCore node) {
            if (settings.isOn()) {
                var created = context.parts().add(new MulticastSnooping(context.kernel(), context.problems()));
                snooping = Optional.of(created);
                PeerUid self = node.mesh().view().topology().self().summary().uid();
                created.start(
                        context.config().datapath().bridge(),
                        node.mesh(),
                        self,
                        node.forwarding().loop()::state,
                        node.forwarding().sleeve());
                return;
            }
            try {
                AgentTable.MULTICAST.remove(context.kernel());
            } catch (NetlinkException e) {
                LOG.debug("Unable to look for an earlier agent's multicast filter, which ends with its lease", e);
            }
        }

        @Override
        public void onRoutesChanged() {
            snooping.ifPresent(MulticastSnooping::replan);
        }

        @Override
        public Optional<MulticastStatus> snapshot() {
            return snooping.map(MulticastSnooping::status);
        }
    }
}
