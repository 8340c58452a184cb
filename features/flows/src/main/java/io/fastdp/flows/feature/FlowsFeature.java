package io.fastdp.flows.feature;

import io.fastdp.base.file.AgentFile;
import io.fastdp.controller.attach.AttachmentHooks;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.endpoints.RemoteEndpoints;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.Sections;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.feature.Feature;
import io.fastdp.feature.FeatureCommands;
import io.fastdp.feature.FeatureContext;
import io.fastdp.feature.Metrics;
import io.fastdp.feature.Node;
import io.fastdp.feature.flag.FeatureFlag;
import io.fastdp.feature.flag.Flag;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.FlagReader;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.flows.ClusterFacts;
import io.fastdp.flows.FlowHistoryReport;
import io.fastdp.flows.FlowRecorder;
import io.fastdp.flows.FlowRpc;
import io.fastdp.flows.cli.FlowsCommand;
import io.fastdp.flows.history.FlowHistory;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.policy.enforcement.PolicyControl;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** Connects the {@link FlowRecorder} to the agent. */
public final class FlowsFeature implements Feature<FlowsFeature.Settings, FlowHistoryReport> {
    private static final Flag FLAG = FeatureFlag.off("FLOWS", FeatureFlag.Scope.INHERITED, LaunchFlag.MTU, """
            Count the containers' connections, and keep seven days of them for `fastdp flows`, `policy check` and
            `policy suggest`.""");

    public record Settings(boolean isOn) {}

    @Override
    public Declaration<Settings, FlowHistoryReport> declaration() {
        return new Declaration<>(
                "FlowHistory",
                Settings.class,
                FlowHistoryReport.class,
                List.of(FLAG),
                "the host does not track its connections");
    }

    @Override
    public Settings settings(FlagReader flags) throws FlagException {
        if (flags.on(FLAG) && flags.on(LaunchFlag.NO_BRIDGED_FASTDP)) {
            throw FlagException.fatal(
                    "--flows (FLOWS) counts on the bridge, so it cannot be used with --no-bridged-fastdp");
        }
        return new Settings(flags.on(FLAG));
    }

    @Override
    public Startup<FlowHistoryReport> startup(Settings settings, FeatureContext context) {
        return node -> start(settings, context, node);
    }

    @Override
    public Sections report(FlowHistoryReport status, RouterReport router) {
        return FlowHistoryReport.SECTION.with(status);
    }

    @Override
    public FeatureCommands commands() {
        return new FlowsCommand();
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

    private static Optional<Instance<FlowHistoryReport>> start(Settings settings, FeatureContext context, Node node) {
        PeerRpc rpc = node.network().rpc();
        if (!settings.isOn()) {
            rpc.register(FlowRpc.KIND, (requester, request) -> {
                throw new IOException(FlowRpc.OFF);
            });
            node.scheduler().run("connection counters", () -> AgentTable.FLOWS.remove(context.kernel()));
            return Optional.empty();
        }
        LaunchConfig config = context.config();
        var sources = new FlowSources(config, node, context.containers());
        var parts = new FlowRecorder.Node(
                context.kernel(),
                config.datapath().bridge(),
                sources.networks(),
                sources,
                sources::bridgeAddress,
                node.host().attached(),
                rpc,
                context.problems());
        var recorder = context.parts()
                .add(new FlowRecorder(
                        parts, AgentFile.FLOWS.path(config.identity().dbPrefix())));
        rpc.register(
                FlowRpc.KIND,
                new FlowRpc(recorder::current, config.mesh().password().isPresent()));
        node.allocator().ifPresent(it -> it.post(new AllocatorEvent.ReuseDelayed(FlowRecorder.REUSE_DELAY)));
        return Optional.of(new Running(recorder, sources, new AtomicReference<>(RemoteEndpoints.NONE)));
    }

    private record Running(FlowRecorder recorder, FlowSources sources, AtomicReference<RemoteEndpoints> lastEndpoints)
            implements Instance<FlowHistoryReport> {
        @Override
        public AttachmentHooks attachmentHooks(FeatureContext.Platform platform, AttachmentHooks hooks) {
            Optional<ApiServerClient> api = platform.service(ApiServerClient.class);
            api.ifPresent(client -> sources.node()
                    .network()
                    .rpc()
                    .register(ClusterFacts.KIND, (requester, request) -> ClusterFacts.read(client, request)));
            recorder.start(
                    container -> sources.find(container, api),
                    platform.service(PolicyControl.class),
                    platform.isServiceAddress());
            return hooks.withAdmission("the flow history", recorder::admit);
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // unchanged tables are the same object
        public void onRoutesChanged() {
            RemoteEndpoints now = sources.endpoints().remote();
            RemoteEndpoints before = Objects.requireNonNull(lastEndpoints.getAndSet(now));
            if (before != now && now.changedSince(before).stream().anyMatch(before::containsKey)) {
                recorder.onAddressReleased();
            }
        }

        @Override
        public Optional<FlowHistoryReport> snapshot() {
            return Optional.of(recorder.status());
        }
    }
}
