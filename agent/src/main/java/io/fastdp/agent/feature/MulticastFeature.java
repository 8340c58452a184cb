package io.fastdp.agent.feature;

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
final class MulticastFeature implements Feature<MulticastStatus> {
    private static final Logger LOG = LoggerFactory.getLogger(MulticastFeature.class);

    @Override
    public Declaration<MulticastStatus> declaration() {
        return new Declaration<>("Multicast", MulticastStatus.class, List.of(LaunchFlag.MULTICAST_SNOOPING), "");
    }

    @Override
    public Instance<MulticastStatus> create(FeatureContext context) {
        return new Running(context);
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
        private final FeatureContext context;
        private volatile Optional<MulticastSnooping> snooping = Optional.empty();

        private Running(FeatureContext context) {
            this.context = context;
        }

        @Override
        public void start(FeatureContext.Node node) {
            if (context.isOn(LaunchFlag.MULTICAST_SNOOPING)) {
                var created = context.parts().add(new MulticastSnooping(context.kernel(), context.problems()));
                snooping = Optional.of(created);
                PeerUid self = node.mesh().view().topology().self().summary().uid();
                created.start(context.config().datapath().bridge(), node.mesh(), self, node.state(), node.sleeve());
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
