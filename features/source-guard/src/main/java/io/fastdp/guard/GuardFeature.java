package io.fastdp.guard;

import io.fastdp.controller.attach.PortHooks;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.diagnostics.lookup.DockerContainers;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.Section;
import io.fastdp.diagnostics.report.Sections;
import io.fastdp.feature.Feature;
import io.fastdp.feature.FeatureContext;
import io.fastdp.feature.Metrics;
import io.fastdp.feature.Node;
import io.fastdp.feature.flag.FeatureFlag;
import io.fastdp.feature.flag.Flag;
import io.fastdp.feature.flag.FlagReader;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.guard.table.ClaimType;
import io.fastdp.netlink.NetlinkException;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Connects the {@link SourceGuard} to the agent. A secondary network has none. */
public final class GuardFeature implements Feature<GuardFeature.Settings, GuardStatus> {
    private static final Flag FLAG = new FeatureFlag(
            "SOURCE_GUARD", Flag.Kind.SWITCH, "", "true", FeatureFlag.Scope.INHERITED, LaunchFlag.SECONDARY, """
            Keep this node's containers from claiming the IP and MAC addresses of other containers and of the nodes'
            bridges. Turn it off with `--source-guard=false`.""");

    /** The code of the guard's state. */
    private static final Section<String> SECTION = new Section<>("SourceGuard", String.class);

    public record Settings(boolean isOn) {}

    @Override
    public Declaration<Settings, GuardStatus> declaration() {
        return new Declaration<>("SourceGuard", Settings.class, GuardStatus.class, List.of(FLAG), "");
    }

    @Override
    public Settings settings(FlagReader flags) {
        return new Settings(flags.on(FLAG));
    }

    @Override
    public Startup<GuardStatus> startup(Settings settings, FeatureContext context) {
        return new Starting(settings, context);
    }

    @Override
    public Sections report(GuardStatus status, RouterReport router) {
        return SECTION.with(status.state().code());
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

    private static final class Starting implements Startup<GuardStatus> {
        private final Settings settings;
        private final FeatureContext context;
        private Optional<SourceGuard> guard = Optional.empty();

        private Starting(Settings settings, FeatureContext context) {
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
                        container -> DockerContainers.nameOf(context.containers(), container));
                guard = Optional.of(context.parts().add(opened));
            }
            return guard.map(hooks::with).orElse(hooks);
        }

        @Override
        public void beforeAdoption(Adoption node) throws NetlinkException {
            if (guard.isPresent()) {
                guard.get().start(node);
            }
        }

        @Override
        public void prepare(Node node) {
            guard.ifPresent(SourceGuard::startAudit);
        }

        @Override
        public Optional<Instance<GuardStatus>> start(Node node) {
            return guard.map(Running::new);
        }
    }

    private record Running(SourceGuard guard) implements Instance<GuardStatus> {
        @Override
        public void leave() {
            guard.leave();
        }

        @Override
        public Optional<GuardStatus> snapshot() {
            return Optional.of(guard.status());
        }
    }
}
