package io.fastdp.dns.feature;

import com.google.common.collect.ImmutableMap;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.base.text.DomainNames;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.config.DnsOptions;
import io.fastdp.controller.config.ListenAddress;
import io.fastdp.diagnostics.report.DnsReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.Sections;
import io.fastdp.dns.DnsService;
import io.fastdp.dns.DnsStatus;
import io.fastdp.dns.StandbyForwarderClient;
import io.fastdp.feature.ContainerNames;
import io.fastdp.feature.Feature;
import io.fastdp.feature.FeatureCommands;
import io.fastdp.feature.FeatureContext;
import io.fastdp.feature.Metrics;
import io.fastdp.feature.Node;
import io.fastdp.feature.flag.DockerFlags;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.FlagReader;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.ApiResponse;
import io.fastdp.feature.http.HttpPath;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.net.Inet4Address;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Connects the {@link DnsService} to the agent. Its flags are Weave Net's, so {@link LaunchFlag} declares them. */
public final class DnsFeature implements Feature<DnsOptions.Settings, DnsStatus> {
    private static final List<LaunchFlag> DNS_FLAGS = List.of(
            LaunchFlag.DNS_DOMAIN, LaunchFlag.DNS_LISTEN_ADDRESS, LaunchFlag.DNS_TTL, LaunchFlag.DNS_FALLBACK_TIMEOUT);

    @Override
    public Declaration<DnsOptions.Settings, DnsStatus> declaration() {
        return new Declaration<>("dns", DnsOptions.Settings.class, DnsStatus.class, List.of(), "");
    }

    @Override
    public DnsOptions.Settings settings(FlagReader flags) throws FlagException {
        return new DnsOptions.Settings(server(flags));
    }

    private static Optional<DnsOptions> server(FlagReader values) throws FlagException {
        if (values.on(LaunchFlag.NO_DNS)
                || (DockerFlags.docker(values).isEmpty() && DNS_FLAGS.stream().noneMatch(values::isGiven))) {
            return Optional.empty();
        }
        if (values.on(LaunchFlag.SECONDARY)) {
            throw FlagException.notSecondary("the --dns flags", "its containers cannot reach a DNS server on the host");
        }
        String domain = DomainNames.canonical(values.text(LaunchFlag.DNS_DOMAIN).strip());
        if (!DomainNames.isValid(domain)) {
            throw FlagException.fatal(
                    "--dns-domain: \"" + values.text(LaunchFlag.DNS_DOMAIN) + "\" is not a domain such as weave.local");
        }
        Optional<String> text = values.nonBlank(LaunchFlag.DNS_LISTEN_ADDRESS)
                .filter(any -> values.isGiven(LaunchFlag.DNS_LISTEN_ADDRESS)
                        || DockerFlags.docker(values).isEmpty());
        Optional<ListenAddress.Tcp> listen = text.flatMap(
                        given -> ListenAddress.parse(given.contains(":") ? given : given + ":53"))
                .filter(ListenAddress.Tcp.class::isInstance)
                .map(ListenAddress.Tcp.class::cast);
        if (text.isPresent() && listen.isEmpty()) {
            throw FlagException.fatal("--dns-listen-address: \"" + text.get() + "\" is not host:port");
        }
        Duration timeout = values.duration(LaunchFlag.DNS_FALLBACK_TIMEOUT);
        if (values.number(LaunchFlag.DNS_TTL) < 0 || timeout.toMillis() == 0) {
            throw FlagException.fatal("--dns-ttl must be at least 0, and --dns-fallback-timeout at least 1ms");
        }
        return Optional.of(new DnsOptions(
                domain,
                listen,
                values.nonBlank(LaunchFlag.DOCKER_BRIDGE).orElse("docker0"),
                values.text(LaunchFlag.WEAVE_BRIDGE),
                values.subnet(LaunchFlag.IPALLOC_RANGE),
                values.number(LaunchFlag.DNS_TTL),
                timeout,
                Path.of(values.nonBlank(LaunchFlag.RESOLV_CONF).orElse("/etc/resolv.conf"))));
    }

