package io.fastdp.agent.feature;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.collect.MoreCollectors;
import com.google.common.collect.Sets;
import io.fastdp.feature.ContainerNames;
import io.fastdp.feature.Feature;
import io.fastdp.feature.FeatureContext;
import io.fastdp.feature.Node;
import io.fastdp.feature.PacketCache;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The features of one agent. One thread starts them; any thread may use those that have started. */
public final class RunningFeatures {
    private final Map<Feature<?, ?>, Feature.Startup<?>> startups = new LinkedHashMap<>();
    private final Map<Feature<?, ?>, Feature.Instance<?>> started = new HashMap<>();
    private final PacketCache cache;
    private volatile ImmutableMap<Feature<?, ?>, Feature.Instance<?>> instances = ImmutableMap.of();

    public RunningFeatures(FeatureContext context) {
        Features.ALL.forEach(feature -> startups.put(feature, startup(feature, context)));
        cache = startups().stream().flatMap(each -> each.cache().stream()).collect(MoreCollectors.onlyElement());
    }

    private static <C extends Record> Feature.Startup<?> startup(Feature<C, ?> feature, FeatureContext context) {
        return feature.startup(
                context.config().features().get(feature.declaration().settings()), context);
    }

    public Collection<Feature.Startup<?>> startups() {
        return Collections.unmodifiableCollection(startups.values());
    }

    public PacketCache cache() {
        return cache;
    }

    public void start(Node node) throws IOException {
        for (var each : startups.entrySet()) {
            each.getValue().start(node).ifPresent(instance -> started.put(each.getKey(), instance));
        }
        publish();
    }

    /** Starts the features that need the platform, and returns it with the services of all features. */
    public FeatureContext.Platform startOnPlatform(Node node, FeatureContext.Platform platform) {
        startups.forEach((feature, startup) ->
                startup.startOnPlatform(node, platform).ifPresent(instance -> started.put(feature, instance)));
        publish();
        return platform.with(
                instances().stream().flatMap(each -> each.services().stream()).toList());
    }

    private void publish() {
        instances = Maps.toMap(
                Sets.filter(startups.keySet(), started::containsKey),
                feature -> Objects.requireNonNull(started.get(feature)));
        onRoutesChanged(); // The routes may have changed while the features were starting.
    }

    public Optional<ContainerNames> names() {
        return startups().stream().flatMap(each -> each.names().stream()).findFirst();
    }

    public boolean allowsMulticast() {
        return instances().stream().allMatch(Feature.Instance::allowsMulticast);
    }

    /** The features that are on, in the order of {@link Features#ALL}. */
    public Collection<Feature.Instance<?>> instances() {
        return instances.values();
    }

    /** Returns empty if the feature is off. */
    @SuppressWarnings("unchecked") // Each instance comes from the startup of its own feature.
    public <S> Optional<Feature.Instance<S>> instance(Feature<?, S> feature) {
        return Optional.ofNullable((Feature.Instance<S>) instances.get(feature));
    }

    public void onRoutesChanged() {
        instances().forEach(Feature.Instance::onRoutesChanged);
    }

    public List<?> snapshots() {
        return instances().stream().flatMap(each -> each.snapshot().stream()).toList();
    }
}
