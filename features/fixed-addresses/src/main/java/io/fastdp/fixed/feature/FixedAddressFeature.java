package io.fastdp.fixed.feature;

import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.StateFile;
import io.fastdp.controller.attach.AttachmentHooks;
import io.fastdp.controller.attach.FixedAddressSource;
import io.fastdp.controller.config.FixedRange;
import io.fastdp.diagnostics.doctor.finding.DoctorNote;
import io.fastdp.diagnostics.doctor.reading.DoctorScan;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.FixedRangeReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.Sections;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.feature.Feature;
import io.fastdp.feature.FeatureContext;
import io.fastdp.feature.FeatureDiagnostics;
import io.fastdp.feature.Metrics;
import io.fastdp.feature.Node;
import io.fastdp.feature.flag.FeatureFlag;
import io.fastdp.feature.flag.Flag;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.FlagReader;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.ApiResponse;
import io.fastdp.feature.http.HttpPath;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.fixed.FixedAddresses;
import io.fastdp.fixed.FixedStatus;
import io.fastdp.fixed.RoutedRange;
import io.fastdp.fixed.gossip.Holder;
import io.fastdp.fixed.reserved.Reservations;
import io.fastdp.fixed.reserved.SharedGateway;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Span;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.policy.enforcement.PolicyControl;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.net.Inet4Address;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongPredicate;

/** Connects {@link FixedAddresses} to the agent. */
public final class FixedAddressFeature implements Feature<FixedRange, FixedStatus> {
    private static final Flag RANGE = new FeatureFlag(
            "FIXED_RANGE",
            Flag.Kind.TEXT,
            "CIDR",
            "",
            FeatureFlag.Scope.BINDING,
            LaunchFlag.IPALLOC_DEFAULT_SUBNET,
            """
            A part of the address range that is never allocated automatically. Pods ask for its addresses with the
            annotation `fastdp.io/ip`. Use the same value on all nodes.""");
    private static final Flag NO_MASQUERADE =
            FeatureFlag.off("NO_MASQ_FIXED", FeatureFlag.Scope.NODE, LaunchFlag.NO_MASQ_LOCAL, """
            Do not masquerade IPv4 traffic from the fixed range, so that servers outside see those addresses. Your
            routers must send that range to the nodes. Use it on all nodes.""");

    private static final Duration AUDIT_INTERVAL = Duration.ofSeconds(1);
    private static final String ROUTED = "the unmasqueraded fixed range";

    @Override
    public Declaration<FixedRange, FixedStatus> declaration() {
        return new Declaration<>("FixedRange", FixedRange.class, FixedStatus.class, List.of(RANGE, NO_MASQUERADE), "");
    }

    @Override
    public FixedRange settings(FlagReader flags) throws FlagException {
        return new FixedRange(fixedRange(flags), flags.on(NO_MASQUERADE));
    }

