package io.fastdp.agent.feature;

import com.google.common.base.Preconditions;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.fastdp.feature.flag.FeatureFlag;
import io.fastdp.feature.flag.Flag;
import io.fastdp.feature.flag.FlagReader;
import io.fastdp.feature.flag.LaunchFlag;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The values of those launch flags that belong to a network, and not to one host. Immutable. */
public record NetworkFlags(Map<Flag, String> values) {
    public static final NetworkFlags NONE = new NetworkFlags(Map.of());

    /** A host with another value would not work with the members. */
    private static final Set<Flag> BINDING = shared(
            FeatureFlag.Scope.BINDING,
            LaunchFlag.PORT,
            LaunchFlag.IPALLOC_RANGE,
            LaunchFlag.IPALLOC_DEFAULT_SUBNET,
            LaunchFlag.IPALLOC_RANGE6,
            LaunchFlag.IPV6_ONLY,
            LaunchFlag.MTU,
            LaunchFlag.SECONDARY,
            LaunchFlag.ISOLATE_SUBNETS,
            LaunchFlag.DNS_DOMAIN);

    /** A host takes these over unless it is given other values. */
    private static final Set<Flag> INHERITED = shared(
            FeatureFlag.Scope.INHERITED,
            LaunchFlag.ADMIT,
            LaunchFlag.NO_DISCOVERY,
            LaunchFlag.MIN_PROTOCOL_VERSION,
            LaunchFlag.TRUSTED_SUBNETS,
            LaunchFlag.REKEY_AFTER,
            LaunchFlag.ESP_OFFLOAD,
            LaunchFlag.NO_MASQ6,
            LaunchFlag.RESTRICT_API);

    private static final Set<Flag> ALL = Sets.union(BINDING, INHERITED);

    /** These protections are off by default in 0.7.0, which may read an invitation, or a host's flags after a rollback. */
    private static final Set<Flag> EXPLICIT = ImmutableSet.of(LaunchFlag.MIN_PROTOCOL_VERSION, LaunchFlag.RESTRICT_API);

    public NetworkFlags {
        values = ImmutableSortedMap.copyOf(values, Flag.order());
    }

    private static Set<Flag> shared(FeatureFlag.Scope scope, LaunchFlag... general) {
        Stream<Flag> ofFeatures =
                Features.flags().filter(flag -> flag instanceof FeatureFlag declared && declared.scope() == scope);
        return Stream.concat(Stream.of(general), ofFeatures)
                .collect(ImmutableSortedSet.toImmutableSortedSet(Flag.order()));
    }

    /** Selects the values that differ from the defaults, and the protections that are given explicitly. */
    public static NetworkFlags of(FlagReader all) {
        Map<Flag, String> values = Maps.toMap(ALL, flag -> all.text(flag).replaceAll("\\s", ""));
        return new NetworkFlags(Maps.filterEntries(
                values,
                each -> !each.getValue().equals(each.getKey().defaultValue())
                        || (EXPLICIT.contains(each.getKey()) && all.isGiven(each.getKey()))));
    }

    /** Reads the result of {@link #byName}. No other flag is accepted, and no value that would need quotes. */
    public static NetworkFlags named(Map<String, String> byName) throws IOException {
        Map<Flag, String> values = new TreeMap<>(Flag.order());
        for (Map.Entry<String, String> each : byName.entrySet()) {
            Preconditions.checkArgument(
                    (each.getKey() + each.getValue()).matches("[\\w.,:/-]*"), "a setting has special characters");
            values.put(
                    Features.flagNamed(each.getKey())
                            .filter(ALL::contains)
                            .orElseThrow(() -> new IOException("the invitation sets --" + each.getKey()
                                    + ", which this release does not take over: upgrade fastdp on this host")),
                    each.getValue());
        }
        return new NetworkFlags(values);
    }

    public Map<String, String> byName() {
        Map<String, String> byName = new LinkedHashMap<>();
        values.forEach((flag, value) -> byName.put(flag.flagName(), value));
        EXPLICIT.forEach(flag -> byName.put(flag.flagName(), get(flag)));
        return byName;
    }

    /** Selects those entries of {@link #byName} that all members must share. */
    public static Map<String, String> binding(Map<String, String> byName) {
        return ImmutableSortedMap.copyOf(Maps.filterKeys(
                byName,
                name -> Features.flagNamed(name).filter(BINDING::contains).isPresent()));
    }

    public String get(Flag flag) {
        return values.getOrDefault(flag, flag.defaultValue());
    }

    public NetworkFlags without(Predicate<Flag> unwanted) {
        return new NetworkFlags(Maps.filterKeys(values, flag -> !unwanted.test(flag)));
    }

    /** Returns a flag whose two values cannot be in one network. */
    public Optional<Flag> conflictWith(NetworkFlags other) {
        return BINDING.stream()
                .filter(flag -> !get(flag).equals(other.get(flag)))
                .findFirst();
    }

    public String argument(Flag flag) {
        return flag.kind() == Flag.Kind.SWITCH && Boolean.parseBoolean(get(flag))
                ? flag.dashed()
                : flag.with(get(flag));
    }

    public List<String> arguments() {
        return values.keySet().stream().map(this::argument).toList();
    }
}
