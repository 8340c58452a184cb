package io.fastdp.agent.feature;

import io.fastdp.agent.flag.LaunchFlag;
import io.fastdp.diagnostics.report.RouterReport;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;
import java.util.Optional;

/** Declares and reports {@code --restrict-api}. The HTTP server enforces it, because that starts before any feature. */
public final class RestrictedApiFeature implements Feature<RestrictedApiFeature.Restricted> {
    /** The snapshot of an agent that has the flag. */
    public record Restricted() {}

    @Override
    public Declaration<Restricted> declaration() {
        return new Declaration<>("ControlAPI", Restricted.class, List.of(LaunchFlag.RESTRICT_API), "");
    }

    @Override
    public Instance<Restricted> create(FeatureContext context) {
        return () -> context.config().listeners().restricted() ? Optional.of(new Restricted()) : Optional.empty();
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
