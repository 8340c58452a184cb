package io.fastdp.agent.feature;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Lists;
import io.fastdp.agent.flag.FlagException;
import io.fastdp.agent.flag.FlagReader;
import io.fastdp.agent.flag.LaunchFlag;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.controller.config.FeatureSettings;
import io.fastdp.netlink.NetlinkKernel;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The list of all optional features, and their instances in one agent. */
public final class Features {
    /** In the order of their start and of their status lines. They are removed in the reverse order. */
    public static final ImmutableList<Feature<?, ?>> ALL = ImmutableList.of(
            new DirectRoutingFeature(),
            new CacheFeature(),
            new EspOffloadFeature(),
            new NatFeature(),
            new MulticastFeature(),
            new GuardFeature(),
            new FixedAddressFeature(),
            new GuestFeature(),
            new FlowsFeature(),
            new IsolationFeature(),
            new RoutedFeature(),
            new PasswordFeature());

    private final List<Feature.Instance<?>> instances;

    public Features(FeatureContext context) {
        instances = List.copyOf(Lists.transform(ALL, feature -> create(feature, context)));
    }

    private static <C extends Record> Feature.Instance<?> create(Feature<C, ?> feature, FeatureContext context) {
        return feature.create(
                context.config().features().get(feature.declaration().settings()), context);
    }

    public static FeatureSettings readSettings(FlagReader flags) throws FlagException {
        List<Record> all = new ArrayList<>();
        for (Feature<?, ?> feature : ALL) {
            all.add(feature.settings(flags));
        }
        return new FeatureSettings(all);
    }

    public List<Feature.Instance<?>> instances() {
        return instances;
    }

    public void onRoutesChanged() {
        instances.forEach(Feature.Instance::onRoutesChanged);
    }

    public List<?> snapshots() {
        return instances.stream().flatMap(each -> each.snapshot().stream()).toList();
    }

    /** The object through which the HTTP API changes a feature; empty if that feature is off. */
    public <T> Optional<T> control(Class<T> type) {
        return instances.stream()
                .flatMap(each -> each.control().stream())
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst();
    }

    public static Stream<LaunchFlag> flags() {
        return ALL.stream().flatMap(feature -> feature.declaration().flags().stream());
    }

    /** Returns empty if the feature is off. */
    public static <S> Optional<String> summary(Feature<?, S> feature, AgentStatus status) {
        return status.feature(feature.declaration().snapshot()).map(it -> feature.summary(it, status.router()));
    }

    public static <S> List<MetricSnapshot> metrics(Feature<?, S> feature, AgentStatus status) {
        return status.feature(feature.declaration().snapshot())
                .map(feature::metrics)
                .orElse(List.of());
    }

    /** Removes the kernel state of all features. No agent may be running. */
    public static List<String> removeAll(NetlinkKernel kernel) throws IOException {
        List<String> removed = new ArrayList<>();
        for (Feature<?, ?> feature : ALL.reverse()) {
            removed.addAll(feature.remove(kernel));
        }
        return removed;
    }
}
