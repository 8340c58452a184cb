package io.fastdp.agent.feature;

import com.google.common.base.CharMatcher;
import com.google.common.collect.Multimap;
import com.google.common.collect.Sets;
import com.google.common.collect.TreeMultimap;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.base.text.Plural;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.NetworkAdmission;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.controller.attach.PortHooks;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.subnets.SubnetFilter;
import io.fastdp.diagnostics.report.IsolationReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.Sections;
import io.fastdp.feature.Feature;
import io.fastdp.feature.FeatureContext;
import io.fastdp.feature.Metrics;
import io.fastdp.feature.Node;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.FlagReader;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.route.LinkIndex;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the {@link SubnetFilter} to the agent. */
final class IsolationFeature implements Feature<IsolatedSubnets, IsolationReport> {
    private static final Duration AUDIT_INTERVAL = Duration.ofSeconds(1);
    private static final Duration SCAN_INTERVAL = Duration.ofSeconds(10);
    private static final Logger LOG = LoggerFactory.getLogger(IsolationFeature.class);

    @Override
    public Declaration<IsolatedSubnets, IsolationReport> declaration() {
        return new Declaration<>(
                "Isolation",
                IsolatedSubnets.class,
                IsolationReport.class,
                List.of(LaunchFlag.ISOLATE_SUBNETS),
                "its guests choose their own MAC addresses");
    }

    @Override
    public IsolatedSubnets settings(FlagReader flags) throws FlagException {
        if (!flags.on(LaunchFlag.ISOLATE_SUBNETS)) {
            return IsolatedSubnets.NONE;
        }
        Optional<Cidr> range = flags.subnet(LaunchFlag.IPALLOC_RANGE);
        if (range.isEmpty() || flags.on(LaunchFlag.NO_BRIDGED_FASTDP)) {
            throw FlagException.fatal(
                    "--isolate-subnets needs --ipalloc-range, and cannot be used with --no-bridged-fastdp");
        }
        return new IsolatedSubnets(range, flags.subnet(LaunchFlag.IPALLOC_DEFAULT_SUBNET));
    }

    @Override
    public Startup<IsolationReport> startup(IsolatedSubnets settings, FeatureContext context) {
        return new Starting(settings, context);
    }

    @Override
    public Sections report(IsolationReport status, RouterReport router) {
        return IsolationReport.SECTION.with(status);
    }

    @Override
    public Map<String, Object> webPage(IsolationReport status, RouterReport router) {
        return Map.of("isolation", status);
    }

    @Override
    public String summary(IsolationReport report, RouterReport router) {
        int networks = report.networks().size();
        int outdated = report.containersToRecreate().size();
        return Plural.of(networks, "network") + " on this node"
                + (outdated == 0 ? "" : "; containers to recreate: " + outdated);
    }

    @Override
    public List<MetricSnapshot> metrics(IsolationReport report) {
        return List.of(Metrics.gauge(
                "fastdp_unisolated_containers",
                "Containers of an isolated subnet that were attached without the isolation.",
                report.containersToRecreate().size()));
    }

    private static final class Starting implements Startup<IsolationReport> {
        private final FeatureContext context;
        private final IsolatedSubnets subnets;
        /** The hook in the creation of ports is older than the filter. */
        private volatile Optional<SubnetFilter> started = Optional.empty();

        private Starting(IsolatedSubnets subnets, FeatureContext context) {
            this.context = context;
            this.subnets = subnets;
        }

        @Override
        public PortHooks portHooks(BridgeState bridge, PortHooks hooks) {
            return hooks.with(
                    new NetworkAdmission(subnets, () -> started.orElseThrow().update()));
        }

        @Override
        public Optional<Instance<IsolationReport>> start(Node node) throws IOException {
            if (!subnets.isOn()) {
                node.scheduler()
                        .run(
                                "isolated subnets",
                                () -> AgentTable.SUBNETS
                                        .remove(context.kernel())
                                        .forEach(table ->
                                                LOG.warn("The subnets are no longer isolated; removed the {}", table)));
                return Optional.empty();
            }
            if (node.host().bridge().routerPort().isEmpty()) {
                throw new IOException(
                        "--isolate-subnets needs a Linux bridge, but this node's is an openvswitch datapath: run 'fastdp reset' first");
            }
            SubnetFilter filter = context.parts()
                    .add(new SubnetFilter(
                            context.kernel(),
                            node.host().route(),
                            subnets.range().orElseThrow()));
            filter.update();
            started = Optional.of(filter);
            node.scheduler().every(AUDIT_INTERVAL, "isolated subnets", filter::repair);
            node.scheduler().every(SCAN_INTERVAL, "ports of isolated subnets", filter::update);
            return Optional.of(() -> Optional.of(report(filter.members(), node)));
        }

        private IsolationReport report(Map<LinkIndex, Cidr> ports, Node node) {
            Multimap<String, String> members = TreeMultimap.create();
            Multimap<String, String> others = TreeMultimap.create();
            for (Attachment container : node.host().attached().lastPublished()) {
                Cidr member = ports.get(container.hostIndex());
                for (Cidr address : member == null ? Cidr.ipv4(container.prefixes()) : List.of(member)) {
                    subnets.networkOf(address)
                            .ifPresent(network -> (member == null ? others : members)
                                    .put(network.toString(), name(container, address, node)));
                }
            }
            return new IsolationReport(Sets.union(members.keySet(), others.keySet()).stream()
                    .map(each -> new IsolationReport.Network(
                            each, List.copyOf(members.get(each)), List.copyOf(others.get(each))))
                    .toList());
        }

        private static String name(Attachment container, Cidr address, Node node) {
            String name = container
                    .pod()
                    .map(PodRef::toString)
                    .or(() -> node.host()
                            .names()
                            .flatMap(names -> names.nameOf(address.address()))
                            .map(CharMatcher.is('.')::trimTrailingFrom))
                    .or(container::identifier)
                    .orElse(container.hostLink());
            return LogMessageFormatter.singleLine(name) + " ("
                    + address.address().getHostAddress() + ")";
        }
    }
}
