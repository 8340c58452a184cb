package io.fastdp.agent.feature;

import io.fastdp.agent.flag.LaunchFlag;
import io.fastdp.agent.status.Metrics;
import io.fastdp.base.file.AgentFile;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.state.StateFile;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.fixed.FixedAddresses;
import io.fastdp.fixed.FixedStatus;
import io.fastdp.fixed.PodPolicies;
import io.fastdp.fixed.RoutedRange;
import io.fastdp.fixed.gossip.Holder;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.policy.enforcement.PolicyControl;
import io.fastdp.policy.model.NamespacedName;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Connects {@link FixedAddresses} to the agent. */
final class FixedAddressFeature implements Feature<FixedStatus> {
    private static final Duration AUDIT_INTERVAL = Duration.ofSeconds(1);
    private static final String ROUTED = "the unmasqueraded fixed range";

    @Override
    public Declaration<FixedStatus> declaration() {
        return new Declaration<>(
                "FixedRange", FixedStatus.class, List.of(LaunchFlag.FIXED_RANGE, LaunchFlag.NO_MASQ_FIXED), "");
    }

    @Override
    public Instance<FixedStatus> create(FeatureContext context) {
        return new Running(context);
    }

    @Override
    public String summary(FixedStatus status, RouterReport router) {
        return FixedRangeFormatter.summary(status);
    }

    @Override
    public List<MetricSnapshot> metrics(FixedStatus status) {
        Map<String, Long> used = new HashMap<>(Map.of("pod", 0L, "other", 0L, "unreachable", 0L));
        for (Holder each : status.holders()) {
            String kind = each.use().isFixed() ? "pod" : "other";
            used.merge(each.isReachable() ? kind : "unreachable", 1L, Long::sum);
        }
        return List.of(
                Metrics.gauge(
                        "fastdp_fixed_addresses", "Used addresses of the fixed range.", Metrics.by("holder", used)),
                Metrics.gauge(
                        "fastdp_fixed_range_mismatch",
                        "Whether other nodes have a different fixed range (1) or not (0).",
                        status.mismatch().isPresent() ? 1 : 0));
    }

    private static final class Running implements Instance<FixedStatus> {
        private final FeatureContext context;
        private volatile Optional<FixedAddresses> fixed = Optional.empty();

        private Running(FeatureContext context) {
            this.context = context;
        }

        @Override
        public void prepare(FeatureContext.Node node) {
            context.config().ipam().fixedRange().ifPresent(range -> {
                var parts = new FixedAddresses.Node(
                        node.mesh(),
                        node.allocator().orElseThrow(),
                        node.attachments(),
                        node.attached(),
                        node.serviceRanges(),
                        context.problems());
                StateFile file = new StateFile(AgentFile.FIXED_ADDRESSES.path(
                        context.config().identity().dbPrefix()));
                fixed = Optional.of(context.parts().add(new FixedAddresses(range, file, parts)));
            });
        }

        @Override
        public void start(FeatureContext.Node node) {
            LaunchConfig config = context.config();
            if (fixed.isEmpty() || !context.isOn(LaunchFlag.NO_MASQ_FIXED)) {
                node.programmer().run(ROUTED, () -> AgentTable.ROUTED_RANGE.remove(context.kernel()));
                return;
            }
            RoutedRange routed = context.parts()
                    .add(new RoutedRange(
                            context.kernel(),
                            config.datapath().bridge(),
                            node.allocator().orElseThrow().status().range(),
                            config.ipam().fixedRange().orElseThrow(),
                            node.attached().lastPublished()));
            node.attached().follow(routed);
            node.programmer()
                    .every(
                            AUDIT_INTERVAL,
                            ROUTED,
                            () -> routed.reconcile(
                                    node.mesh().view().topology().self().connections()));
        }

        @Override
        public void onPlatformReady(PeerRpc rpc, Optional<ApiServerClient> api, Optional<PolicyControl> policies) {
            fixed.ifPresent(it -> {
                it.start(
                        api,
                        new StateFile(AgentFile.ALLOWED_ADDRESSES.path(
                                context.config().identity().dbPrefix())),
                        new Policies(policies),
                        (peer, grant, timeout) -> FixedAddressRpc.send(rpc, peer, grant, timeout));
                rpc.register(FixedAddressRpc.KIND, (requester, request) -> FixedAddressRpc.handle(it, request));
            });
        }

        @Override
        public Optional<FixedStatus> snapshot() {
            return fixed.map(FixedAddresses::status);
        }
    }

    /** Does nothing on a node that enforces no policies. */
    private record Policies(Optional<PolicyControl> control) implements PodPolicies {
        @Override
        public void setHolders(Map<InetAddress, Set<String>> uids) {
            control.ifPresent(it -> it.setFixedAddresses(uids));
        }

        @Override
        public CompletionStage<Void> forget(Set<PodRef> gone) {
            control.ifPresent(it ->
                    gone.forEach(pod -> it.forgetPod(new NamespacedName(pod.namespace(), pod.name()), pod.uid())));
            return control.map(PolicyControl::sync).orElseGet(() -> CompletableFuture.completedFuture(null));
        }
    }
}
