package io.fastdp.agent.feature;

import io.fastdp.agent.diagnostics.DockerRuntime;
import io.fastdp.agent.flag.LaunchFlag;
import io.fastdp.agent.status.Metrics;
import io.fastdp.controller.attach.AddressOwnership;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.config.DockerOptions;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.diagnostics.lookup.ContainerRuntime;
import io.fastdp.diagnostics.lookup.DockerContainers;
import io.fastdp.diagnostics.lookup.LocalInterface;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.guard.GuardStatus;
import io.fastdp.guard.SourceGuard;
import io.fastdp.guard.table.ClaimType;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.NetlinkException;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Connects the {@link SourceGuard} to the agent. A secondary network has none. */
public final class GuardFeature implements Feature<GuardStatus> {

    @Override
    public Declaration<GuardStatus> declaration() {
        return new Declaration<>("SourceGuard", GuardStatus.class, List.of(LaunchFlag.SOURCE_GUARD), "");
    }

    @Override
    public Instance<GuardStatus> create(FeatureContext context) {
        return new Running(context);
    }

    @Override
    public String summary(GuardStatus status, RouterReport router) {
        return status.state().text();
    }

    @Override
    public List<MetricSnapshot> metrics(GuardStatus status) {
        Map<Labels, Long> refused = new HashMap<>();
        for (ClaimType type : ClaimType.values()) {
            refused.put(Labels.of("claim", type.code()), status.refused(type));
        }
        return List.of(
                Metrics.gauge(
                        "fastdp_source_guard_active",
                        "Whether the source guard is in force on this node (1) or not (0).",
                        status.state() == GuardStatus.State.ON ? 1 : 0),
                Metrics.counter(
                        "fastdp_source_guard_refused",
                        "Frames in which a local container claimed an address that it does not own.",
                        refused));
    }

    public static final class Running implements Instance<GuardStatus> {
        private final FeatureContext context;
        private volatile Optional<SourceGuard> guard = Optional.empty();

        private Running(FeatureContext context) {
            this.context = context;
        }

        /** Loads the saved owners. The agent needs them to find its containers, before any other feature starts. */
        public void open(PeerName self, BridgeState bridge) throws NetlinkException {
            if (context.config().role() == NetworkRole.PRIMARY) {
                var opened = new SourceGuard(
                        context.config(), self, context.kernel(), bridge, context.problems(), this::dockerName);
                guard = Optional.of(context.parts().add(opened));
            }
        }

        private Optional<String> dockerName(Attachment container) {
            var port = new LocalInterface(
                    container.identifier().orElse(""), container.pod(), container.hostLink(), container.addresses());
            return new DockerContainers(
                            DockerRuntime.at(context.config().docker().map(DockerOptions::api)))
                    .of(port)
                    .map(ContainerRuntime.Listed::name);
        }

        public AddressOwnership ownership() {
            return guard.isPresent() ? guard.get() : AddressOwnership.UNGUARDED;
        }

        /** Adopts the containers that the agent found at its start, and begins to guard them. */
        public void adopt(SourceGuard.Agent agent, List<Attachment> found) throws NetlinkException {
            if (guard.isPresent()) {
                guard.get().start(agent, found);
            } else {
                agent.attached().adopt(found);
            }
        }

        public void leave() {
            guard.ifPresent(SourceGuard::leave);
        }

        @Override
        public Optional<GuardStatus> snapshot() {
            return guard.map(SourceGuard::status);
        }
    }
}
