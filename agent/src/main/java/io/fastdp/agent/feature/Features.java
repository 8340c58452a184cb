package io.fastdp.agent.feature;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Lists;
import io.fastdp.controller.config.FeatureSettings;
import io.fastdp.diagnostics.trace.DirectRouteSource;
import io.fastdp.direct.status.DirectRoutingFeature;
import io.fastdp.dns.feature.DnsFeature;
import io.fastdp.ebpf.CacheFeature;
import io.fastdp.feature.Feature;
import io.fastdp.feature.FeatureCommands;
import io.fastdp.feature.FeatureDiagnostics;
import io.fastdp.feature.cli.CommandHelp;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.flag.Flag;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.FlagReader;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.feature.http.HttpPath;
import io.fastdp.fixed.feature.FixedAddressFeature;
import io.fastdp.flows.feature.FlowsFeature;
import io.fastdp.flows.feature.RecordedConnections;
import io.fastdp.guard.GuardFeature;
import io.fastdp.guests.GuestFeature;
import io.fastdp.multicast.feature.MulticastFeature;
import io.fastdp.nat.NatFeature;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.policy.feature.PolicyFeature;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** The list of all optional features, which is the only place where the agent names them. */
public final class Features {
    /** In the order of their start and of their status lines. They are removed in the reverse order. */
    public static final ImmutableList<Feature<?, ?>> ALL = ImmutableList.of(
            new DnsFeature(),
            new PolicyFeature(new RecordedConnections()),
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

    private Features() {}

    public static FeatureSettings readSettings(FlagReader flags) throws FlagException {
        List<Record> all = new ArrayList<>();
        for (Feature<?, ?> feature : ALL) {
            all.add(feature.settings(flags));
        }
        return new FeatureSettings(all);
    }

    public static Stream<Flag> flags() {
        return ALL.stream().flatMap(feature -> feature.declaration().flags().stream());
    }

    /** The flags that an environment variable sets too. */
    public static Stream<Flag> variables() {
        return flags().filter(Flag::hasVariable);
    }

    /** The flags of {@code fastdp launch}, in the order of its help. */
    public static List<Flag> allFlags() {
        return Stream.concat(Stream.of(LaunchFlag.values()), flags())
                .distinct()
                .sorted(Flag.order())
                .toList();
    }

    public static Optional<Flag> flagNamed(String name) {
        return Stream.concat(Stream.of(LaunchFlag.values()), flags())
                .filter(flag -> flag.flagName().equals(name))
                .findFirst();
    }

    public static List<FeatureDiagnostics<?>> diagnostics() {
        return List.copyOf(Lists.transform(ALL, Feature::diagnostics));
    }

    public static DirectRouteSource directPaths() {
        return diagnostics().stream()
                .flatMap(each -> each.directPaths().stream())
                .findFirst()
                .orElse(DirectRouteSource.NONE);
    }

    /** How many packets network policies have dropped on this node; empty if none is installed. Blocks on the kernel. */
    public static Optional<Long> policyDrops() {
        return diagnostics().stream()
                .flatMap(each -> each.policyDrops().stream())
                .findFirst();
    }

    /** Whether a path is that of a {@link HttpPath.Kind#QUERY}. */
    public static boolean isQuery(String path) {
        return ALL.stream()
                .flatMap(feature -> feature.paths().stream())
                .anyMatch(served -> served.kind() == HttpPath.Kind.QUERY
                        && served.pattern().matcher(path).matches());
    }

    public static List<FeatureCommands.Listed> commandHelp() {
        return ALL.stream()
                .flatMap(feature -> feature.commands().help().stream())
                .toList();
    }

    /** Returns the help of a built-in command with what all features add to it. */
    public static CommandHelp extend(CommandHelp builtIn) {
        CommandHelp help = builtIn;
        for (Feature<?, ?> feature : ALL) {
            help = feature.commands().extend(help);
        }
        return help;
    }

    /** Runs a call and returns its exit status; empty if no feature takes it. */
    public static OptionalInt run(String command, List<String> arguments, FeatureCommands.Context context)
            throws UsageException, IOException {
        for (Feature<?, ?> feature : ALL) {
            OptionalInt status = feature.commands().run(command, arguments, context);
            if (status.isPresent()) {
                return status;
            }
        }
        return OptionalInt.empty();
    }

    /** Stops the standby processes of an earlier agent that an agent with these settings does not need. */
    public static void dismissUnneededStandby(FeatureSettings settings) {
        ALL.stream().filter(feature -> !needsStandby(feature, settings)).forEach(Feature::dismissStandby);
    }

    private static <C extends Record> boolean needsStandby(Feature<C, ?> feature, FeatureSettings settings) {
        return feature.needsStandby(settings.get(feature.declaration().settings()));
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
