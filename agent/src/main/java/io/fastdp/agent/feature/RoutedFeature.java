package io.fastdp.agent.feature;

import io.fastdp.agent.components.AgentCore;
import io.fastdp.agent.components.HostBridge;
import io.fastdp.agent.flag.FlagException;
import io.fastdp.agent.flag.FlagReader;
import io.fastdp.agent.flag.LaunchFlag;
import io.fastdp.base.text.Abridged;
import io.fastdp.controller.gateway.RoutedFilter;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.route.IpPrefix;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Configures and maintains the {@link RoutedFilter}, which is always on. The host's gateway starts it before any feature. */
final class RoutedFeature implements Feature<RoutedFilter.Settings, RoutedFeature.Admitted> {
    private static final String TASK = "the filter of routed connections";
    private static final Duration AUDIT_INTERVAL = Duration.ofSeconds(1);
    private static final int SHOWN = 5;

    /** The snapshot of an agent that has the flag. */
    record Admitted(List<IpPrefix> sources) {}

    @Override
    public Declaration<RoutedFilter.Settings, Admitted> declaration() {
        return new Declaration<>("Routed", RoutedFilter.Settings.class, Admitted.class, List.of(), "");
    }

    @Override
    public RoutedFilter.Settings settings(FlagReader flags) throws FlagException {
        FixedAddressFeature.Settings fixed = new FixedAddressFeature().settings(flags);
        return new RoutedFilter.Settings(
                flags.prefixes(LaunchFlag.ADMIT_ROUTED),
                fixed.range().filter(any -> fixed.isRouted()).stream()
                        .map(Cidr::prefix)
                        .toList());
    }

    @Override
    public Instance<Admitted> create(RoutedFilter.Settings settings, FeatureContext context) {
        return new Instance<>() {
            @Override
            public void start(AgentCore node) {
                HostBridge host = node.host().bridge();
                node.programmer()
                        .every(
                                AUDIT_INTERVAL,
                                TASK,
                                () -> host.gateway()
                                        .maintainRoutedFilter(
                                                host.attacher(), host.attached().lastPublished()));
            }

            @Override
            public Optional<Admitted> snapshot() {
                return settings.sources().isEmpty() ? Optional.empty() : Optional.of(new Admitted(settings.sources()));
            }
        };
    }

    @Override
    public String summary(Admitted snapshot, RouterReport router) {
        return "connections are admitted from " + Abridged.join(snapshot.sources(), SHOWN);
    }

    @Override
    public List<MetricSnapshot> metrics(Admitted snapshot) {
        return List.of();
    }
}
