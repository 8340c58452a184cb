package io.fastdp.agent.feature;

import io.fastdp.agent.components.AgentCore;
import io.fastdp.agent.flag.FlagException;
import io.fastdp.agent.flag.FlagReader;
import io.fastdp.agent.flag.LaunchFlag;
import io.fastdp.agent.status.Metrics;
import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.StateFile;
import io.fastdp.controller.attach.AttachmentHooks;
import io.fastdp.controller.attach.FixedAddressSource;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.fixed.FixedAddresses;
import io.fastdp.fixed.FixedStatus;
import io.fastdp.fixed.PodPolicies;
import io.fastdp.fixed.RoutedRange;
import io.fastdp.fixed.gossip.Holder;
import io.fastdp.fixed.reserved.Reservations;
import io.fastdp.fixed.reserved.SharedGateway;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Span;
import io.fastdp.policy.enforcement.PolicyControl;
import io.fastdp.policy.model.NamespacedName;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongPredicate;

/** Connects {@link FixedAddresses} to the agent. */
public final class FixedAddressFeature implements Feature<FixedAddressFeature.Settings, FixedStatus> {
    private static final Duration AUDIT_INTERVAL = Duration.ofSeconds(1);
    private static final String ROUTED = "the unmasqueraded fixed range";

    /** The range is routed if its packets leave the cluster unmasqueraded. */
    public record Settings(Optional<Cidr> range, boolean isRouted) {}

    @Override
    public Declaration<Settings, FixedStatus> declaration() {
        return new Declaration<>(
                "FixedRange",
                Settings.class,
                FixedStatus.class,
                List.of(LaunchFlag.FIXED_RANGE, LaunchFlag.NO_MASQ_FIXED),
                "");
    }

    @Override
    public Settings settings(FlagReader flags) throws FlagException {
        return new Settings(fixedRange(flags), flags.on(LaunchFlag.NO_MASQ_FIXED));
    }

    private static Optional<Cidr> fixedRange(FlagReader flags) throws FlagException {
        if (flags.nonBlank(LaunchFlag.FIXED_RANGE).isEmpty()) {
            if (flags.on(LaunchFlag.NO_MASQ_FIXED)) {
                throw FlagException.fatal("--no-masq-fixed (NO_MASQ_FIXED) needs --fixed-range (FIXED_RANGE)");
            }
            return Optional.empty();
        }
        Cidr fixed = flags.cidr(LaunchFlag.FIXED_RANGE);
        if (!fixed.isNetwork()) {
            throw FlagException.fatal("--fixed-range must be a network, such as " + fixed.network() + ", not " + fixed);
        }
        Cidr all = flags.subnet(LaunchFlag.IPALLOC_RANGE)
                .orElseThrow(() -> FlagException.fatal("--fixed-range specified without --ipalloc-range."));
        if (!Span.of(all).contains(Span.of(fixed))) {
            throw FlagException.fatal("--fixed-range " + fixed + " must be a part of the address range " + all);
        }
        Cidr subnet = flags.subnet(LaunchFlag.IPALLOC_DEFAULT_SUBNET).orElse(all);
        if (Span.of(fixed).contains(Span.of(subnet).intersect(Span.of(all)))) {
            throw FlagException.fatal(
                    "--fixed-range " + fixed + " leaves no address for other containers: choose a smaller one");
        }
        return Optional.of(fixed);
    }

    @Override
    public Instance<FixedStatus> create(Settings settings, FeatureContext context) {
        return new Running(settings, context);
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
        private final Settings settings;
        private final FeatureContext context;
        private volatile Optional<FixedAddresses> fixed = Optional.empty();
        private volatile Optional<Reservations> reservations = Optional.empty();
        private volatile Optional<SharedGateway> gateway = Optional.empty();

        private Running(Settings settings, FeatureContext context) {
            this.settings = settings;
            this.context = context;
        }

        @Override
        public void prepare(AgentCore node) {
            settings.range().ifPresent(range -> {
                var reserved = ReservationAssembly.open(range, context, node);
                var parts = new FixedAddresses.Node(
                        node.mesh(),
                        node.forwarding().allocator().orElseThrow(),
                        node.host().executor(),
                        context.config().ipam().ipv6(),
                        node.attached(),
                        node.devices().services()::ranges,
                        reserved.table(),
                        context.problems());
                StateFile file = new StateFile(AgentFile.FIXED_ADDRESSES.path(
                        context.config().identity().dbPrefix()));
                fixed = Optional.of(context.parts().add(new FixedAddresses(range, file, parts)));
                gateway = reserved.gateway();
                reservations = fixed.map(it ->
                        new Reservations(reserved.table(), reserved.channel()::broadcast, it, gateway.isPresent()));
            });
        }

        @Override
        public void start(AgentCore node) {
            LaunchConfig config = context.config();
            if (gateway.isEmpty()) {
                node.programmer().run(ReservationAssembly.GATEWAY, () -> AgentTable.GATEWAY.remove(context.kernel()));
            }
            if (fixed.isEmpty() || !settings.isRouted()) {
                node.programmer().run(ROUTED, () -> AgentTable.ROUTED_RANGE.remove(context.kernel()));
                return;
            }
            RoutedRange routed = context.parts()
                    .add(new RoutedRange(
                            context.kernel(),
                            config.datapath().bridge(),
                            node.forwarding().allocator().orElseThrow().status().range(),
                            settings.range().orElseThrow(),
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
        public AttachmentHooks attachmentHooks(FeatureContext.Platform platform, AttachmentHooks hooks) {
            return fixed.flatMap(it -> serve(it, platform))
                    .map(hooks::withFixedAddresses)
                    .orElse(hooks);
        }

        private Optional<FixedAddressSource> serve(FixedAddresses addresses, FeatureContext.Platform platform) {
            PeerRpc rpc = platform.rpc();
            Optional<FixedAddressSource> source = addresses.start(
                    platform.api(),
                    new StateFile(AgentFile.ALLOWED_ADDRESSES.path(
                            context.config().identity().dbPrefix())),
                    new Policies(platform.policies()),
                    (peer, grant, timeout) -> FixedAddressRpc.send(rpc, peer, grant, timeout),
                    this::gateway);
            rpc.register(FixedAddressRpc.KIND, (requester, request) -> FixedAddressRpc.handle(addresses, request));
            return source;
        }

        private Inet4Address gateway(LongPredicate isWanted) throws IOException {
            Inet4Address address = reservations.orElseThrow().gateway(isWanted);
            gateway.orElseThrow().reconcile();
            return address;
        }

        @Override
        public Optional<?> control() {
            return reservations;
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
