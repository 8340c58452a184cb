package io.fastdp.agent.feature;

import io.fastdp.agent.components.AgentCore;
import io.fastdp.agent.flag.FlagException;
import io.fastdp.agent.flag.FlagReader;
import io.fastdp.agent.flag.LaunchFlag;
import io.fastdp.agent.status.Metrics;
import io.fastdp.base.file.AgentFile;
import io.fastdp.controller.attach.AttachmentHooks;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.endpoints.RemoteEndpoints;
import io.fastdp.diagnostics.report.FlowHistoryReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.flows.FlowRecorder;
import io.fastdp.flows.FlowRpc;
import io.fastdp.flows.history.FlowHistory;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** Connects the {@link FlowRecorder} to the agent. */
final class FlowsFeature implements Feature<FlowsFeature.Settings, FlowHistoryReport> {
    record Settings(boolean isOn) {}

    @Override
    public Declaration<Settings, FlowHistoryReport> declaration() {
        return new Declaration<>(
                "FlowHistory",
                Settings.class,
                FlowHistoryReport.class,
                List.of(LaunchFlag.FLOWS),
                "the host does not track its connections");
    }

    @Override
    public Settings settings(FlagReader flags) throws FlagException {
        if (flags.on(LaunchFlag.FLOWS) && flags.on(LaunchFlag.NO_BRIDGED_FASTDP)) {
            throw FlagException.fatal(
                    "--flows (FLOWS) counts on the bridge, so it cannot be used with --no-bridged-fastdp");
        }
        return new Settings(flags.on(LaunchFlag.FLOWS));
    }

    @Override
    public Instance<FlowHistoryReport> create(Settings settings, FeatureContext context) {
        return new Running(settings, context);
    }

    @Override
    public String summary(FlowHistoryReport report, RouterReport router) {
        return report.failure()
                .map(why -> "not recording: " + why)
                .orElse(report.rows() + " of " + FlowHistory.MAX_ROWS + " rows"
                        + (report.missed() == 0 ? "" : ", " + report.missed() + " connections missed"));
    }

    @Override
    public List<MetricSnapshot> metrics(FlowHistoryReport report) {
        return List.of(
                Metrics.gauge("fastdp_flow_history_rows", "Rows in this node's flow history.", report.rows()),
                Metrics.counter(
                        "fastdp_flow_history_missed",
                        "Connections that the kernel had no room to count.",
                        report.missed()));
    }

    private static final class Running implements Instance<FlowHistoryReport> {
        private final Settings settings;
        private final FeatureContext context;
        private final AtomicReference<RemoteEndpoints> lastEndpoints = new AtomicReference<>(RemoteEndpoints.NONE);
        private volatile Optional<Started> started = Optional.empty();

        private record Started(FlowRecorder recorder, FlowSources sources) {}

        private Running(Settings settings, FeatureContext context) {
            this.settings = settings;
            this.context = context;
        }

        @Override
        public void prepare(AgentCore node) {
            PeerRpc rpc = node.host().rpc();
            if (!settings.isOn()) {
                rpc.register(FlowRpc.KIND, (requester, request) -> {
                    throw new IOException(FlowRpc.OFF);
                });
                node.programmer().run("connection counters", () -> AgentTable.FLOWS.remove(context.kernel()));
                return;
            }
            LaunchConfig config = context.config();
            var sources = new FlowSources(config, node);
            var parts = new FlowRecorder.Node(
                    context.kernel(),
                    config.datapath().bridge(),
                    sources.networks(),
                    sources::locate,
                    node.attached(),
                    rpc,
                    context.problems());
            var recorder = context.parts()
                    .add(new FlowRecorder(
                            parts, AgentFile.FLOWS.path(config.identity().dbPrefix())));
            rpc.register(
                    FlowRpc.KIND,
                    new FlowRpc(recorder::current, config.mesh().password().isPresent()));
            started = Optional.of(new Started(recorder, sources));
        }

        @Override
        public AttachmentHooks attachmentHooks(FeatureContext.Platform platform, AttachmentHooks hooks) {
            started.ifPresent(it -> it.recorder()
                    .start(
                            container -> it.sources().find(container, platform.api()),
                            platform.policies(),
                            platform.isServiceAddress()));
            return started.map(it -> hooks.withAdmission("the flow history", it.recorder()::admit))
                    .orElse(hooks);
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // unchanged tables are the same object
        public void onRoutesChanged() {
            started.ifPresent(it -> {
                RemoteEndpoints now = it.sources().endpoints().remote();
                RemoteEndpoints before = Objects.requireNonNull(lastEndpoints.getAndSet(now));
                if (before != now && now.changedSince(before).stream().anyMatch(before::containsKey)) {
                    it.recorder().onAddressReleased();
                }
            });
        }

        @Override
        public Optional<FlowHistoryReport> snapshot() {
            return started.map(it -> it.recorder().status());
        }
    }
}
