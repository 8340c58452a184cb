package io.fastdp.guests;

import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.base.text.Abridged;
import io.fastdp.controller.attach.AttachmentHooks;
import io.fastdp.controller.attach.GuestPort;
import io.fastdp.controller.attach.PortHooks;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.diagnostics.report.GuestReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.Sections;
import io.fastdp.feature.Feature;
import io.fastdp.feature.FeatureContext;
import io.fastdp.feature.Metrics;
import io.fastdp.feature.Node;
import io.fastdp.feature.flag.FlagReader;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects {@link GuestPorts} to the agent. It needs no flag, and does nothing without a Linux bridge. */
public final class GuestFeature implements Feature<GuestFeature.Settings, GuestReport> {
    private static final Logger LOG = LoggerFactory.getLogger(GuestFeature.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration MTU_INTERVAL = Duration.ofSeconds(10);
    private static final Duration MOVE_SHOWN = Duration.ofHours(1);

    public record Settings() {}

    @Override
    public Declaration<Settings, GuestReport> declaration() {
        return new Declaration<>("Guests", Settings.class, GuestReport.class, List.of(), "");
    }

    @Override
    public Settings settings(FlagReader flags) {
        return new Settings();
    }

    @Override
    public Startup<GuestReport> startup(Settings settings, FeatureContext context) {
        return new Starting(context);
    }

    @Override
    public Sections report(GuestReport status, RouterReport router) {
        return GuestReport.SECTION.with(status);
    }

    @Override
    public String summary(GuestReport report, RouterReport router) {
        List<String> parts = new ArrayList<>();
        List<String> standby = report.ports().stream()
                .filter(GuestReport.Port::isOnStandby)
                .map(GuestReport.Port::name)
                .toList();
        if (!report.ports().isEmpty()) {
            parts.add(count(report, GuestPort.State.ACTIVE) + " active");
        }
        if (!standby.isEmpty()) {
            parts.add("on standby: " + Abridged.join(standby, 1));
        } else if (!report.moves().isEmpty()) {
            parts.add(report.moves().getLast().text());
        }
        return String.join("; ", parts);
    }

    @Override
    public List<MetricSnapshot> metrics(GuestReport report) {
        Map<String, Long> ports = Stream.of(GuestPort.State.values())
                .collect(Collectors.toMap(GuestPort.State::code, state -> count(report, state)));
        return List.of(Metrics.gauge(
                "fastdp_guest_ports",
                "Ports that a virtual machine can migrate to or from.",
                Metrics.by("state", ports)));
    }

    private static long count(GuestReport report, GuestPort.State state) {
        return report.ports().stream()
                .filter(each -> each.state().equals(state.code()))
                .count();
    }

    private static final class Starting implements Startup<GuestReport> {
        private final FeatureContext context;
        private final Set<MacAddress> inherited = new HashSet<>();
        /** The hook in the creation of ports is older than the guests' ports, which need the running mesh. */
        private final AtomicReference<@Nullable GuestPorts> ports = new AtomicReference<>();

        private Starting(FeatureContext context) {
            this.context = context;
        }

        @Override
        public PortHooks portHooks(BridgeState bridge, PortHooks hooks) {
            GuestPort.Admission admission = (port, mac, addresses, role) ->
                    Optional.ofNullable(ports.get()).flatMap(it -> it.admit(port, mac, addresses, role));
            return hooks.with(admission);
        }

        @Override
        public void prepare(Node node) {
            inherited.addAll(activeGuests(node));
            node.network().gossip().setInherited(inherited);
        }

        @Override
        public Optional<Instance<GuestReport>> start(Node node) {
            return Optional.of(new Running(context, node, new GuestMoves(context.self()), inherited, ports));
        }
    }

    private static Set<MacAddress> activeGuests(Node node) {
        return node.host().attached().lastPublished().stream()
                .flatMap(each -> each.guest().stream())
                .filter(GuestPort::isActive)
                .map(GuestPort::mac)
                .collect(Collectors.toSet());
    }

    /** @param inherited the active guests that an earlier agent has attached */
    private record Running(
            FeatureContext context,
            Node core,
            GuestMoves moves,
            Set<MacAddress> inherited,
            AtomicReference<@Nullable GuestPorts> started)
            implements Instance<GuestReport> {
        @Override
        public void onMeshStarted() {
            Node.Host host = core.host();
            if (host.bridge().routerPort().isEmpty()) {
                return;
            }
            var node = new GuestPorts.Node(
                    context.kernel(),
                    host.route(),
                    host.bridge().bridge(),
                    core.network()::state,
                    host.attached(),
                    host::scan);
            GuestPorts ports = context.parts().add(new GuestPorts(node));
            GuestMtuWatch mtus = context.parts().add(new GuestMtuWatch(node, context.problems()));
            started.set(ports);
            core.scheduler().every(INTERVAL, "ports of guests", () -> {
                moves.update(node.state().get().endpoints(), Instant.now()).stream()
                        .filter(move -> move.to().equals(context.self()))
                        .forEach(
                                move -> LOG.info("Guest {} has moved here from {}", move.mac(), nickName(move.from())));
                ports.reconcile();
                if (!inherited.isEmpty() && inherited.retainAll(activeGuests(core))) {
                    core.network().gossip().setInherited(inherited);
                }
            });
            core.scheduler()
                    .every(MTU_INTERVAL, "MTU of guests", () -> mtus.check(ports.guests(), host.containerMtu()));
        }

        @Override
        public AttachmentHooks attachmentHooks(FeatureContext.Platform platform, AttachmentHooks hooks) {
            GuestPorts ports = started.get();
            if (ports != null) {
                platform.service(ApiServerClient.class).ifPresent(api -> followMigrations(api, ports));
            }
            return hooks;
        }

        private void followMigrations(ApiServerClient api, GuestPorts ports) {
            MigrationTargets targets = context.parts()
                    .add(new MigrationTargets(
                            api,
                            context.problems(),
                            port -> core.scheduler().run("arrival of a guest", () -> ports.activate(port))));
            core.host().attached().follow(targets);
            targets.listed(core.host().attached().lastPublished());
        }

        private String nickName(PeerName peer) {
            return LogMessageFormatter.singleLine(
                    peer.equals(context.self())
                            ? context.config().identity().nickName()
                            : core.network().known().nickName(peer));
        }

        @Override
        public Optional<GuestReport> snapshot() {
            List<GuestReport.Port> ports = Stream.ofNullable(started.get())
                    .flatMap(it -> it.guests().stream())
                    .flatMap(each -> each.guest().stream()
                            .map(guest -> new GuestReport.Port(
                                    GuestPorts.nameOf(each),
                                    guest.mac().toString(),
                                    guest.state().code())))
                    .toList();
            List<GuestReport.Move> recent = moves.latest().stream()
                    .map(move -> new GuestReport.Move(
                            move.mac().toString(),
                            nickName(move.from()),
                            nickName(move.to()),
                            Duration.between(move.time(), Instant.now()).toSeconds()))
                    .filter(move -> move.secondsAgo() < MOVE_SHOWN.toSeconds())
                    .toList();
            return ports.isEmpty() && recent.isEmpty() ? Optional.empty() : Optional.of(new GuestReport(ports, recent));
        }
    }
}
