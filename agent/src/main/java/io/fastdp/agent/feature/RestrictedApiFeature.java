package io.fastdp.agent.feature;

import io.fastdp.agent.flag.FlagReader;
import io.fastdp.agent.flag.LaunchFlag;
import io.fastdp.diagnostics.report.RouterReport;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;
import java.util.Optional;

/** Declares and reports {@code --restrict-api}. The HTTP server enforces it, because that starts before any feature. */
public final class RestrictedApiFeature
        implements Feature<RestrictedApiFeature.Settings, RestrictedApiFeature.Restricted> {
    /** The snapshot of an agent that has the flag. */
    public record Restricted() {}

    public record Settings(boolean isOn) {}

    @Override
    public Declaration<Settings, Restricted> declaration() {
        return new Declaration<>("ControlAPI", Settings.class, Restricted.class, List.of(LaunchFlag.RESTRICT_API), "");
    }

    @Override
    public Settings settings(FlagReader flags) {
        return new Settings(flags.on(LaunchFlag.RESTRICT_API));
    }

    @Override
    public Instance<Restricted> create(Settings settings, FeatureContext context) {
        return () -> settings.isOn() ? Optional.of(new Restricted()) : Optional.empty();
    }

    @Override
    public String summary(Restricted snapshot, RouterReport router) {
        return "only root can make changes";
    }

    @Override
    public List<MetricSnapshot> metrics(Restricted snapshot) {
        return List.of();
    }
}
