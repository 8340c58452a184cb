package io.fastdp.agent.feature;

import io.fastdp.agent.components.AgentCore;
import io.fastdp.agent.components.Forwarding;
import io.fastdp.agent.components.HostBridge;
import io.fastdp.agent.diagnostics.DockerRuntime;
import io.fastdp.agent.flag.FlagReader;
import io.fastdp.agent.flag.LaunchFlag;
import io.fastdp.agent.status.Metrics;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.PortHooks;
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
import io.fastdp.netlink.NetlinkException;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Connects the {@link SourceGuard} to the agent. A secondary network has none. */
final class GuardFeature implements Feature<GuardFeature.Settings, GuardStatus> {

    record Settings(boolean isOn) {}

    @Override
    public Declaration<Settings, GuardStatus> declaration() {
        return new Declaration<>(
                "SourceGuard", Settings.class, GuardStatus.class, List.of(LaunchFlag.SOURCE_GUARD), "");
    }

    @Override
    public Settings settings(FlagReader flags) {
        return new Settings(flags.on(LaunchFlag.SOURCE_GUARD));
    }

    @Override
    public Instance<GuardStatus> create(Settings settings, FeatureContext context) {
        return new Running(settings, context);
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

    private static final class Running implements Instance<GuardStatus> {
        private final Settings settings;
        private final FeatureContext context;
        private volatile Optional<SourceGuard> guard = Optional.empty();

        private Running(Settings settings, FeatureContext context) {
            this.settings = settings;
            this.context = context;
        }

        /** Loads the saved owners. The agent needs them to find its containers, before any other feature starts. */
        @Override
        public PortHooks portHooks(BridgeState bridge, PortHooks hooks) throws NetlinkException {
            if (context.config().role() == NetworkRole.PRIMARY) {
                var opened = new SourceGuard(
                        context.config(),
                        settings.isOn(),
                        context.self(),
                        context.kernel(),
                        bridge,
                        context.problems(),
                        this::dockerName);
                guard = Optional.of(context.parts().add(opened));
            }
            return guard.map(hooks::with).orElse(hooks);
        }

        private Optional<String> dockerName(Attachment container) {

            return new DockerContainers(
                            DockerRuntime.at(context.config().docker().map(DockerOptions::api)))
                    .of(LocalInterface.of(container))
                    .map(ContainerRuntime.Listed::name);
        }

        @Override
        public void beforeAdoption(Forwarding forwarding, HostBridge bridge, List<Attachment> found)
                throws NetlinkException {
            if (guard.isPresent()) {
                var agent = new SourceGuard.Agent(
                        forwarding.mesh(),
                        forwarding.loop()::state,
                        forwarding.programmer(),
                        bridge.attached(),
                        bridge.gateway());
                guard.get().start(agent, found);
            }
        }

        @Override
        public void prepare(AgentCore node) {
            guard.ifPresent(SourceGuard::startAudit);
        }

        @Override
        public void leave() {
            guard.ifPresent(SourceGuard::leave);
        }

        @Override
        public Optional<GuardStatus> snapshot() {
            return guard.map(SourceGuard::status);
        }
    }
}