    @Override
    public Startup<DnsStatus> startup(DnsOptions.Settings settings, FeatureContext context) {
        return new Starting(settings, context);
    }

    @Override
    public void dismissStandby() {
        StandbyForwarderClient.dismiss();
    }

    @Override
    public boolean needsStandby(DnsOptions.Settings settings) {
        return settings.server().isPresent();
    }

    @Override
    public List<HttpPath> paths() {
        return DnsHandler.PATHS;
    }

    @Override
    public FeatureCommands commands() {
        return new DnsCommands();
    }

    @Override
    public String summary(DnsStatus status, RouterReport router) {
        return "";
    }

    @Override
    public Map<String, String> serviceLines(DnsStatus status) {
        return ImmutableMap.of(
                "Domain", status.domain(),
                "Upstream", status.upstream().isEmpty() ? "none" : String.join(", ", status.upstream()),
                "TTL", Integer.toString(status.ttl()),
                "Entries", Integer.toString(status.live()));
    }

    @Override
    public List<Problem> problems(DnsStatus status) {
        return Problem.all(ProblemCode.DNS, status.problems());
    }

    @Override
    public List<MetricSnapshot> metrics(DnsStatus status) {
        return List.of(Metrics.gauge("weave_dns_entries", "Number of DNS entries.", status.own()));
    }

    @Override
    public Sections report(DnsStatus status, RouterReport router) {
        return DnsReport.SECTION.with(DnsHandler.report(status, true));
    }

    @Override
    public Sections reportWithoutTables(DnsStatus status, RouterReport router) {
        return DnsReport.SECTION.with(DnsHandler.report(status, false));
    }

    @Override
    public ApiResponse statusPage(
            DnsStatus status, RouterReport router, List<Attachment> containers, ApiRequest request) {
        return ApiResponse.ok(DnsHandler.text(status));
    }

    /** Starts the server at once, because other features register names while they are prepared. */
    private static final class Starting implements Startup<DnsStatus> {
        private final DnsOptions.Settings settings;
        private final FeatureContext context;
        private volatile Optional<Running> running = Optional.empty();

        Starting(DnsOptions.Settings settings, FeatureContext context) {
            this.settings = settings;
            this.context = context;
        }

        @Override
        public void prepare(Node node) {
            running = settings.server()
                    .map(options -> new Running(context.parts()
                            .add(DnsService.start(
                                    options,
                                    context.self(),
                                    node.network().mesh(),
                                    context.config().identity().dbPrefix(),
                                    () -> node.network().state().endpoints(),
                                    context.config().ipam().isolation(),
                                    context.shares()))));
        }

        @Override
        public Optional<ContainerNames> names() {
            return running.map(it -> it);
        }

        @Override
        public Optional<Instance<DnsStatus>> start(Node node) {
            return running.map(it -> it);
        }
    }

    private record Running(DnsService service) implements Instance<DnsStatus>, ContainerNames {
        @Override
        public List<?> services() {
            return List.of(service);
        }

        @Override
        public CompletionStage<ApiResponse> answer(ApiRequest request) {
            return DnsHandler.answer(service, request);
        }

        @Override
        public Optional<DnsStatus> snapshot() {
            return Optional.of(service.status());
        }

        @Override
        public Optional<String> nameOf(Inet4Address address) {
            return service.table().nameOf(address);
        }

        @Override
        public CompletionStage<Void> remove(String container, Inet4Address address) {
            service.table().remove(Optional.of(container), Optional.of(address), Optional.empty());
            return service.flush();
        }

        @Override
        public void reserve(Inet4Address address, Optional<String> name) {
            service.table().setReserved(address, name.map(label -> label + "." + service.domain()));
        }
    }
}