    private static Optional<Cidr> fixedRange(FlagReader flags) throws FlagException {
        if (flags.nonBlank(RANGE).isEmpty()) {
            if (flags.on(NO_MASQUERADE)) {
                throw FlagException.fatal("--no-masq-fixed (NO_MASQ_FIXED) needs --fixed-range (FIXED_RANGE)");
            }
            return Optional.empty();
        }
        Cidr fixed = flags.cidr(RANGE);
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
    public Startup<FixedStatus> startup(FixedRange settings, FeatureContext context) {
        return new Starting(settings, context);
    }

    @Override
    public Sections report(FixedStatus status, RouterReport router) {
        return FixedRangeReport.SECTION.with(FixedRangeFormatter.report(status));
    }

    @Override
    public Map<String, Object> addressListing(FixedStatus status) {
        return FixedRangeFormatter.listing(status);
    }

    @Override
    public List<HttpPath> paths() {
        return List.of(ReservationHandler.SERVED);
    }

    @Override
    public FeatureDiagnostics<FixedStatus> diagnostics() {
        return new FeatureDiagnostics<>() {
            @Override
            public List<DoctorNote> notes(
                    AgentReport report, NodeReadings readings, DoctorScan scan, NetlinkKernel kernel) {
                return report.fixedRange()
                        .map(fixed ->
                                FixedRangeFormatter.notes(fixed, report.router().nickName()))
                        .orElse(List.of());
            }
        };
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

    private static final class Starting implements Startup<FixedStatus> {
        private final FixedRange settings;
        private final FeatureContext context;
        private Optional<Running> running = Optional.empty();

        private Starting(FixedRange settings, FeatureContext context) {
            this.settings = settings;
            this.context = context;
        }

        @Override
        public void prepare(Node node) {
            settings.range().ifPresent(range -> {
                var reserved = ReservationAssembly.open(range, context, node);
                var parts = new FixedAddresses.Node(
                        node.network().mesh(),
                        node.allocator().orElseThrow(),
                        node.host().executor(),
                        context.config().ipam().ipv6(),
                        node.host().attached(),
                        node.services()::ranges,
                        reserved.table(),
                        context.problems());
                StateFile file = new StateFile(AgentFile.FIXED_ADDRESSES.path(
                        context.config().identity().dbPrefix()));
                FixedAddresses fixed = context.parts().add(new FixedAddresses(range, file, parts));
                var reservations = new Reservations(
                        reserved.table(),
                        reserved.channel()::broadcast,
                        fixed,
                        reserved.gateway().isPresent());
                running = Optional.of(
                        new Running(context, node.network().rpc(), fixed, reservations, reserved.gateway()));
            });
        }

        @Override
        public Optional<Instance<FixedStatus>> start(Node node) {
            if (running.flatMap(Running::gateway).isEmpty()) {
                node.scheduler().run(ReservationAssembly.GATEWAY, () -> AgentTable.GATEWAY.remove(context.kernel()));
            }
            if (running.isPresent() && settings.isRouted()) {
                route(node);
            } else {
                node.scheduler().run(ROUTED, () -> AgentTable.ROUTED_RANGE.remove(context.kernel()));
            }
            return running.map(it -> it);
        }

        private void route(Node node) {
            RoutedRange routed = context.parts()
                    .add(new RoutedRange(
                            context.kernel(),
                            context.config().datapath().bridge(),
                            node.allocator().orElseThrow().status().range(),
                            settings.range().orElseThrow(),
                            node.host().attached().lastPublished()));
            node.host().attached().follow(routed);
            node.scheduler()
                    .every(
                            AUDIT_INTERVAL,
                            ROUTED,
                            () -> routed.reconcile(node.network()
                                    .mesh()
                                    .view()
                                    .topology()
                                    .self()
                                    .connections()));
        }
    }

    /** @param gateway empty if this node cannot be a gateway */
    private record Running(
            FeatureContext context,
            PeerRpc rpc,
            FixedAddresses addresses,
            Reservations reservations,
            Optional<SharedGateway> gateway)
            implements Instance<FixedStatus> {
        @Override
        public AttachmentHooks attachmentHooks(FeatureContext.Platform platform, AttachmentHooks hooks) {
            Optional<FixedAddressSource> source = addresses.start(
                    platform.service(ApiServerClient.class),
                    new StateFile(AgentFile.ALLOWED_ADDRESSES.path(
                            context.config().identity().dbPrefix())),
                    platform.service(PolicyControl.class),
                    (peer, grant, timeout) -> FixedAddressRpc.send(rpc, peer, grant, timeout),
                    this::reserveGateway);
            rpc.register(FixedAddressRpc.KIND, (requester, request) -> FixedAddressRpc.handle(addresses, request));
            return source.map(hooks::withFixedAddresses).orElse(hooks);
        }

        private Inet4Address reserveGateway(LongPredicate isWanted) throws IOException {
            Inet4Address address = reservations.gateway(isWanted);
            gateway.orElseThrow().reconcile();
            return address;
        }

        @Override
        public CompletionStage<ApiResponse> answer(ApiRequest request) {
            return CompletableFuture.completedFuture(ReservationHandler.answer(reservations, request));
        }

        @Override
        public Optional<FixedStatus> snapshot() {
            return Optional.of(addresses.status());
        }
    }
}
