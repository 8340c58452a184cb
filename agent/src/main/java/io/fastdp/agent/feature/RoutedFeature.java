package io.fastdp.agent.feature;

import io.fastdp.base.text.Abridged;
import io.fastdp.controller.gateway.RoutedFilter;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.feature.Feature;
import io.fastdp.feature.FeatureContext;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.FlagReader;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.netlink.route.IpPrefix;
import java.util.List;
import java.util.Optional;

/** Configures the {@link RoutedFilter}, which is always on. The host's gateway starts it before any feature. */
final class RoutedFeature implements Feature<RoutedFilter.Settings, RoutedFeature.Admitted> {
    private static final int SHOWN = 5;

    /** The snapshot of an agent that has the flag. */
    record Admitted(List<IpPrefix> sources) {}

    @Override
    public Declaration<RoutedFilter.Settings, Admitted> declaration() {
        return new Declaration<>("Routed", RoutedFilter.Settings.class, Admitted.class, List.of(), "");
    }

    @Override
    public RoutedFilter.Settings settings(FlagReader flags) throws FlagException {
        return new RoutedFilter.Settings(flags.prefixes(LaunchFlag.ADMIT_ROUTED));
    }

    @Override
    public Startup<Admitted> startup(RoutedFilter.Settings settings, FeatureContext context) {
        return node -> settings.sources().isEmpty()
                ? Optional.empty()
                : Optional.of(() -> Optional.of(new Admitted(settings.sources())));
    }

    @Override
    public String summary(Admitted snapshot, RouterReport router) {
        return "connections are admitted from " + Abridged.join(snapshot.sources(), SHOWN);
    }
}
